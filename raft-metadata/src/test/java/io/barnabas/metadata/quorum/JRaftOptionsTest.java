package io.barnabas.metadata.quorum;

import java.nio.file.Path;
import java.util.Map;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.junit.jupiter.api.Assertions.assertEquals;

class JRaftOptionsTest {
    @ParameterizedTest
    @CsvSource({"1, 20", "1000, 1000"})
    void aShortElectionBackoffKeepsNoThreadBusy(int configuredMs, int usedMs) {
        var config = new QuorumConfig("c", 1, Map.of(1, "h:1"), Path.of("unused"), 1_000, configuredMs, 100, 2_000, 0);
        assertEquals(usedMs, JRaftOptions.of(config).getRaftOptions().getMaxElectionDelayMs());
    }
}
