package io.barnabas.storage.store;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Random;
import java.util.stream.LongStream;

import io.barnabas.storage.file.SimulatedDisk;
import io.barnabas.storage.log.AppendOrigin;
import io.barnabas.storage.log.Batches;
import io.barnabas.storage.log.LogConfig;
import io.barnabas.storage.log.PartitionLog;
import io.barnabas.storage.log.TieredRange;
import io.barnabas.storage.log.TieredStart;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** A power loss may undo a deletion. A segment that was never flushed must not return below the recovery point. */
class DeletedSegmentsAfterCrashTest {
    private static final long NOW = 1_000_000;
    private static final Path DIRECTORY = Path.of("/a");

    private static void append(PartitionLog log) throws IOException {
        StoredLogs.append(log, Batches.of(Batches.record(NOW, "k", "v")), 0, AppendOrigin.CLIENT, NOW);
    }

    private static SimulatedDisk afterDeletionAndCheckpoint(Random random) throws IOException {
        var disk = new SimulatedDisk();
        var store = StoredLogs.open(disk, LogConfig.DEFAULTS, DIRECTORY);
        var log = store.create(StoredLogs.partition(0), LogConfig.DEFAULTS);
        // A tiered log keeps its first epoch, so no write of the epochs forces its directory.
        new TieredStart(log).follow(new TieredRange(0, 2));
        append(log);
        log.flush(NOW);
        append(log);
        log.skipTo(2, NOW);
        append(log);
        assertEquals(1, log.deleteSegmentsUpTo(2, NOW));
        log.flushRolled(NOW);
        store.checkpoint();
        var crashed = disk.crash(random);
        store.abandon();
        return crashed;
    }

    @Test
    void theLogHasNoHole() throws IOException {
        var random = new Random(1);
        for (int crash = 0; crash < 100; crash++) {
            try (var store = StoredLogs.open(afterDeletionAndCheckpoint(random), LogConfig.DEFAULTS, DIRECTORY)) {
                var log = StoredLogs.log(store, 0);
                long start = log.view().localStartOffset();
                assertEquals(
                        LongStream.range(start, log.view().logEndOffset())
                                .boxed()
                                .toList(),
                        StoredLogs.batches(log, start, 1 << 20).stream()
                                .map(batch -> batch.getLong(batch.position()))
                                .toList(),
                        "crash " + crash);
            }
        }
    }
}
