package io.barnabas.protocol.generator;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** The conditions in the generated code. {@code CodecProofTest} compares all of that code with Kafka's. */
class VersionRangeTest {
    @ParameterizedTest
    @CsvSource({
        "0+,   2-9, true",
        "none, 2-9, false",
        "0-1,  2-9, false",
        "10+,  2-9, false",
        "0-4,  2-9, version <= 4",
        "5+,   2-9, version >= 5",
        "4-6,  2-9, version >= 4 && version <= 6",
        "3,    2-9, version >= 3 && version <= 3"
    })
    void aConditionChecksOnlyWhatTheMessageLeavesOpen(String field, String message, String condition) {
        assertEquals(condition, VersionRange.parse(field).condition(VersionRange.parse(message)));
    }
}
