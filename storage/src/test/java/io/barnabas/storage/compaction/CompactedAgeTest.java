package io.barnabas.storage.compaction;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

import io.barnabas.storage.file.Disk;
import io.barnabas.storage.file.RealDisk;
import io.barnabas.storage.file.SimulatedDisk;
import io.barnabas.storage.log.AppendOrigin;
import io.barnabas.storage.log.Batches;
import io.barnabas.storage.log.LogConfig;
import io.barnabas.storage.log.PartitionLog;
import io.barnabas.storage.store.LogStore;
import io.barnabas.storage.store.StoredLogs;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static io.barnabas.storage.log.Batches.record;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Compaction does not change when retention deletes a range of offsets. */
class CompactedAgeTest {
    private static final long DAY_MS = TimeUnit.DAYS.toMillis(1);
    private static final long RETENTION_MS = 8 * DAY_MS;
    private static final LogConfig BOTH_POLICIES = LogConfig.builder()
            .compact(true)
            .delete(true)
            .retentionMs(RETENTION_MS)
            .segmentMs(DAY_MS / 2)
            .minCleanableDirtyRatio(0)
            .build();

    @TempDir
    Path directory;

    private long nowMs = 10_000 * DAY_MS;
    private Disk disk = new RealDisk();
    private LogStore store;
    private PartitionLog log;

    private void open(LogConfig config) throws IOException {
        store = LogStore.open(StoredLogs.config(config, directory), disk, () -> nowMs);
        log = store.create(StoredLogs.partition(0), config);
    }

    @AfterEach
    void close() {
        store.abandon();
    }

    private void write(long timestampMs, String key) throws IOException {
        StoredLogs.append(log, Batches.of(record(timestampMs, key, "value")), 0, AppendOrigin.COORDINATOR, nowMs);
    }

    private void roll() throws IOException {
        log.skipTo(log.view().logEndOffset(), nowMs);
    }

    private void compact() {
        var compactor = new Compactor(
                store, () -> List.of(log), (owned, task) -> task.run(), CompactionSettings.DEFAULT, () -> nowMs);
        assertTrue(compactor.compactDirtiest());
    }

    @Test
    void anEmptiedSegmentStaysUntilItsRecordsWouldHaveExpired() throws IOException {
        open(BOTH_POLICIES.with().segmentBytes(80).build());
        for (int i = 0; i < 4; i++) {
            write(nowMs, "key");
        }
        compact();
        assertEquals(0, log.deletableUpTo(nowMs + RETENTION_MS));
        assertEquals(4, log.deletableUpTo(nowMs + RETENTION_MS + 1));
    }

    @Test
    void aSegmentThatWasEmptiedBeforeTheTopicGotARetentionKeepsItsAgeThroughARestart() throws IOException {
        open(BOTH_POLICIES.with().delete(false).segmentBytes(80).build());
        for (int i = 0; i < 4; i++) {
            write(nowMs, "key");
        }
        compact();
        assertEquals(0, log.view().segment(0).sizeBytes());
        store.close();
        open(BOTH_POLICIES);
        assertEquals(0, log.deletableUpTo(nowMs + RETENTION_MS));
        assertEquals(4, log.deletableUpTo(nowMs + RETENTION_MS + 1));
    }

    @Test
    void recordsWithoutTimestampsDoNotBecomeNewAgain() throws IOException {
        open(BOTH_POLICIES);
        write(-1, "stays");
        roll();
        Files.setLastModifiedTime(log.view().segment(0).log().path(), FileTime.fromMillis(nowMs));
        compact();
        assertEquals(0, log.deletableUpTo(nowMs + RETENTION_MS));
        assertEquals(1, log.deletableUpTo(nowMs + RETENTION_MS + 1));
    }

    @Test
    void aReplacedRecordFromTheFutureDoesNotHoldRetentionBack() throws IOException {
        open(BOTH_POLICIES);
        write(nowMs + 400 * DAY_MS, "key");
        write(nowMs, "key");
        roll();
        compact();
        assertEquals(1, log.offsetOfMaxTimestamp().offset());
        assertEquals(2, log.deletableUpTo(nowMs + RETENTION_MS + 1));
    }

    @Test
    void anOldRecordThatStaysDoesNotTakeNewerOffsetsWithIt() throws IOException {
        open(BOTH_POLICIES.with().segmentMs(RETENTION_MS).build());
        write(nowMs - 7 * DAY_MS, "once");
        write(nowMs, "often");
        roll();
        write(nowMs + 3 * DAY_MS, "often");
        roll();
        compact();
        assertEquals(0, log.deletableUpTo(nowMs + RETENTION_MS));
        assertEquals(2, log.deletableUpTo(nowMs + RETENTION_MS + 1));
    }

    /** Some keys are written only once, so merged segments hold old records beside the gaps of new ones. */
    @Test
    void theLogStartFollowsTheRetention() throws IOException {
        disk = new SimulatedDisk();
        open(BOTH_POLICIES);
        var random = new Random(1);
        var firstOffsets = new TreeMap<Long, Long>();
        for (int day = 0; day < 60; day++) {
            nowMs += DAY_MS;
            firstOffsets.put(nowMs, log.view().logEndOffset());
            write(nowMs, random.nextInt(10) == 0 ? "once" + day : "often");
            write(nowMs, "often");
            roll();
            compact();
            log.deleteSegmentsUpTo(log.deletableUpTo(nowMs), nowMs);
            long start = log.view().logStartOffset();
            assertTrue(start <= firstOffsets.ceilingEntry(nowMs - RETENTION_MS).getValue(), "too early on day " + day);
            long overdue =
                    firstOffsets.ceilingEntry(nowMs - RETENTION_MS * 5 / 4).getValue();
            assertTrue(start >= overdue, "too late on day " + day);
            assertTrue(log.view().segmentCount() <= 7, log.view()::toString);
        }
    }
}
