package io.barnabas.storage.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;

import io.barnabas.storage.file.SimulatedDisk;
import io.barnabas.storage.log.AppendOrigin;
import io.barnabas.storage.log.Batches;
import io.barnabas.storage.log.LogConfig;
import io.barnabas.storage.log.PartitionLog;
import io.barnabas.storage.log.ReadIsolation;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** An abort that came back after a power loss would hide committed records from read_committed consumers. */
class TruncatedAbortsTest {
    private static final Path DIRECTORY = Path.of("/logs");
    private static final long NOW_MS = 1_000_000;

    private static void append(PartitionLog log, long offset, ByteBuffer batch) throws IOException {
        int leaderEpochAt = 12;
        StoredLogs.append(log, batch.putLong(0, offset).putInt(leaderEpochAt, 0), 0, AppendOrigin.REPLICATION, NOW_MS);
    }

    @Test
    void theOnlyAbortOfASegmentStaysRemoved() throws IOException {
        for (int seed = 0; seed < 20; seed++) {
            var disk = new SimulatedDisk();
            try (var store = StoredLogs.open(disk, LogConfig.DEFAULTS, DIRECTORY)) {
                var log = store.create(StoredLogs.partition(0), LogConfig.DEFAULTS);
                append(log, 0, Batches.transactional(7, (short) 0, 0, Batches.record(NOW_MS, "key", "value")));
                append(log, 1, Batches.marker(7, (short) 0, false, NOW_MS));
            }
            try (var store = StoredLogs.open(disk, LogConfig.DEFAULTS, DIRECTORY)) {
                var log = StoredLogs.log(store, 0);
                log.truncateTo(1, NOW_MS);
                append(log, 1, Batches.marker(7, (short) 0, true, NOW_MS));
            }
            try (var store = StoredLogs.open(disk.crash(new Random(seed)), LogConfig.DEFAULTS, DIRECTORY)) {
                var read = StoredLogs.log(store, 0).read(0, 1_000, ReadIsolation.COMMITTED, true);
                StoredLogs.bytes(read);
                assertEquals(2, read.view().lastStableOffset(), "seed " + seed);
                assertEquals(List.of(), read.abortedTransactions(), "seed " + seed);
            }
        }
    }
}
