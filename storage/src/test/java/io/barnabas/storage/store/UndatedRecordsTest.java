package io.barnabas.storage.store;

import java.io.IOException;

import io.barnabas.storage.log.AppendOrigin;
import io.barnabas.storage.log.Batches;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** The simulated disk dates each file in 1970, like a machine whose clock is behind. */
class UndatedRecordsTest extends InjuredLogFixture {
    @Test
    void recordsWithoutTimestampsAgeByTheTimeOfTheBroker() throws IOException {
        StoredLogs.append(log, Batches.of(Batches.record(-1, "key", "value")), 0, AppendOrigin.CLIENT, NOW);

        assertEquals(NOW, log.view().active().largestTimestampMs());
    }
}
