package io.barnabas.metadata.quorum;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests a quorum with a single voter. */
@Timeout(120)
@Tag("slow")
class JRaftQuorumTest {
    @TempDir
    Path directory;

    private RecordedLog log = new RecordedLog();

    private QuorumConfig config() {
        return QuorumConfig.of("5L6g3nShT-eMCtK--X86sw", 1, Map.of(1, "localhost:9093"), directory);
    }

    private JRaftQuorum start() throws IOException {
        return start(config());
    }

    private JRaftQuorum start(QuorumConfig config) throws IOException {
        log = new RecordedLog();
        var quorum = JRaftQuorum.alone(config);
        quorum.start(log);
        return quorum;
    }

    private static byte[] bytes(String value) {
        return value.getBytes(StandardCharsets.UTF_8);
    }

    private static <T> T get(CompletableFuture<T> stage) throws Exception {
        return stage.get(30, TimeUnit.SECONDS);
    }

    private long propose(JRaftQuorum quorum, String value) throws Exception {
        return get(quorum.propose(bytes(value), log.leadingTerm()).toCompletableFuture());
    }

    private IOException refusal() {
        return assertThrows(IOException.class, this::start);
    }

    @Test
    void leadsWhenStartReturnsAndKeepsCommittedBatches() throws Exception {
        long term;
        try (var quorum = start()) {
            term = log.leadingTerm();
            assertTrue(term > 0);
            long first = propose(quorum, "a");
            long second = propose(quorum, "b");
            assertTrue(second > first);
            assertEquals(List.of("a", "b"), log.values());
            assertEquals(new QuorumState(1, term, List.of(1), List.of(), second, second, Map.of()), quorum.describe());
        }
        for (int restart = 1; restart <= 2; restart++) {
            try (var quorum = start()) {
                assertTrue(log.leadingTerm() > term);
                term = log.leadingTerm();
                assertEquals(restart == 1 ? List.of("a", "b") : List.of("a", "b", "c1"), log.values());
                propose(quorum, "c" + restart);
            }
        }
        assertNull(log.fatal());
    }

    /** The node was formatted with --standalone, although it should have joined the cluster of node 2. */
    @Test
    void theOnlyVoterRefusesMessagesOfAnotherQuorum() throws Exception {
        try (var network = new LoopbackTransport.Network(1);
                var quorum = JRaftQuorum.changing(network.transportOf(1), config())) {
            quorum.start(new RecordedLog());
            assertThrows(ForeignQuorumException.class, () -> network.deliver(2, 1, new byte[0]));
        }
    }

    /** A node that starts would otherwise take over old metadata from it. */
    @Test
    void describesNoLeaderUntilItHasAppliedItsLog() throws Exception {
        try (var quorum = start()) {
            propose(quorum, "a");
        }
        var whileApplying = new ArrayList<Integer>();
        try (var quorum = JRaftQuorum.alone(config())) {
            quorum.start(new QuorumListener() {
                @Override
                public void onCommitted(long index, long term, byte[] recordBatch) {
                    whileApplying.add(quorum.describe().leaderId());
                }

                @Override
                public void onLeaderStart(long term) {}

                @Override
                public void onLeaderStop() {}

                @Override
                public void onFollowing(int leaderId, long term) {}

                @Override
                public Iterator<byte[]> saveSnapshot() {
                    return null;
                }

                @Override
                public void loadSnapshot(Iterator<byte[]> pieces) {}

                @Override
                public void onFatal(Throwable failure) {}
            });
            assertEquals(List.of(-1), whileApplying);
            assertEquals(1, quorum.describe().leaderId());
        }
    }

    /** No node would start again, because the log would have other voters than the configuration. */
    @Test
    void fixedVotersDoNotChange() throws Exception {
        try (var quorum = start()) {
            for (var change : List.of(quorum.addVoter(2), quorum.removeVoter(1))) {
                var refused = assertThrows(ExecutionException.class, () -> get(change.toCompletableFuture()));
                assertEquals(
                        UnsupportedOperationException.class, refused.getCause().getClass());
            }
        }
    }

    @Test
    void aBatchOfAnOldTermIsRefused() throws Exception {
        try (var quorum = start()) {
            var stale = quorum.propose(bytes("stale"), log.leadingTerm() - 1).toCompletableFuture();
            assertThrows(ExecutionException.class, () -> get(stale));
            propose(quorum, "a");
            assertEquals(List.of("a"), log.values());
        }
    }

    @Test
    void manyProposalsAtOnceAreCommittedOrRefused() throws Exception {
        List<String> acknowledged = new ArrayList<>();
        try (var quorum = start()) {
            List<CompletableFuture<Long>> stages = new ArrayList<>();
            for (int i = 0; i < 5_000; i++) {
                stages.add(quorum.propose(bytes("v" + i), log.leadingTerm()).toCompletableFuture());
            }
            for (int i = 0; i < stages.size(); i++) {
                try {
                    get(stages.get(i));
                    acknowledged.add("v" + i);
                } catch (ExecutionException e) {
                    assertTrue(
                            e.getCause().getMessage().contains("uncommitted"),
                            e.getCause().getMessage());
                }
            }
            assertTrue(acknowledged.size() >= JRaftQuorum.MAX_IN_FLIGHT);
            assertEquals(acknowledged, log.values());
            propose(quorum, "room again");
        }
        acknowledged.add("room again");
        try (var quorum = start()) {
            assertEquals(acknowledged, log.values());
        }
    }

    @Test
    void aBatchThatIsTooLargeIsRefused() throws Exception {
        try (var quorum = start()) {
            var batch = new byte[JRaftQuorum.MAX_BATCH_BYTES + 1];
            var refused = quorum.propose(batch, log.leadingTerm()).toCompletableFuture();
            assertThrows(ExecutionException.class, () -> get(refused));
        }
    }

    @Test
    void aSnapshotReplacesTheLog() throws Exception {
        List<String> expected = new ArrayList<>();
        for (int round = 1; round <= 3; round++) {
            try (var quorum = start()) {
                assertEquals(expected, log.values());
                for (int i = 0; i < 50; i++) {
                    propose(quorum, round + "." + i);
                    expected.add(round + "." + i);
                }
                get(quorum.snapshot().toCompletableFuture());
                propose(quorum, "after " + round);
                expected.add("after " + round);
            }
            assertEquals(1, entriesOf("snapshot").size(), "snapshots kept");
        }
        try (var quorum = start()) {
            assertEquals(expected, log.values());
        }
    }

    @Test
    void snapshotsAreTakenAfterTheConfiguredBytes() throws Exception {
        var often = new QuorumConfig("c", 1, Map.of(1, "localhost:9093"), directory, 1_000, 1_000, 100, 1_000, 0);
        List<String> expected = new ArrayList<>();
        try (var quorum = start(often)) {
            for (int i = 0; i < 200; i++) {
                propose(quorum, "value " + i);
                expected.add("value " + i);
            }
            Await.until("there is a snapshot", () -> entriesOf("snapshot").stream()
                    .anyMatch(file -> file.getFileName().toString().startsWith("snapshot_")));
        }
        try (var quorum = start(often)) {
            assertEquals(expected, log.values());
        }
    }

    @Test
    void aTornEndIsRemoved() throws Exception {
        try (var quorum = start()) {
            propose(quorum, "a");
        }
        Files.write(lastSegment(), new byte[] {0, 0, 0, 99, 1, 2, 3}, StandardOpenOption.APPEND);
        try (var quorum = start()) {
            assertEquals(List.of("a"), log.values());
            propose(quorum, "b");
        }
        try (var quorum = start()) {
            assertEquals(List.of("a", "b"), log.values());
        }
    }

    @Test
    void damageWithinTheLogStopsTheNodeWithAReason() throws Exception {
        try (var quorum = start()) {
            for (int i = 0; i < 10; i++) {
                propose(quorum, "value " + i);
            }
        }
        flip(lastSegment(), 0.5);
        var message = refusal().getMessage();
        assertTrue(message.contains(lastSegment().toString()) && message.contains("at position"), message);
        assertTrue(refusal().getMessage().contains("at position"), "a second start is refused in the same way");
    }

    /** If the log ends between two appends, it does not show that its last entries are missing. */
    @Test
    void aLogWithoutItsLastEntriesIsRefused() throws Exception {
        try (var quorum = start()) {
            propose(quorum, "a");
        }
        long sizeBytes = Files.size(lastSegment());
        try (var quorum = start()) {
            propose(quorum, "b");
        }
        for (long keptBytes : new long[] {sizeBytes, 100, 0}) {
            try (var channel = FileChannel.open(lastSegment(), StandardOpenOption.WRITE)) {
                channel.truncate(keptBytes);
            }
            var message = refusal().getMessage();
            assertTrue(message.contains("the end of the log is lost"), message);
        }
        Files.delete(lastSegment());
        assertTrue(refusal().getMessage().contains("the end of the log is lost"));
    }

    @Test
    void aDamagedSnapshotStopsTheNodeWithAReason() throws Exception {
        try (var quorum = start()) {
            propose(quorum, "a");
            get(quorum.snapshot().toCompletableFuture());
        }
        var image = entriesOf("snapshot").get(0).resolve(SnapshotFile.NAME);
        flip(image, 0.9);
        var message = refusal().getMessage();
        assertTrue(message.contains(image.toString()) && message.contains("damaged"), message);
    }

    @Test
    void aMissingSnapshotStopsTheNodeWithAReason() throws Exception {
        try (var quorum = start()) {
            for (int round = 0; round < 3; round++) {
                propose(quorum, "a");
                get(quorum.snapshot().toCompletableFuture());
            }
        }
        var snapshot = entriesOf("snapshot").get(0);
        Files.delete(snapshot.resolve(SnapshotFile.NAME));
        var message = refusal().getMessage();
        assertTrue(message.contains(snapshot.toString()), message);
    }

    @Test
    void aNodeWithoutItsVoteFileDoesNotStart() throws Exception {
        try (var quorum = start()) {
            propose(quorum, "a");
        }
        Files.delete(directory.resolve(VoteFile.NAME));
        Files.delete(directory.resolve(VoteFile.COPY));
        var message = refusal().getMessage();
        assertTrue(message.contains("vote is missing"), message);
    }

    /** The memory of the only voter has the last whole copy, so it must not stop. */
    @ParameterizedTest
    @EnumSource(FileFault.class)
    void aRunningNodeFindsDamageAndWritesItsFilesAgain(FileFault fault) throws Exception {
        var random = new SplittableRandom(1);
        List<String> expected;
        try (var quorum = start()) {
            // More than one read of the scan.
            propose(quorum, "a".repeat(60_000));
            propose(quorum, "b".repeat(60_000));
            get(quorum.snapshot().toCompletableFuture());
            quorum.scan();
            assertEquals(List.of(), quorum.damage());
            var segment = FileFault.filesIn(directory.resolve("log")).get(0);
            damageAndAwaitRepair(quorum, segment, fault, random);
            damageAndAwaitRepair(quorum, lastingSnapshot(quorum), fault, random);
            damageAndAwaitRepair(quorum, directory.resolve(VoteFile.NAME), fault, random);
            expected = log.values();
        }
        try (var quorum = start()) {
            assertEquals(expected, log.values());
            assertEquals(3, quorum.damage().size(), "repairs that are remembered");
        }
    }

    private void damageAndAwaitRepair(JRaftQuorum quorum, Path file, FileFault fault, SplittableRandom random)
            throws IOException {
        int earlier = quorum.damage().size();
        fault.hit(file, random);
        quorum.scan();
        assertEquals(file, quorum.damage().get(earlier).file());
        Await.until("the file is replaced", () -> {
            quorum.propose(bytes("next"), log.leadingTerm())
                    .toCompletableFuture()
                    .join();
            quorum.scan();
            return quorum.damage().stream().allMatch(MetadataDamage::isRepaired);
        });
    }

    /** A repair may still be writing snapshots. Only one that has the last entry stays until the next batch. */
    private Path lastingSnapshot(JRaftQuorum quorum) {
        var folder = directory.resolve("snapshot/snapshot_" + quorum.describe().lastIndex());
        Await.until("a snapshot has the last entry", () -> {
            boolean wasWritten = Files.exists(folder);
            boolean isIdle = quorum.snapshot()
                    .handle((done, failure) -> failure == null)
                    .toCompletableFuture()
                    .join();
            return wasWritten && isIdle;
        });
        return folder.resolve(SnapshotFile.NAME);
    }

    @Test
    void otherVotersThanThoseOfTheLogAreRefused() throws Exception {
        try (var quorum = start()) {
            propose(quorum, "a");
        }
        var other = QuorumConfig.of("5L6g3nShT-eMCtK--X86sw", 2, Map.of(2, "localhost:9093"), directory);
        var refusal = assertThrows(IOException.class, () -> start(other));
        assertTrue(refusal.getMessage().contains("controller.quorum.voters"), refusal.getMessage());
    }

    @Test
    void aDirectoryCanBeUsedOnlyOnce() throws Exception {
        try (var quorum = start()) {
            var refusal = assertThrows(
                    IOException.class, () -> JRaftQuorum.alone(config()).start(new RecordedLog()));
            assertTrue(refusal.getMessage().contains("lock"), refusal.getMessage());
            propose(quorum, "a");
        }
    }

    @Test
    void severalVotersNeedATransport() {
        var three = QuorumConfig.of("c", 1, Map.of(1, "a:1", 2, "b:1", 3, "c:1"), directory);
        var refusal = assertThrows(IllegalArgumentException.class, () -> JRaftQuorum.alone(three));
        assertTrue(refusal.getMessage().contains("controller.quorum.voters"), refusal.getMessage());
    }

    @Test
    void aListenerThatCannotFollowStopsTheNode() throws Exception {
        try (var quorum = start()) {
            propose(quorum, "a");
            var poison = quorum.propose(bytes("poison"), log.leadingTerm()).toCompletableFuture();
            assertThrows(ExecutionException.class, () -> get(poison));
            Await.until("onFatal is called", () -> log.fatal() != null);
            var after = quorum.propose(bytes("b"), log.leadingTerm()).toCompletableFuture();
            assertThrows(ExecutionException.class, () -> get(after));
            assertEquals(List.of("a"), log.values());
        }
        var refusal = refusal();
        assertTrue(refusal.getMessage().contains("did not become active"), refusal.getMessage());
    }

    @Test
    void closingFailsOpenProposals() throws Exception {
        List<CompletableFuture<Long>> stages = new ArrayList<>();
        var quorum = start();
        for (int i = 0; i < 200; i++) {
            stages.add(quorum.propose(bytes("v" + i), log.leadingTerm()).toCompletableFuture());
        }
        quorum.close();
        for (var stage : stages) {
            assertTrue(stage.isDone(), "the proposal must complete or fail");
        }
        var late = quorum.propose(bytes("late"), log.leadingTerm()).toCompletableFuture();
        assertThrows(ExecutionException.class, () -> get(late));
        quorum.close();
    }

    @Test
    void allThreadsEnd() throws Exception {
        try (var quorum = start()) {
            propose(quorum, "a");
            get(quorum.snapshot().toCompletableFuture());
            assertNotEquals(List.of(), QuorumThreads.running());
        }
        Await.until(() -> "all threads have ended: " + QuorumThreads.running(), () -> QuorumThreads.running()
                .isEmpty());
    }

    private List<Path> entriesOf(String folder) {
        try (var files = Files.list(directory.resolve(folder))) {
            return files.sorted().toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Path lastSegment() {
        var files = entriesOf("log");
        return files.get(files.size() - 1);
    }

    private static void flip(Path file, double where) throws IOException {
        var bytes = Files.readAllBytes(file);
        bytes[(int) (bytes.length * where)] ^= 1;
        Files.write(file, bytes);
    }
}
