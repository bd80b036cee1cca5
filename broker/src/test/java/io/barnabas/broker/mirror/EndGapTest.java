package io.barnabas.broker.mirror;

import java.util.List;
import java.util.Map;

import io.barnabas.broker.testing.CapturedLog;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.storage.log.LogConfig;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A source whose log goes on, but which sends no records. */
class EndGapTest extends ScriptedMirror {
    @BeforeEach
    void compact() {
        config = config.with().compact(true).build();
    }

    @Test
    void aGapAtTheEndGetsTheEpochThatTheSourceHasThere() {
        source.write(1, 5);
        source.epochs.putAll(Map.of(2, 7L, 4, 20L, 6, 20L));
        source.end = 20;
        start();
        try (var log = CapturedLog.of(MirrorManager.class.getName())) {
            pass(10_000);
            assertEquals(1, log.lines("offsets 5 to 19 of t-0").size(), log.lines()::toString);
        }
        assertEquals(20, led().highWatermark());
        assertEquals(2, partition().log().latestEpoch().orElseThrow());
        source.write(1, 5);
        pass(2_000);
        assertEquals(25, led().logEnd());
        assertEquals(List.of(), stops);
    }

    @Test
    void missingRecordsOfATopicWithoutCompactionAreNoGap() {
        config = LogConfig.DEFAULTS;
        source.write(1, 5);
        source.end = 20;
        start();
        pass(5_000);
        assertEquals(5, led().logEnd());
        assertTrue(led().waiting().contains("no records from offset 5"), led().waiting());
        // This source answers at once, and the copy must not ask again at once.
        assertTrue(source.fetches < 500, source.fetches + " fetches");
    }

    @Test
    void aQuotaOfTheSourceIsObeyedAndIsNoGap() {
        source.write(1, 5);
        source.throttleTimeMs = 3_000;
        start();
        pass(10_000);
        assertEquals(4, source.fetches);
        assertEquals(0, led().logEnd());
    }

    @Test
    void recordsThatNoFetchBringsAreFoundByTheirTime() {
        source.write(1, 5);
        source.timestampMs++;
        assertBacklogIsKept(Integer.MAX_VALUE, "It has one at offset 5");
    }

    @Test
    void recordsWithOldTimestampsGetTimeToArrive() {
        source.write(1, 5);
        assertBacklogIsKept(2_000, "no records from offset 5");
    }

    @Test
    void aTimestampInTheFutureHidesNoRecords() {
        source.timestampMs = Long.MAX_VALUE;
        source.write(1, 5);
        source.timestampMs = 1_000;
        assertBacklogIsKept(Integer.MAX_VALUE, "in the future");
    }

    @Test
    void aFailedSearchByTimeProvesNothing() {
        source.write(1, 5);
        source.searchError = ErrorCode.REQUEST_TIMED_OUT;
        assertBacklogIsKept(Integer.MAX_VALUE, "REQUEST_TIMED_OUT");
    }

    private void assertBacklogIsKept(int readMs, String reason) {
        start();
        pass(1_000);
        source.readMs = readMs;
        source.write(3, 5);
        pass(60_000);
        assertEquals(5, led().logEnd());
        assertTrue(led().waiting().contains(reason), led().waiting());
        source.readMs = 0;
        pass(10_000);
        assertEquals(20, led().logEnd());
        assertEquals(
                SourceBatches.join(source.batches).remaining(),
                partition().log().view().sizeBytes());
        assertNull(led().waiting());
    }
}
