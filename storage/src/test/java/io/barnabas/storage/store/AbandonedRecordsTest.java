package io.barnabas.storage.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;

import io.barnabas.protocol.TopicIdPartition;
import io.barnabas.protocol.Uuid;
import io.barnabas.storage.file.SimulatedDisk;
import io.barnabas.storage.file.StorageException;
import io.barnabas.storage.log.AbandonedRecords;
import io.barnabas.storage.log.AppendOrigin;
import io.barnabas.storage.log.Batches;
import io.barnabas.storage.log.LogConfig;
import io.barnabas.storage.log.PartitionLog;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.barnabas.storage.log.Batches.record;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The records that a follower gives up are kept whole, and take no space from other topics. */
class AbandonedRecordsTest {
    private static final long NOW = 1_000_000;
    private static final int RECORDS = 100;
    private static final int CUT = 15;
    private static final int RESERVE_BYTES = 20_000;
    private static final LogConfig CONFIG =
            LogConfig.builder().segmentBytes(11_000).fileDeleteDelayMs(0).build();

    private SimulatedDisk disk = new SimulatedDisk();
    private LogStore store;
    private PartitionLog log;
    private List<ByteBuffer> abandoned;

    @BeforeEach
    void write() throws IOException {
        open();
        for (int i = 0; i < RECORDS; i++) {
            StoredLogs.append(log, Batches.of(record(NOW, "k" + i, "x".repeat(1_000))), 0, AppendOrigin.CLIENT, NOW);
        }
        abandoned = StoredLogs.batches(log, CUT, 1 << 20);
    }

    private void open() throws IOException {
        var config = StoredLogs.builder(CONFIG, Path.of("/data")).minFreeBytes(RESERVE_BYTES);
        store = LogStore.open(config.build(), disk, () -> NOW);
        log = store.create(StoredLogs.partition(0), CONFIG);
    }

    @AfterEach
    void close() {
        store.abandon();
    }

    private void leaveFree(long bytes) {
        disk.capacityBytes(disk.usedBytes() + bytes);
        store.checkSpace();
    }

    private void truncate() throws IOException {
        AbandonedRecords.keep(log, CUT, () -> log.truncateTo(CUT, NOW));
    }

    private List<ByteBuffer> restored() throws IOException {
        store.deleteDue();
        var found = new ArrayList<ByteBuffer>();
        for (var stray : store.strays().list()) {
            int number = store.logs().size();
            var id = new TopicIdPartition(new Uuid(5, number), "restored" + number, 0);
            store.strays().claim(Map.of(stray.path().toString(), id.topicId()));
            found.addAll(StoredLogs.batches(store.create(id, CONFIG), CUT, 1 << 20));
        }
        return found;
    }

    @Test
    void wholeSegmentsNeedNoSpace() throws IOException {
        leaveFree(2 * RESERVE_BYTES);
        truncate();
        store.checkSpace();
        assertFalse(log.directory().reserve().refusesClients());
        assertEquals(CUT, log.view().logEndOffset());
        assertEquals(abandoned, restored());
    }

    @Test
    void aLogThatIsEmptiedKeepsThemThroughAPowerLoss() throws IOException {
        AbandonedRecords.keep(log, CUT, () -> log.truncateFullyAndStartAt(500, NOW));
        store.abandon();
        disk = disk.crash(new Random(1));
        open();
        assertEquals(abandoned, restored());
    }

    @Test
    void aSegmentThatHasLostItsBytesDoesNotTakeTheDirectoryOffline() throws IOException {
        var divided = log.view().extentAt(CUT);
        disk.cut(divided.segment().log().path(), 0);
        AbandonedRecords.keep(log, divided.segment().baseOffset(), () -> log.truncateFullyAndStartAt(500, NOW));
        assertTrue(log.directory().isOnline());
        assertEquals(RECORDS, store.strays().list().get(0).endOffset());
    }

    @Test
    void withoutRoomForTheSegmentThatIsCutNothingIsWritten() throws IOException {
        leaveFree(RESERVE_BYTES + 3_000);
        var created = new AtomicInteger();
        disk.failWhen((operation, path) -> operation.equals("create") && created.incrementAndGet() < 0);
        var refusal = assertThrows(StorageException.class, this::truncate);
        assertTrue(refusal.getMessage().contains("bytes more than"), refusal::getMessage);
        assertEquals(0, created.get());
        assertEquals(RECORDS, log.view().logEndOffset());
    }

    @Test
    void aTruncationThatIsRefusedLeavesNoCopy() throws IOException {
        assertThrows(
                StorageException.class,
                () -> AbandonedRecords.keep(log, CUT, () -> {
                    throw new StorageException("made up", null);
                }));
        assertEquals(0, store.strays().count());
        log.truncateTo(CUT, NOW);
        assertEquals(0, store.strays().count());
    }

    /** The second attempt may make another stray log. */
    @Test
    @Tag("slow")
    void aKillAtAnyStepLosesNoRecord() throws IOException {
        store.close();
        var before = disk;
        for (int step = 0; ; step++) {
            disk = before.snapshot();
            open();
            var left = new AtomicInteger(step);
            disk.failWhen((operation, path) -> left.getAndDecrement() <= 0);
            try {
                truncate();
                assertTrue(step > 20, step + " steps");
                return;
            } catch (StorageException killed) {
                store.abandon();
                disk = disk.killProcess();
                open();
                truncate();
                assertTrue(restored().containsAll(abandoned), "killed at step " + step);
                store.abandon();
            }
        }
    }
}
