package io.barnabas.storage.store;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

import io.barnabas.storage.damage.LogDamage;
import io.barnabas.storage.file.RealDisk;
import io.barnabas.storage.log.AppendOrigin;
import io.barnabas.storage.log.Batches;
import io.barnabas.storage.log.LogConfig;
import io.barnabas.storage.segment.SegmentNames;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static io.barnabas.storage.log.Batches.record;
import static org.junit.jupiter.api.Assertions.assertEquals;

/** After a power loss, a flaw in a segment of deleted records does not cost the log its later ones. */
class DeletedRecordsRecoveryTest {
    private static final long NOW = 1_000_000;
    private static final int PER_SEGMENT = 3;
    private static final int START = 4;
    private static final int END = 10;
    private static final LogConfig CONFIG =
            LogConfig.builder().segmentBytes(220).build();

    @TempDir
    Path directory;

    @BeforeEach
    void writeAndCrash() throws IOException {
        var store = StoredLogs.open(new RealDisk(), CONFIG, directory);
        var log = store.create(StoredLogs.partition(0), CONFIG);
        for (int i = 0; i < END; i++) {
            StoredLogs.append(log, Batches.of(record(NOW, "k", "v")), 0, AppendOrigin.CLIENT, NOW);
        }
        log.advanceLogStart(START);
        store.checkpointUnlessFull(log.directory());
        store.abandon();
    }

    private Path segmentOf(int offset) {
        return directory.resolve("topic-0").resolve(SegmentNames.name(offset - offset % PER_SEGMENT, SegmentNames.LOG));
    }

    private void changeBatch(int offset) throws IOException {
        var bytes = Files.readAllBytes(segmentOf(offset));
        bytes[(offset % PER_SEGMENT + 1) * bytes.length / PER_SEGMENT - 1] ^= 1;
        Files.write(segmentOf(offset), bytes);
    }

    private void assertRecoveredUpTo(int endOffset) throws IOException {
        try (var store = StoredLogs.open(new RealDisk(), CONFIG, directory)) {
            var log = StoredLogs.log(store, 0);
            assertEquals(START, log.view().logStartOffset());
            assertEquals(LogDamage.NONE, log.view().damage());
            assertEquals(endOffset, log.view().logEndOffset());
            assertEquals(
                    endOffset - START, StoredLogs.batches(log, START, 10_000).size());
        }
    }

    @Test
    void aTornSegmentBelowTheStart() throws IOException {
        Files.write(segmentOf(0), Arrays.copyOf(Files.readAllBytes(segmentOf(0)), 40));
        assertRecoveredUpTo(END);
    }

    @Test
    void aChangedBatchBelowTheStart() throws IOException {
        changeBatch(1);
        assertRecoveredUpTo(END);
    }

    @Test
    void aFlawAtTheStartStillEndsTheLog() throws IOException {
        changeBatch(START);
        assertRecoveredUpTo(START);
    }
}
