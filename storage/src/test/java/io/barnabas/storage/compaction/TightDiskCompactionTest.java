package io.barnabas.storage.compaction;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Level;
import java.util.logging.Logger;

import io.barnabas.storage.file.SimulatedDisk;
import io.barnabas.storage.log.AppendOrigin;
import io.barnabas.storage.log.Batches;
import io.barnabas.storage.log.LogConfig;
import io.barnabas.storage.log.PartitionLog;
import io.barnabas.storage.store.LogStore;
import io.barnabas.storage.store.StoredLogs;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static io.barnabas.storage.log.Batches.record;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Compaction needs room only for what it keeps, and frees a disk that has less than a segment left. */
class TightDiskCompactionTest {
    /** A strong reference. Without it, the logger could be collected and lose its level. */
    private static final Logger QUIET = Logger.getLogger("io.barnabas.storage");

    private static final int RESERVE_BYTES = 100_000;
    private static final int SEGMENT_RECORDS = 200;
    private static final String VALUE = "x".repeat(1_000);
    private static final LogConfig CONFIG = LogConfig.builder()
            .compact(true)
            .delete(false)
            .segmentBytes(250_000)
            .deleteRetentionMs(0)
            .build();

    private final SimulatedDisk disk = new SimulatedDisk();
    private long nowMs = 1_000_000;
    private LogStore store;
    private PartitionLog log;
    private Compactor compactor;

    @BeforeEach
    void open() throws IOException {
        QUIET.setLevel(Level.OFF);
        var settings = StoredLogs.builder(CONFIG, Path.of("/data")).minFreeBytes(RESERVE_BYTES);
        store = LogStore.open(settings.build(), disk, () -> nowMs);
        log = store.create(StoredLogs.partition(0), CONFIG);
        compactor = new Compactor(
                store, () -> List.of(log), (owned, task) -> task.run(), CompactionSettings.DEFAULT, () -> nowMs);
    }

    @AfterEach
    void close() {
        QUIET.setLevel(null);
        store.abandon();
    }

    private void append(ByteBuffer batch) throws IOException {
        StoredLogs.append(log, batch, 0, AppendOrigin.COORDINATOR, nowMs);
    }

    private void fillSegment(String prefix, int keys) throws IOException {
        for (int i = 0; i < SEGMENT_RECORDS; i++) {
            append(Batches.of(record(nowMs, prefix + i % keys, VALUE)));
        }
        log.skipTo(log.view().logEndOffset(), nowMs);
    }

    private void leaveFree(long bytes) {
        disk.capacityBytes(disk.usedBytes() + bytes);
        store.checkSpace();
    }

    private void compact() {
        for (int runs = 0; compactor.compactDirtiest(); runs++) {
            assertTrue(runs < 10, "the compactions do not end");
        }
        store.checkSpace();
    }

    private Map<String, String> values() throws IOException {
        return new ReadCommittedConsumer(log, 100_000).latestValues();
    }

    @Test
    void aDiskThatRefusesAllRecordsIsFreedAtOnce() throws IOException {
        fillSegment("key", 5);
        leaveFree(RESERVE_BYTES / 2);
        assertTrue(log.directory().reserve().refusesAll());
        compact();
        assertEquals(SEGMENT_RECORDS, log.cleanedOffset());
        assertFalse(log.directory().reserve().refusesClients());
    }

    @Test
    void aFullDiskDoesNotWaitForTheDirtyRatio() throws IOException {
        fillSegment("first", SEGMENT_RECORDS);
        fillSegment("second", SEGMENT_RECORDS);
        compact();
        fillSegment("key", 5);
        assertFalse(compactor.compactDirtiest());
        leaveFree(RESERVE_BYTES);
        compact();
        assertFalse(log.directory().reserve().refusesClients());
    }

    @Test
    void laterSegmentsMakeRoomForOneThatDoesNotFit() throws IOException {
        fillSegment("most", SEGMENT_RECORDS - 1);
        fillSegment("key", 5);
        fillSegment("key", 5);
        var before = values();
        leaveFree(RESERVE_BYTES);
        compact();
        assertEquals(3 * SEGMENT_RECORDS, log.cleanedOffset());
        assertEquals(before, values());
    }

    @Test
    void aSegmentThatIsLeftOutKeepsItsTombstonesAndMarkers() throws IOException {
        append(Batches.of(record(nowMs, "deleted", "value")));
        append(Batches.transactional(7, (short) 0, 0, record(nowMs, "aborted", "value")));
        append(Batches.transactional(8, (short) 0, 0, record(nowMs, "committed", "value")));
        fillSegment("most", SEGMENT_RECORDS - 1);
        append(Batches.of(record(nowMs, "deleted", null)));
        append(Batches.marker(7, (short) 0, false, nowMs));
        append(Batches.marker(8, (short) 0, true, nowMs));
        fillSegment("key", 5);
        var before = values();
        for (int attempt = 0; attempt < 3; attempt++) {
            leaveFree(RESERVE_BYTES);
            // Another program takes all that the compaction frees.
            disk.usableBytes(RESERVE_BYTES);
            compact();
            nowMs += 60_000;
            assertEquals(before, values());
        }
        assertTrue(log.sizeBytes() < CONFIG.segmentBytes(), "the second segment is compacted");
        assertEquals(PartitionLog.NEVER_CLEANED, log.cleanedOffset());
        assertEquals(log.view().logEndOffset(), log.compactionReach());
    }

    @Test
    void segmentsThatStayAsTheyAreNeedNoRoom() throws IOException {
        fillSegment("unique", SEGMENT_RECORDS);
        leaveFree(0);
        compact();
        assertEquals(SEGMENT_RECORDS, log.cleanedOffset());
    }

    @Test
    void replacedFilesDoNotUseUpTheReserve() throws IOException {
        for (int segment = 0; segment < 6; segment++) {
            fillSegment("segment" + segment + "-", SEGMENT_RECORDS - 1);
        }
        leaveFree(RESERVE_BYTES + 380_000);
        compact();
        assertEquals(6 * SEGMENT_RECORDS, log.cleanedOffset());
        assertFalse(log.directory().reserve().refusesClients());
    }

    /** The attempt would use up the space of all other topics. */
    @Test
    void whatCannotFitIsNotWritten() throws IOException {
        fillSegment("most", SEGMENT_RECORDS - 1);
        leaveFree(2 * RESERVE_BYTES);
        var created = new AtomicInteger();
        disk.failWhen((operation, path) -> path.toString().endsWith(".cleaned") && created.incrementAndGet() < 0);
        compact();
        assertEquals(0, created.get());
    }
}
