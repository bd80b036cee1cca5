package io.barnabas.storage.compaction;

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
import io.barnabas.storage.store.LogStore;
import io.barnabas.storage.store.StoredLogs;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.barnabas.storage.log.Batches.record;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A transaction stays ended when compaction has removed its marker, whichever producer snapshots survive. */
@Tag("slow")
class RemovedMarkerTest {
    private static final long DAY_MS = 86_400_000;
    private static final LogConfig CONFIG = LogConfig.builder()
            .compact(true)
            .delete(false)
            // No two segments fit into one, so each keeps its snapshot.
            .segmentBytes(1_500)
            .minCleanableDirtyRatio(0)
            .deleteRetentionMs(0)
            .build();

    private long nowMs = 1_000_000;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPowerLossDoesNotReopenTheTransaction(boolean hasOtherProducer) throws IOException {
        for (int seed = 0; seed < 100; seed++) {
            var recovered = open(withoutMarker(hasOtherProducer).crash(new Random(seed)));
            var log = recovered.logs().iterator().next();
            log.advanceHighWatermark(log.view().logEndOffset());
            assertEquals(log.view().logEndOffset(), log.view().lastStableOffset(), "seed " + seed);
            recovered.abandon();
        }
    }

    private SimulatedDisk withoutMarker(boolean hasOtherProducer) throws IOException {
        var disk = new SimulatedDisk();
        var store = open(disk);
        var log = store.create(StoredLogs.partition(0), CONFIG);
        endSegment(log, Batches.transactional(7, (short) 0, 0, record(nowMs, "key", "aborted")));
        endSegment(log, Batches.marker(7, (short) 0, false, nowMs));
        var compactor = new Compactor(
                store, () -> List.of(log), (owned, task) -> task.run(), CompactionSettings.DEFAULT, () -> nowMs);
        for (int day = 0; day < 3; day++) {
            nowMs += 2 * DAY_MS;
            log.expireProducers(nowMs);
            var plain = record(nowMs, "key", "plain");
            endSegment(log, hasOtherProducer ? Batches.idempotent(8 + day, (short) 0, 0, plain) : Batches.of(plain));
            assertTrue(compactor.compactDirtiest());
        }
        assertTrue(StoredLogs.batches(log, 0, 100_000).stream().noneMatch(batch -> StoredLogs.lastOffset(batch) == 2));
        // The operating system has long written back the snapshot in which the transaction is open.
        try (var early = disk.open(log.path().resolve("%020d.snapshot".formatted(2)))) {
            early.force(true);
        }
        store.abandon();
        return disk;
    }

    private LogStore open(SimulatedDisk disk) {
        return LogStore.open(StoredLogs.config(CONFIG, Path.of("/data")), disk, () -> nowMs);
    }

    private void endSegment(PartitionLog log, ByteBuffer batch) throws IOException {
        StoredLogs.append(log, batch, 0, AppendOrigin.COORDINATOR, nowMs);
        var filler = Batches.of(record(nowMs, "key " + log.view().logEndOffset(), "x".repeat(1_000)));
        StoredLogs.append(log, filler, 0, AppendOrigin.COORDINATOR, nowMs);
        log.skipTo(log.view().logEndOffset(), nowMs);
    }
}
