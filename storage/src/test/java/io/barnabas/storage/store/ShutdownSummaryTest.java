package io.barnabas.storage.store;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;

import io.barnabas.storage.checkpoint.CleanShutdown;
import io.barnabas.storage.file.Disk;
import io.barnabas.storage.file.RealDisk;
import io.barnabas.storage.log.AppendOrigin;
import io.barnabas.storage.log.AppendResult;
import io.barnabas.storage.log.Batches;
import io.barnabas.storage.log.LogConfig;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** On the real file system, because the summary relies on its inodes and times. */
@EnabledOnOs(OS.LINUX)
class ShutdownSummaryTest {
    private static final LogConfig CONFIG =
            LogConfig.builder().indexIntervalBytes(100).build();
    private static final long NOW_MS = 1_000_000;
    private static final String SEGMENT = "topic-0/00000000000000000000";

    private final Disk real = new RealDisk();
    private final List<String> callsOfLog = new ArrayList<>();

    @TempDir
    Path folder;

    enum FileChange {
        DELETE,
        TRUNCATE,
        OVERWRITE,
        RESTORE
    }

    private LogStore open(Path directory) {
        callsOfLog.clear();
        var disk = (Disk) Proxy.newProxyInstance(
                Disk.class.getClassLoader(), new Class<?>[] {Disk.class}, (self, method, arguments) -> {
                    var path = arguments == null ? directory : (Path) arguments[0];
                    if (directory.resolve("topic-0").equals(path.getParent())) {
                        callsOfLog.add(method.getName());
                    }
                    if (method.getName().equals("rename") && path.endsWith(CleanShutdown.FILE + ".tmp")) {
                        awaitTick(path);
                    }
                    try {
                        // A sync would wait for the files of all other tests.
                        return method.getName().equals("canForceFileSystem") ? false : method.invoke(real, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
        return LogStore.open(
                StoredLogs.builder(CONFIG, directory)
                        .recoveryThreadsPerDir(1)
                        .bulkFlushLogs(1)
                        .build(),
                disk,
                () -> NOW_MS);
    }

    /** Returns when the clock of the file system has passed the last change of a file. */
    private void awaitTick(Path file) throws IOException {
        var before = real.stamp(file).orElseThrow();
        var probe = folder.resolve("probe");
        do {
            Files.writeString(probe, "x");
        } while (!before.isOlderThan(real.stamp(probe).orElseThrow()));
    }

    private Path stopped(String name) throws IOException {
        var directory = folder.resolve(name);
        try (var store = open(directory)) {
            append(store);
        }
        awaitTick(directory.resolve(CleanShutdown.FILE));
        return directory;
    }

    private static void append(LogStore store) throws IOException {
        var log = store.create(StoredLogs.partition(0), CONFIG);
        for (int i = 0; i < 5; i++) {
            int end = (int) log.view().logEndOffset();
            StoredLogs.append(
                    log,
                    Batches.of(Batches.record(NOW_MS + end, "key", "value")),
                    end / 2,
                    AppendOrigin.CLIENT,
                    NOW_MS);
        }
    }

    private record StartedLog(boolean wasRead, List<Object> state) {}

    private StartedLog start(Path directory) throws IOException {
        var store = open(directory);
        try {
            boolean wasRead = callsOfLog.contains("open");
            var log = StoredLogs.log(store, 0);
            return new StartedLog(
                    wasRead,
                    List.of(
                            log.view().logEndOffset(),
                            log.sizeBytes(),
                            log.topicId(),
                            log.maxTimestampMs(),
                            log.latestEpoch(),
                            log.endOffsetForEpoch(1),
                            log.producerCount()));
        } finally {
            store.abandon();
        }
    }

    private Path copyWithoutSummary(Path directory) throws IOException {
        var copy = Path.of(directory + "-copy");
        try (var files = Files.walk(directory)) {
            for (var file : files.toList()) {
                Files.copy(file, copy.resolve(directory.relativize(file)));
            }
        }
        Files.deleteIfExists(copy.resolve(CleanShutdown.SUMMARY_FILE));
        return copy;
    }

    @Test
    void aStartOpensNoFileOfALogAndFindsTheSame() throws IOException {
        stopped("logs");
        var directory = stopped("logs");
        open(directory).close();
        var expected = start(copyWithoutSummary(directory));

        assertTrue(expected.wasRead());
        assertEquals(new StartedLog(false, expected.state()), start(directory));
        assertEquals(5, callsOfLog.stream().filter("stamp"::equals).count());
        assertFalse(Files.exists(directory.resolve(CleanShutdown.SUMMARY_FILE)));
    }

    @ParameterizedTest
    @EnumSource
    @Tag("slow")
    void aLogIsReadAfterAnyOfItsFilesHasChanged(FileChange change) throws IOException {
        var names = List.of(
                SEGMENT + ".log",
                SEGMENT + ".index",
                SEGMENT + ".timeindex",
                "topic-0/leader-epoch-checkpoint",
                "topic-0/partition.metadata",
                CleanShutdown.FILE,
                CleanShutdown.SUMMARY_FILE);
        for (var name : names) {
            var directory = stopped("logs" + names.indexOf(name));
            apply(change, directory.resolve(name));
            boolean isHarmless = change == FileChange.RESTORE && name.equals(CleanShutdown.SUMMARY_FILE);

            assertEquals(
                    new StartedLog(
                            !isHarmless, start(copyWithoutSummary(directory)).state()),
                    start(directory),
                    name);
        }
    }

    private void apply(FileChange change, Path file) throws IOException {
        var bytes = Files.readAllBytes(file);
        var modified = Files.getLastModifiedTime(file);
        switch (change) {
            case DELETE -> Files.delete(file);
            case TRUNCATE -> Files.write(file, Arrays.copyOf(bytes, bytes.length / 5));
            case OVERWRITE -> {
                bytes[bytes.length - 2] ^= 1;
                Files.setLastModifiedTime(Files.write(file, bytes), modified);
            }
            case RESTORE ->
                Files.move(
                        Files.copy(file, folder.resolve("backup"), StandardCopyOption.COPY_ATTRIBUTES),
                        file,
                        StandardCopyOption.REPLACE_EXISTING);
        }
    }

    /** Kafka and earlier releases leave the file where it is. */
    @Test
    void theSummaryOfAnEarlierStopIsIgnored() throws IOException {
        var directory = stopped("logs");
        var file = directory.resolve(CleanShutdown.SUMMARY_FILE);
        var earlier = Files.readAllBytes(file);
        open(directory).close();
        Files.write(file, earlier);

        assertTrue(start(directory).wasRead());
    }

    @Test
    void aSegmentThatWasAddedAfterTheStopCounts() throws IOException {
        var directory = stopped("logs");
        Files.createFile(directory.resolve("topic-0/00000000000000000009.log"));

        assertEquals(9L, start(directory).state().get(0));
    }

    @Test
    void recordsThatWereCutOffBeforeTheStopAreNotClaimed() throws IOException {
        var directory = folder.resolve("logs");
        try (var store = open(directory)) {
            append(store);
            apply(FileChange.TRUNCATE, directory.resolve(SEGMENT + ".log"));
        }

        assertEquals(1L, start(directory).state().get(0));
    }

    @Test
    void aRetryIsRecognisedAfterTheStart() throws IOException {
        var directory = folder.resolve("logs");
        try (var store = open(directory)) {
            StoredLogs.append(
                    store.create(StoredLogs.partition(0), CONFIG), idempotent(), 0, AppendOrigin.CLIENT, NOW_MS);
        }
        try (var store = open(directory)) {
            assertInstanceOf(
                    AppendResult.Duplicate.class,
                    StoredLogs.log(store, 0).append(idempotent(), 0, AppendOrigin.CLIENT, NOW_MS));
        }
    }

    private static ByteBuffer idempotent() {
        return Batches.idempotent(1, (short) 0, 0, Batches.randomRecords(new Random(1), 1, 10, NOW_MS));
    }
}
