package io.barnabas.broker.share.letters;

import java.util.List;

import io.barnabas.broker.coordinator.share.ShareKey;
import io.barnabas.broker.share.letters.DeadLetters.Cause;
import io.barnabas.broker.share.letters.DeadLetters.Range;
import io.barnabas.protocol.Uuid;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** How the log names the records whose letters are lost. */
class DeadLetterRecordsTest {
    @Test
    void theRemainingRecordsAreNamedWithTheirOffsets() {
        var letters = new DeadLetterRecords(
                new ShareKey("workers", new Uuid(1, 2), 0),
                "jobs",
                List.of(new Range(3, 4, 1, Cause.REJECTED), new Range(8, 9, 5, Cause.DELIVERY_LIMIT)));
        assertEquals("4 records (first offset 3, last 9)", letters.describeFrom(0));
        assertEquals("2 records (first offset 8, last 9)", letters.describeFrom(5));
        assertEquals("1 record (offset 9)", letters.describeFrom(9));
    }
}
