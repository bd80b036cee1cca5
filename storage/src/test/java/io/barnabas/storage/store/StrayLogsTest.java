package io.barnabas.storage.store;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;

import io.barnabas.protocol.TopicIdPartition;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.Uuid;
import io.barnabas.storage.file.RealDisk;
import io.barnabas.storage.log.AppendOrigin;
import io.barnabas.storage.log.Batches;
import io.barnabas.storage.log.LogConfig;
import io.barnabas.storage.segment.SegmentNames;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static io.barnabas.storage.log.Batches.record;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

class StrayLogsTest {
    private static final long NOW = 1_000_000;
    private static final int RECORDS = 20;
    private static final int EPOCH = 7;
    private static final LogConfig SMALL_SEGMENTS =
            LogConfig.builder().segmentBytes(200).build();
    private static final TopicIdPartition RESTORED = new TopicIdPartition(new Uuid(5, 5), "restored", 0);

    @TempDir
    Path directory;

    private LogStore store;
    private StrayLog stray;

    /** The log has a gap, as after compaction. */
    @BeforeEach
    void putAside() throws IOException {
        open();
        var log = store.create(StoredLogs.partition(0), SMALL_SEGMENTS);
        for (int i = 0; i < RECORDS; i++) {
            log.append(Batches.of(record(NOW, "k", "value " + i)), EPOCH, AppendOrigin.CLIENT, NOW);
        }
        store.putAsideStray(log.partition());
        stray = store.strays().list().get(0);
        long second = StrayLog.baseOffsets(new RealDisk(), stray.path()).get(1);
        Files.delete(StrayLog.file(stray.path(), second, SegmentNames.LOG));
    }

    @AfterEach
    void close() {
        store.close();
    }

    private void open() {
        store = StoredLogs.open(new RealDisk(), LogConfig.DEFAULTS, directory);
    }

    private void crash() {
        store.abandon();
        open();
    }

    private void claim() throws IOException {
        store.strays().claim(Map.of(stray.path().toString(), RESTORED.topicId()));
    }

    private long endOfRestored() throws IOException {
        return store.create(RESTORED, LogConfig.DEFAULTS).view().logEndOffset();
    }

    @Test
    void theListSaysWhereALogEnds() {
        assertEquals(new TopicPartition("topic", 0), stray.partition());
        assertEquals(StoredLogs.TOPIC_ID, stray.topicId());
        assertEquals(RECORDS, stray.endOffset());
        assertEquals(EPOCH, stray.leaderEpoch());
    }

    @Test
    void aLogComesBackOnlyIfItIsClaimed() throws IOException {
        assertEquals(
                0, store.create(StoredLogs.partition(0), SMALL_SEGMENTS).view().logEndOffset());
        assertEquals(0, endOfRestored());
        assertEquals(1, store.strays().count());
    }

    @Test
    void aClaimAndTheRestoredLogSurviveCrashes() throws IOException {
        claim();
        crash();
        assertEquals(RECORDS, endOfRestored());
        assertEquals(0, store.strays().count());
        assertFalse(Files.exists(directory.resolve("restored-0").resolve(StrayLogs.CLAIM_FILE)));
        crash();
        assertEquals(RECORDS, endOfRestored());
    }

    @Test
    void aCrashBeforeTheCheckpointDoesNotCutTheLogAtAGap() throws IOException {
        store.strays().claim(Map.of(stray.path().toString(), StoredLogs.TOPIC_ID));
        store.abandon();
        Files.move(stray.path(), directory.resolve("renamed-0"));
        open();
        var log = store.log(new TopicPartition("renamed", 0)).orElseThrow();
        assertEquals(RECORDS, log.view().logEndOffset());
    }

    @Test
    void aLogThatIsDeletedAfterItsClaimLeavesTheDirectoryOnline() throws IOException {
        claim();
        new RealDisk().deleteRecursively(stray.path());
        assertEquals(0, endOfRestored());
    }

    @Test
    void onlyAStrayLogCanBeClaimed() throws IOException {
        var used = store.create(StoredLogs.partition(1), SMALL_SEGMENTS).path();
        for (var path : new Path[] {used, stray.path().resolve(".."), directory.getParent()}) {
            assertThrows(NoSuchFileException.class, () -> store.strays().claim(Map.of(path.toString(), Uuid.random())));
        }
    }
}
