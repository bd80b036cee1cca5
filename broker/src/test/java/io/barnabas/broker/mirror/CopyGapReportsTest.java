package io.barnabas.broker.mirror;

import java.util.List;

import io.barnabas.protocol.record.RecordBatchBuilder;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class CopyGapReportsTest extends ScriptedMirror {
    private static final long TWO_DAYS_MS = 2 * 86_400_000L;

    @Test
    void missedRecordsAreRecordedFirstAndCountOnceAcrossRestarts() {
        source.write(1, 10);
        start();
        pass(1_000);
        confirmsGaps = false;
        source.write(3, 10);
        source.start = 20;
        pass(5_000);
        assertEquals(10, led().logEnd());
        assertTrue(led().waiting().contains("must record first"), led().waiting());
        source.start = 35;
        confirmsGaps = true;
        restart();
        pass(5_000);
        restart();
        assertEquals(List.of(40L, 25L), List.of(led().logEnd(), led().skippedRecords()));
    }

    @Test
    void aCopyThatWasEmptyMissesRecordsToo() {
        start();
        pass(1_000);
        source.write(2, 10);
        source.start = 10;
        pass(2_000);
        assertEquals(10, led().skippedRecords());
    }

    @Test
    void aTransactionThatVanishedDuringAnOutageIsReported() {
        copyOpenTransaction(TWO_DAYS_MS);
        source.batches.clear();
        restart();
        assertEquals(0, unsureAfterGap());
        restart();
        assertEquals(0, led().unsureTransaction());
    }

    @Test
    void anEmptiedMarkerIsAGap() {
        copyOpenTransaction(TWO_DAYS_MS);
        source.batches.set(0, ofProducer(1).control().build());
        restart();
        assertEquals(0, unsureAfterGap());
    }

    @Test
    void aTransactionThatTheSourceStillHasIsHealthy() {
        copyOpenTransaction(TWO_DAYS_MS);
        restart();
        assertEquals(-1, unsureAfterGap());
    }

    @Test
    void compactionDuringTheCopyOfABacklogIsHealthy() {
        copyOpenTransaction(TWO_DAYS_MS);
        source.batches.clear();
        assertEquals(-1, unsureAfterGap());
    }

    @Test
    void compactionDuringAShortOutageIsHealthy() {
        copyOpenTransaction(0);
        source.batches.clear();
        restart();
        assertEquals(-1, unsureAfterGap());
    }

    private void copyOpenTransaction(long ageMs) {
        long writtenMs = time.nowMs();
        pass(ageMs);
        source.batches.add(
                ofProducer(0).append(writtenMs, new byte[1], new byte[1]).build());
        source.end = 1;
        start();
        pass(1_000);
        assertEquals(1, led().logEnd());
    }

    private long unsureAfterGap() {
        source.batches.add(SourceBatches.fill(ofProducer(2), 1));
        source.end = 3;
        pass(2_000);
        assertEquals(3, led().logEnd());
        assertEquals(List.of(), stops);
        return led().unsureTransaction();
    }

    private static RecordBatchBuilder ofProducer(int offset) {
        return new RecordBatchBuilder()
                .baseOffset(offset)
                .partitionLeaderEpoch(0)
                .producer(7, (short) 0, offset)
                .transactional();
    }
}
