package io.barnabas.storage.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;

import io.barnabas.protocol.TopicPartition;
import io.barnabas.storage.file.SimulatedDisk;
import io.barnabas.storage.log.AppendOrigin;
import io.barnabas.storage.log.Batches;
import io.barnabas.storage.log.LogConfig;
import io.barnabas.storage.log.PartitionLog;
import io.barnabas.storage.log.ReadIsolation;
import io.barnabas.storage.producer.AbortedTransaction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.barnabas.storage.log.Batches.record;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Cuts the power while a log is copied to another log directory. */
@Tag("slow")
class MovePowerLossTest {
    private static final long NOW = 1_000_000;
    private static final LogConfig CONFIG = LogConfig.builder().build();
    private static final TopicPartition NAME = new TopicPartition("topic", 0);
    private static final int SEEDS = 200;

    /** A power loss must never leave only the copy, because it may have records that were truncated from the log. */
    @Test
    void theCopyDoesNotRestoreTruncatedRecords() throws Exception {
        int found = 0;
        for (int seed = 1; seed <= SEEDS; seed++) {
            var disk = new SimulatedDisk();
            var store = open(disk);
            var log = store.create(StoredLogs.partition(0), CONFIG);
            append(log, "cut");
            var move = store.move(log, StoredLogs.otherDirectory(store, log));
            assertTrue(move.copy(1_000, NOW) > 0);
            log.truncateTo(0, NOW);
            var expected = append(log, "written instead");
            var after = open(disk.crash(new Random(seed))).log(NAME);
            if (after.isPresent() && after.get().view().logEndOffset() > 0) {
                found++;
                assertEquals(
                        List.of(expected),
                        StoredLogs.batches(after.get(), 0, 1_000),
                        "after the power loss with seed " + seed);
            }
        }
        assertTrue(found > 0, "no log survived a power loss");
    }

    /** A copy has no list of segments. So after a clean stop, nothing would show that its transaction index is lost. */
    @Test
    void theCopyKeepsItsAbortedTransactionsAfterAShutdownAndAPowerLoss() throws Exception {
        for (int seed = 1; seed <= SEEDS; seed++) {
            var disk = new SimulatedDisk();
            var store = open(disk);
            var log = store.create(StoredLogs.partition(0), CONFIG);
            append(log, "flushed before the transaction index exists");
            var move = store.move(log, StoredLogs.otherDirectory(store, log));
            assertTrue(move.copy(1_000, NOW) > 0);
            move.copy().flush(NOW);
            log.append(Batches.transactional(7, (short) 0, 0, record(NOW, "k", "y")), 0, AppendOrigin.CLIENT, NOW);
            log.append(Batches.marker(7, (short) 0, false, NOW), 0, AppendOrigin.COORDINATOR, NOW);
            log.advanceHighWatermark(3);
            assertTrue(move.copy(1_000, NOW) > 0);
            store.close();

            var afterLoss = disk.crash(new Random(seed));

            assertEquals(1, afterLoss.filesIn(move.copy().path(), ".txnindex").size(), "seed " + seed);
            var again = open(afterLoss).moveOf(NAME).orElseThrow();
            assertEquals(0, again.copy(1_000, NOW));
            again.prepare(NOW);
            var read = again.swap(NOW).read(0, 1_000, ReadIsolation.COMMITTED, true);

            assertEquals(List.of(new AbortedTransaction(7, 1, 2, 3)), read.abortedTransactions(), "seed " + seed);
        }
    }

    private static LogStore open(SimulatedDisk disk) {
        return StoredLogs.open(disk, CONFIG, Path.of("/a"), Path.of("/b"));
    }

    private static ByteBuffer append(PartitionLog log, String value) throws IOException {
        var batch = Batches.of(record(NOW, "k", value));
        log.append(batch, 0, AppendOrigin.CLIENT, NOW);
        return batch.rewind();
    }
}
