package io.barnabas.storage.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.stream.IntStream;

import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.Uuid;
import io.barnabas.storage.dir.LogDirectory;
import io.barnabas.storage.file.OpenFiles;
import io.barnabas.storage.file.RealDisk;
import io.barnabas.storage.log.AppendOrigin;
import io.barnabas.storage.log.AppendResult;
import io.barnabas.storage.log.Batches;
import io.barnabas.storage.log.LogConfig;
import io.barnabas.storage.log.TimestampOffset;
import io.barnabas.storage.runtime.Clock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static io.barnabas.storage.log.Batches.record;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** What a recovery logs about damage and about its progress. */
class RecoveryReportTest {
    private static final long NOW = 1_000_000;
    /** A strong reference. Without it, the logger could be collected and lose its handler. */
    private static final Logger LOADER = Logger.getLogger("io.barnabas.storage.recovery.LogLoader");

    @TempDir
    Path directory;

    private final List<String> warnings = new ArrayList<>();
    private final Handler capture = new Handler() {
        @Override
        public void publish(LogRecord entry) {
            if (entry.getLevel() == Level.WARNING) {
                warnings.add(entry.getMessage());
            }
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    };

    /** Writes ten records, three to a segment, and closes the log as a crash would. */
    private void write() throws IOException {
        var config = LogConfig.builder().segmentBytes(220).build();
        var store = StoredLogs.open(new RealDisk(), config, directory);
        var log = store.create(StoredLogs.partition(0), config);
        for (int i = 0; i < 10; i++) {
            var result = log.append(Batches.of(record(NOW, "k", "v")), 0, AppendOrigin.CLIENT, NOW);
            assertInstanceOf(AppendResult.Appended.class, result);
        }
        store.abandon();
    }

    private Path segment(long base) {
        return directory.resolve("topic-0").resolve(String.format("%020d.log", base));
    }

    @Test
    void damageIsLoggedInOneLineAndNeverReturned() throws IOException {
        write();
        var damaged = segment(3);
        var bytes = Files.readAllBytes(damaged);
        int position = bytes.length / 3;
        bytes[2 * position - 1] ^= 1;
        Files.write(damaged, bytes);
        LOADER.addHandler(capture);
        try {
            var store = StoredLogs.open(new RealDisk(), LogConfig.DEFAULTS, directory);
            var log = store.log(new TopicPartition("topic", 0)).orElseThrow();
            assertEquals(4, log.view().logEndOffset());
            assertEquals(4, StoredLogs.batches(log, 0, 1_000).size());
            store.close();
        } finally {
            LOADER.removeHandler(capture);
        }
        assertEquals(1, warnings.size(), warnings.toString());
        var line = warnings.get(0);
        for (var words : List.of(
                "The log of topic-0 is damaged at offset 4",
                "lost the records with the offsets 4 to 9",
                "cut off " + 2 * position + " bytes at position " + position + " of " + damaged,
                "2 later segments")) {
            assertTrue(line.contains(words), "\"" + words + "\" is not in: " + line);
        }
    }

    @Test
    void theLogEndsWhereASegmentHasLostWholeBatches() throws IOException {
        write();
        var bytes = Files.readAllBytes(segment(3));
        Files.write(segment(3), Arrays.copyOf(bytes, bytes.length / 3));
        try (var store = StoredLogs.open(new RealDisk(), LogConfig.DEFAULTS, directory)) {
            assertEquals(4, StoredLogs.log(store, 0).view().logEndOffset());
        }
    }

    @Test
    void onlyAMissingOrDamagedIndexIsRebuilt() throws IOException {
        var config = LogConfig.builder().segmentBytes(220).indexIntervalBytes(0).build();
        var store = StoredLogs.open(new RealDisk(), config, directory);
        var log = store.create(StoredLogs.partition(0), config);
        for (int i = 0; i < 10; i++) {
            log.append(Batches.of(record(NOW + i, "k", "v")), 0, AppendOrigin.CLIENT, NOW);
        }
        var batches = StoredLogs.batches(log, 0, 10_000);
        store.close();
        LOADER.addHandler(capture);
        try {
            for (var suffix : List.of(".index", ".timeindex")) {
                for (boolean missing : new boolean[] {true, false}) {
                    warnings.clear();
                    var index = directory.resolve("topic-0").resolve(String.format("%020d", 3) + suffix);
                    var bytes = Files.readAllBytes(index);
                    assertTrue(bytes.length > 0, index::toString);
                    Files.write(index, Arrays.copyOf(bytes, bytes.length - 1));
                    if (missing) {
                        Files.delete(index);
                    }
                    store = StoredLogs.open(new RealDisk(), config, directory);
                    assertEquals(
                            List.of(index.getParent()
                                    + ": rebuilding an index of segment 3 that is missing, damaged or not readable"),
                            warnings);
                    log = store.log(new TopicPartition("topic", 0)).orElseThrow();
                    assertEquals(batches, StoredLogs.batches(log, 0, 10_000));
                    assertEquals(new TimestampOffset(NOW + 4, 4, 0), log.offsetForTimestamp(NOW + 4));
                    store.close();
                    assertArrayEquals(bytes, Files.readAllBytes(index), index::toString);
                }
            }
        } finally {
            LOADER.removeHandler(capture);
        }
    }

    /**
     * A truncation may have emptied the segment, and a power loss after a clean shutdown may have restored its old
     * index.
     */
    @Test
    void theIndexOfAnEmptySegmentIsNotTrusted() throws IOException {
        write();
        var config = LogConfig.builder().indexIntervalBytes(0).build();
        var store = StoredLogs.open(new RealDisk(), config, directory);
        var log = store.log(new TopicPartition("topic", 0)).orElseThrow();
        log.skipTo(10, NOW);
        store.close();
        Files.write(segment(10), new byte[0]);
        var index = ByteBuffer.allocate(8).putInt(0).putInt(1_000);
        Files.write(directory.resolve("topic-0").resolve(String.format("%020d.index", 10)), index.array());
        for (int i = 0; i < 2; i++) {
            store = StoredLogs.open(new RealDisk(), config, directory);
            log = store.log(new TopicPartition("topic", 0)).orElseThrow();
            log.append(Batches.of(record(NOW, "k", "v")), 0, AppendOrigin.CLIENT, NOW);
            store.close();
        }
        store = StoredLogs.open(new RealDisk(), config, directory);
        log = store.log(new TopicPartition("topic", 0)).orElseThrow();
        assertEquals(1, StoredLogs.batches(log, 11, 1_000).size());
        store.close();
    }

    @Test
    void progressCountsBytesAboveTheRecoveryPoint() throws IOException {
        write();
        var partition = new TopicPartition("topic", 0);
        var dir =
                new LogDirectory(directory, new OpenFiles(new RealDisk(), 4), Clock.SYSTEM, Uuid::random, failed -> {});
        var progress = new RecoveryProgress(dir, List.of(partition), Map.of(partition, 6L));
        long total = progress.totalBytes();
        assertEquals(Files.size(segment(6)) + Files.size(segment(9)), total);
        assertTrue(progress.line(total, 1_000).endsWith("0 of " + total + " bytes; estimated time left unknown"));
        progress.scanned(total / 4);
        assertTrue(
                progress.line(100 * total, 1_000).endsWith("bytes; estimated time left unknown"),
                "there is too little data for an estimate");
        progress.partitionDone();
        assertEquals(
                "Recovering " + directory + ": 1 of 1 partitions, " + total / 4 + " of " + total
                        + " bytes; estimated time left 6 s",
                progress.line(total, 2_000));
    }

    @Test
    void emptyPartitionsCountForTheEstimate() throws IOException {
        var dir =
                new LogDirectory(directory, new OpenFiles(new RealDisk(), 4), Clock.SYSTEM, Uuid::random, failed -> {});
        var partitions = IntStream.range(0, 1_000)
                .mapToObj(number -> new TopicPartition("topic", number))
                .toList();
        for (long totalBytes : new long[] {0, 500}) {
            var progress = new RecoveryProgress(dir, partitions, Map.of());
            progress.scanned(totalBytes);
            progress.partitionDone();
            assertTrue(progress.line(totalBytes, 1_000).endsWith("left unknown"), progress.line(totalBytes, 1_000));
            IntStream.range(1, 250).forEach(number -> progress.partitionDone());
            assertTrue(progress.line(totalBytes, 10_000).endsWith("left 30 s"), progress.line(totalBytes, 10_000));
        }
    }
}
