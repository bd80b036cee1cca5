package io.barnabas.storage.compaction;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

import io.barnabas.protocol.damage.DamageCause;
import io.barnabas.protocol.stall.StallCause;
import io.barnabas.storage.damage.DamagedRange;
import io.barnabas.storage.file.SimulatedDisk;
import io.barnabas.storage.log.AppendOrigin;
import io.barnabas.storage.log.Batches;
import io.barnabas.storage.log.DamagedSegments;
import io.barnabas.storage.log.LogConfig;
import io.barnabas.storage.log.Obstacle;
import io.barnabas.storage.log.PartitionLog;
import io.barnabas.storage.log.RetentionObstacles;
import io.barnabas.storage.log.TieredRange;
import io.barnabas.storage.log.TieredStart;
import io.barnabas.storage.store.LogStore;
import io.barnabas.storage.store.StoredLogs;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static io.barnabas.storage.log.Batches.record;
import static org.junit.jupiter.api.Assertions.assertEquals;

/** Whatever holds compaction or retention back is named. */
class ObstaclesTest {
    private static final long DAY_MS = TimeUnit.DAYS.toMillis(1);
    private static final long NOW = 10_000 * DAY_MS;
    private static final LogConfig CONFIG =
            LogConfig.builder().compact(true).segmentBytes(100).build();

    private final SimulatedDisk disk = new SimulatedDisk();
    private long nowMs = NOW;
    private LogStore store;
    private PartitionLog log;
    private Compactor compactor;

    @BeforeEach
    void open() throws IOException {
        store = LogStore.open(StoredLogs.config(CONFIG, Path.of("/first"), Path.of("/second")), disk, () -> nowMs);
        log = store.create(StoredLogs.partition(0), CONFIG);
        compactor = new Compactor(
                store, () -> List.of(log), (owned, task) -> task.run(), CompactionSettings.DEFAULT, () -> nowMs);
    }

    @AfterEach
    void close() {
        store.abandon();
    }

    private void append(ByteBuffer batch) throws IOException {
        StoredLogs.append(log, batch, 0, AppendOrigin.COORDINATOR, nowMs);
    }

    /** Each record gets a segment. */
    private void write(long... timestampsMs) throws IOException {
        for (long timestampMs : timestampsMs) {
            append(Batches.of(record(timestampMs, "key", "value")));
        }
    }

    private Optional<StallCause> cause() throws IOException {
        return new CompactionObstacles(compactor).find(log, nowMs).map(Obstacle::cause);
    }

    private void assertHeldBy(StallCause cause) throws IOException {
        while (compactor.compactDirtiest()) {}
        assertEquals(Optional.of(cause), cause());
    }

    private void assertGoesOn() throws IOException {
        nowMs += TimeUnit.HOURS.toMillis(1);
        while (compactor.compactDirtiest()) {}
        assertEquals(Optional.empty(), cause());
        assertEquals(log.view().active().baseOffset(), log.cleanedOffset());
    }

    @Test
    void aLogThatIsDueWaitsForAThread() throws IOException {
        write(NOW, NOW, NOW);
        assertEquals(Optional.of(StallCause.CLEANER_BUSY), cause());
        assertEquals(
                StallCause.CLEANER_OFF,
                new CompactionObstacles(null).find(log, nowMs).orElseThrow().cause());
        assertGoesOn();
    }

    @Test
    void anOpenTransaction() throws IOException {
        append(Batches.transactional(7, (short) 0, 0, record(NOW, "key", "value")));
        write(NOW, NOW);
        assertHeldBy(StallCause.OPEN_TRANSACTION);
        append(Batches.marker(7, (short) 0, true, NOW));
        assertGoesOn();
    }

    @Test
    void recordsThatAreNotCommitted() throws IOException {
        for (int i = 0; i < 3; i++) {
            log.append(Batches.of(record(NOW, "key", "value")), 0, AppendOrigin.CLIENT, NOW);
        }
        assertHeldBy(StallCause.UNCOMMITTED);
        assertEquals(Optional.empty(), RetentionObstacles.find(log, DAY_MS, NOW));
        assertEquals(Optional.of(Obstacle.uncommitted(0)), RetentionObstacles.find(log, DAY_MS, NOW + 2 * DAY_MS));
        log.advanceHighWatermark(3);
        assertGoesOn();
    }

    /** The producer snapshot has the transaction as ended, although its marker may still be truncated. */
    @Test
    void aMarkerThatWasNotCommittedBeforeARestart() throws IOException {
        write(NOW);
        append(Batches.transactional(7, (short) 0, 0, record(NOW, "key", "value")));
        write(NOW);
        log.append(Batches.marker(7, (short) 0, true, NOW), 0, AppendOrigin.COORDINATOR, NOW);
        store.close();
        open();

        assertHeldBy(StallCause.UNCOMMITTED);
        assertEquals(PartitionLog.NEVER_CLEANED, log.cleanedOffset());
        log.advanceHighWatermark(log.view().logEndOffset());
        assertGoesOn();
    }

    @Test
    void recordsThatAreNotUploaded() throws IOException {
        write(NOW, NOW, NOW);
        new TieredStart(log).follow(new TieredRange(0, 0));
        assertHeldBy(StallCause.NOT_UPLOADED);
        new TieredStart(log).follow(new TieredRange(0, 3));
        assertGoesOn();
    }

    @Test
    void aMoveToAnotherDirectory() throws IOException {
        write(NOW, NOW, NOW);
        store.move(log, StoredLogs.otherDirectory(store, log));
        assertHeldBy(StallCause.MOVING);
    }

    @Test
    void aFullDisk() throws IOException {
        append(Batches.of(record(NOW, "key", "v"), record(NOW, "stays", "v")));
        write(NOW, NOW);
        disk.usableBytes(0);
        assertHeldBy(StallCause.NO_SPACE);
        disk.usableBytes(1L << 40);
        assertGoesOn();
    }

    @Test
    void aDamagedBatchUntilItIsDeleted() throws IOException {
        write(NOW, NOW, NOW);
        try (var file = disk.open(log.view().segment(0).log().path())) {
            file.write(ByteBuffer.allocate(2), 70);
        }
        assertHeldBy(StallCause.ERROR);
        log.deleteSegmentsUpTo(1, nowMs);
        assertGoesOn();
    }

    @Test
    void damageThatACheckHasFound() throws IOException {
        write(NOW, NOW, NOW);
        var damage = List.of(DamagedRange.ofFiles(0, DamageCause.TRANSACTION_INDEX));
        new DamagedSegments(log).mark(Map.of(log.view().segment(0), damage), log.truncations());
        assertHeldBy(StallCause.ERROR);
    }

    @Test
    void aFutureTimestampUnderAMinimumLag() throws IOException {
        log.reconfigure(CONFIG.with().minCompactionLagMs(DAY_MS).build());
        write(NOW + 400 * DAY_MS, NOW, NOW, NOW);
        nowMs += 2 * DAY_MS;
        assertHeldBy(StallCause.FUTURE_TIMESTAMP);
        log.reconfigure(CONFIG);
        assertGoesOn();
    }

    @Test
    void youngRecordsAreNoObstacle() throws IOException {
        log.reconfigure(CONFIG.with().minCompactionLagMs(DAY_MS).build());
        write(NOW, NOW, NOW);
        assertEquals(Optional.empty(), cause());
    }

    @Test
    void aFutureTimestampHoldsRetentionOnlyOnceSomethingIsDue() throws IOException {
        long futureMs = NOW + 400 * DAY_MS;
        write(futureMs, NOW);
        log.view().segment(0).log().backdate(NOW);
        assertEquals(Optional.empty(), RetentionObstacles.find(log, DAY_MS, NOW + DAY_MS));
        assertEquals(Optional.empty(), RetentionObstacles.find(log, -1, NOW + 2 * DAY_MS));
        assertEquals(
                Optional.of(Obstacle.futureTimestamp(1, futureMs)),
                RetentionObstacles.find(log, DAY_MS, NOW + 2 * DAY_MS));
    }
}
