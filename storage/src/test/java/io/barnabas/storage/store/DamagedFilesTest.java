package io.barnabas.storage.store;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

import io.barnabas.harness.SeedRange;
import io.barnabas.protocol.Uuid;
import io.barnabas.storage.checkpoint.MetaProperties;
import io.barnabas.storage.dir.LogDirectoryException;
import io.barnabas.storage.file.RealDisk;
import io.barnabas.storage.log.AppendOrigin;
import io.barnabas.storage.log.Batches;
import io.barnabas.storage.log.Durability;
import io.barnabas.storage.log.LogConfig;
import io.barnabas.storage.log.PartitionLog;
import io.barnabas.storage.log.ReadIsolation;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static io.barnabas.storage.log.Batches.record;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

/**
 * Damages one small file after a clean shutdown. The next start must find the lost information in the log itself, so
 * that the log answers every request as before.
 */
@Tag("slow")
class DamagedFilesTest {
    private static final long NOW = 1_000_000;
    private static final int ROUNDS = 40;
    private static final LogConfig CONFIG =
            LogConfig.builder().segmentBytes(4_000).indexIntervalBytes(300).build();
    private static final long SEED = SeedRange.single(17);

    @TempDir
    Path folder;

    private Path original;

    /** How the content of a file is damaged. */
    private enum Damage {
        TRUNCATED_BY_A_BYTE {
            @Override
            byte[] of(byte[] bytes, Random random) {
                return Arrays.copyOf(bytes, Math.max(0, bytes.length - 1));
            }
        },
        TRUNCATED {
            @Override
            byte[] of(byte[] bytes, Random random) {
                return Arrays.copyOf(bytes, bytes.length / 2);
            }
        },
        EMPTY {
            @Override
            byte[] of(byte[] bytes, Random random) {
                return new byte[0];
            }
        },
        ZEROED {
            @Override
            byte[] of(byte[] bytes, Random random) {
                return new byte[bytes.length];
            }
        },
        EXTENDED_WITH_ZEROS {
            @Override
            byte[] of(byte[] bytes, Random random) {
                // Adds whole entries for every kind of index.
                return Arrays.copyOf(bytes, bytes.length + 8 * 12 * 34);
            }
        },
        EXTENDED {
            @Override
            byte[] of(byte[] bytes, Random random) {
                var longer = new byte[bytes.length + 8 * 12 * 34];
                random.nextBytes(longer);
                System.arraycopy(bytes, 0, longer, 0, bytes.length);
                return longer;
            }
        },
        RANDOM {
            @Override
            byte[] of(byte[] bytes, Random random) {
                var other = new byte[bytes.length];
                random.nextBytes(other);
                return other;
            }
        },
        A_BIT_FLIPPED {
            @Override
            byte[] of(byte[] bytes, Random random) {
                var other = bytes.clone();
                if (other.length > 0) {
                    other[random.nextInt(other.length)] ^= (byte) (1 << random.nextInt(8));
                }
                return other;
            }
        };

        abstract byte[] of(byte[] bytes, Random random);

        boolean isUnnoticed() {
            return this == A_BIT_FLIPPED || this == TRUNCATED;
        }
    }

    @BeforeEach
    void write() throws IOException {
        original = folder.resolve("original");
        var store = StoredLogs.open(new RealDisk(), CONFIG, original);
        for (int partition = 0; partition < 2; partition++) {
            var log = store.create(StoredLogs.partition(partition), CONFIG);
            for (int i = 0; i < ROUNDS; i++) {
                long ms = NOW + 10 * i;
                int epoch = 1 + i / 15;
                var abortedLater = Batches.transactional(7, (short) 0, i, record(ms, "a", "x".repeat(i)));
                StoredLogs.append(log, abortedLater, epoch, AppendOrigin.CLIENT, NOW);
                var plain = Batches.idempotent(8, (short) 0, 2 * i, record(ms + 3, "k", "v"), record(ms + 5, "k", "w"));
                StoredLogs.append(log, plain, epoch, AppendOrigin.CLIENT, NOW);
                var end = Batches.marker(7, (short) 0, i % 3 == 0, ms + 7);
                StoredLogs.append(log, end, epoch, AppendOrigin.COORDINATOR, NOW);
            }
        }
        store.close();
        Files.writeString(original.resolve("cleaner-offset-checkpoint"), "0\n1\ntopic 0 100\n");
    }

    /** Reads everything that can be read from a log, and appends a record. */
    private static List<String> answers(PartitionLog log) throws IOException {
        var said = new ArrayList<String>();
        var view = log.view();
        said.add("log from " + view.logStartOffset() + " to " + view.logEndOffset());
        said.add("committed to " + view.highWatermark() + ", stable to " + view.lastStableOffset());
        log.advanceHighWatermark(view.logEndOffset());
        said.add("topic id " + log.topicId());
        said.add("producers " + new TreeMap<>(log.lastRecords()));
        for (int epoch = 0; epoch < 5; epoch++) {
            said.add("epoch " + epoch + " ends " + log.endOffsetForEpoch(epoch));
        }
        said.add("largest timestamp " + log.offsetOfMaxTimestamp());
        for (long ms = NOW; ms < NOW + 10 * ROUNDS; ms += 3) {
            said.add("at " + ms + " " + log.offsetForTimestamp(ms));
        }
        for (long offset = view.logStartOffset(); offset < view.logEndOffset(); offset++) {
            var read = log.read(offset, 1, ReadIsolation.COMMITTED, true);
            var bytes = StoredLogs.bytes(read);
            if (!bytes.hasRemaining()) {
                said.add(offset + " cannot be read");
                continue;
            }
            said.add(offset + " is in " + bytes.getLong(0) + " of " + bytes.remaining() + " bytes");
            long last = StoredLogs.lastOffset(bytes);
            var aborted = read.abortedTransactions().stream()
                    .filter(each -> each.firstOffset() <= last)
                    .toList();
            said.add("aborted at " + offset + " " + aborted);
        }
        var next = Batches.idempotent(8, (short) 0, 2 * ROUNDS, record(NOW, "k", "next"));
        said.add("next " + log.append(next, 9, AppendOrigin.CLIENT, NOW));
        return said;
    }

    private Path copy(String name) throws IOException {
        var to = folder.resolve(name);
        try (var all = Files.walk(original)) {
            for (var path : (Iterable<Path>) all::iterator) {
                Files.copy(path, to.resolve(original.relativize(path)));
            }
        }
        return to;
    }

    private static List<Path> files(Path directory, String glob) throws IOException {
        var found = new ArrayList<Path>();
        try (var all = Files.newDirectoryStream(directory, glob)) {
            all.forEach(found::add);
        }
        found.sort(null);
        return found;
    }

    /**
     * @param forgotten the answers that may change because the broker gets them from elsewhere: the high watermark from
     *     the leader, the topic id from the cluster metadata
     * @param unnoticed the answers that may change if a bit is flipped, or if the file is truncated between two entries
     */
    @ParameterizedTest
    @CsvSource(
            nullValues = "-",
            value = {
                "topic-0, *.index,                          -,         -",
                "topic-0, *.timeindex,                      -,         -",
                "topic-0, *.txnindex,                       -,         aborted",
                "topic-0, *.snapshot,                       -,         -",
                "topic-0, leader-epoch-checkpoint,          -,         epoch",
                "topic-0, partition.metadata,               topic,     topic",
                ".,       recovery-point-offset-checkpoint, -,         -",
                ".,       replication-offset-checkpoint,    committed, committed",
                ".,       log-start-offset-checkpoint,      -,         -",
                ".,       cleaner-offset-checkpoint,        -,         -",
                ".,       .kafka_cleanshutdown,             -,         -",
            })
    void nothingIsLostWith(String where, String glob, String forgotten, String unnoticed) throws IOException {
        assertNothingIsLost(where, glob, forgotten, unnoticed);
    }

    private void assertNothingIsLost(String where, String glob, String forgotten, String unnoticed) throws IOException {
        var expected = answers(copy("untouched"));
        var random = new Random(SEED);
        var wrong = new ArrayList<String>();
        for (var damage : Damage.values()) {
            var all = files(original.resolve(where), glob);
            // Damages an old file and the newest.
            for (var each : new TreeSet<>(List.of(all.get(0), all.get(all.size() - 1)))) {
                var directory = copy(damage + " " + each.getFileName());
                var file = directory.resolve(original.relativize(each));
                Files.write(file, damage.of(Files.readAllBytes(file), random));
                var ignored = damage.isUnnoticed() ? unnoticed : forgotten;
                var actual = answers(directory);
                for (int i = 0; i < Math.max(expected.size(), actual.size()); i++) {
                    var before = i < expected.size() ? expected.get(i) : "nothing";
                    var now = i < actual.size() ? actual.get(i) : "nothing";
                    if (!now.equals(before) && (ignored == null || !now.startsWith(ignored))) {
                        wrong.add(directory.getFileName() + ": " + now + ", not " + before);
                        break;
                    }
                }
            }
        }
        assertEquals("", String.join("\n", wrong), () -> "seed " + SEED);
    }

    /** If only the process crashes, the logs have all records of the journal. */
    @Test
    void nothingIsLostWithTheJournalAfterACrash() throws Exception {
        var durable = LogConfig.builder().durability(Durability.FSYNC).build();
        var crashed = StoredLogs.open(new RealDisk(), durable, original);
        var commit = crashed.newGroupCommit();
        var log = StoredLogs.log(crashed, 0);
        for (int i = 0; i < 20; i++) {
            StoredLogs.append(log, Batches.of(record(NOW, "k", "durable")), 3, AppendOrigin.CLIENT, NOW);
            commit.add(log);
            commit.run();
        }
        crashed.abandon();
        assertFalse(files(original, "barnabas-journal-*").isEmpty());
        assertNothingIsLost(".", "barnabas-journal-*", null, null);
    }

    @Test
    void aDirectoryInPlaceOfAnIndexIsReplaced() throws IOException {
        var expected = answers(copy("untouched"));
        for (var suffix : List.of("index", "timeindex", "txnindex")) {
            var directory = copy(suffix);
            var indexes = files(directory.resolve("topic-0"), "*." + suffix);
            for (var index : Set.of(indexes.get(0), indexes.get(indexes.size() - 1))) {
                Files.delete(index);
                Files.createDirectory(index);
            }
            assertEquals(expected, answers(directory), suffix);
        }
    }

    /** The file only has the epochs after the start of the log, and after a crash the log may begin earlier again. */
    @Test
    void epochsBeforeTheFirstOneInTheFileAreFound() throws IOException {
        var expected = answers(copy("untouched"));
        var directory = copy("last epoch");
        var file = directory.resolve("topic-0").resolve("leader-epoch-checkpoint");
        var lines = Files.readAllLines(file);
        var last = lines.get(lines.size() - 1).split(" ");
        Files.writeString(file, "0\n1\n" + last[0] + " " + (Long.parseLong(last[1]) + 5) + "\n");
        assertEquals(expected, answers(directory));
    }

    /** An index that is built again must not hide the epochs of the records behind its segment. */
    @Test
    void allEpochsAreFoundIfAnIndexIsMissingToo() throws IOException {
        var expected = answers(copy("untouched"));
        var directory = copy("no epochs");
        Files.delete(directory.resolve("topic-0").resolve("leader-epoch-checkpoint"));
        Files.delete(files(directory.resolve("topic-0"), "*.index").get(0));
        assertEquals(expected, answers(directory));
    }

    /** In this case, Apache Kafka deletes all records. */
    @Test
    void aLogStartBeyondTheEndIsIgnoredAfterACleanShutdown() throws IOException {
        var expected = answers(copy("untouched"));
        var directory = copy("wrong start");
        Files.writeString(directory.resolve("log-start-offset-checkpoint"), "0\n1\ntopic 0 1000000\n");
        assertEquals(expected, answers(directory));
    }

    /** The broker cannot know which node the directory belongs to, so it must not use it. */
    @Test
    void aDirectoryWithDamagedMetaPropertiesIsNotUsed() throws IOException {
        MetaProperties.of("cluster", 1, new Uuid(1, 2)).write(new RealDisk(), original);
        var random = new Random(SEED);
        for (var damage : List.of(Damage.EMPTY, Damage.ZEROED, Damage.RANDOM)) {
            var directory = copy(damage.name());
            var file = directory.resolve(MetaProperties.FILE);
            Files.write(file, damage.of(Files.readAllBytes(file), random));
            assertThrows(LogDirectoryException.class, () -> StoredLogs.open(new RealDisk(), CONFIG, directory));
            // If another directory works, the broker starts.
            var other = folder.resolve("other " + damage);
            var store = StoredLogs.open(new RealDisk(), CONFIG, directory, other);
            assertEquals(List.of(StoredLogs.directory(store, directory)), store.offline());
            store.close();
        }
    }

    /** Opens a directory and reads the log with the damaged files. Also checks that the other log is there. */
    private static List<String> answers(Path directory) {
        var store = StoredLogs.open(new RealDisk(), CONFIG, directory);
        try {
            var said = answers(StoredLogs.log(store, 0));
            said.add("the other log ends at " + StoredLogs.log(store, 1).view().logEndOffset());
            said.add("offline " + store.offline());
            return said;
        } catch (IOException | RuntimeException e) {
            return List.of(e.toString());
        } finally {
            store.abandon();
        }
    }
}
