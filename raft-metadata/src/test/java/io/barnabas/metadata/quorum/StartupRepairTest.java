package io.barnabas.metadata.quorum;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.LongStream;

import com.alipay.sofa.jraft.conf.ConfigurationManager;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.entity.codec.v2.LogEntryV2CodecFactory;
import com.alipay.sofa.jraft.option.LogStorageOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.storage.SnapshotStorage;
import io.barnabas.harness.SeedRange;
import io.barnabas.harness.TestProcesses;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Damages the files of a stopped voter. At its start it must have its vote, and either all that it had stored, or no
 * right to vote.
 */
@Tag("slow")
class StartupRepairTest {
    private static final int SEGMENT_BYTES = 400;
    private static final long TERM = 7;
    private static final long COMMITTED = 30;
    private static final long LAST = 55;
    private static final SnapshotMeta SNAPSHOT = SnapshotMeta.newBuilder()
            .setLastIncludedIndex(20)
            .setLastIncludedTerm(TERM)
            .addAllPeers(List.of("n1:1", "n2:1", "n3:1"))
            .build();
    private static final List<byte[]> PIECES = List.of(new byte[] {1, 2, 3}, new byte[] {4, 5, 6});

    @TempDir
    Path home;

    private Path whole;
    private int copies;

    /** The stored parts of a voter, without JRaft's protocol. */
    private static final class Voter implements AutoCloseable {
        private final FileRaftStorage storage;
        private final NewVoter self;
        private final DamageHistory history;
        private final StartupRepair repair;
        private final SnapshotStorage snapshots;

        Voter(Path directory, MetadataSpace space, boolean mayHaveOthers) throws IOException {
            DurableFiles.makeDirectory(space, directory.resolve("snapshot"));
            storage = new FileRaftStorage(directory, space, SEGMENT_BYTES, damage -> {});
            self = new NewVoter(directory, space, storage.log());
            history = new DamageHistory(directory, space);
            repair = new StartupRepair(directory, space, storage, self, history);
            self.load(false);
            repair.openFiles(mayHaveOthers);
            var options = new LogStorageOptions();
            options.setConfigurationManager(new ConfigurationManager());
            options.setLogEntryCodecFactory(LogEntryV2CodecFactory.getInstance());
            assertTrue(storage.log().init(options));
            snapshots = storage.snapshots().storage(new RaftOptions(), damage -> {});
            assertTrue(snapshots.init(null));
        }

        Voter(Path directory) throws IOException {
            this(directory, new MetadataSpace(directory, 0), true);
        }

        void append(long from, long to) {
            LongStream.rangeClosed(from, to)
                    .forEach(index -> assertTrue(storage.log().appendEntry(FileRaftLogTest.entry(index, "v" + index))));
        }

        @Override
        public void close() {
            storage.log().shutdown();
        }
    }

    @BeforeEach
    void write() throws IOException {
        whole = home.resolve("whole");
        try (var voter = new Voter(whole)) {
            voter.storage.vote().setTermAndVotedFor(TERM, NodeNames.of(3));
            voter.append(1, LAST);
            try (var writer = voter.snapshots.create()) {
                var image = Path.of(writer.getPath(), SnapshotFile.NAME);
                SnapshotFile.write(new MetadataSpace(whole, 0), image, PIECES.iterator());
                assertTrue(writer.addFile(SnapshotFile.NAME) && writer.saveMeta(SNAPSHOT));
            }
            voter.storage.log().truncatePrefix(SNAPSHOT.getLastIncludedIndex() + 1);
            voter.storage.committed().write(COMMITTED);
            voter.repair.noteVoters(true);
        }
        assertTrue(FileFault.filesIn(whole.resolve("log")).size() >= 3, "a first, a middle and a last file");
    }

    private Path copy() throws IOException {
        var directory = home.resolve("copy" + copies++);
        for (var file : FileFault.filesIn(whole)) {
            var target = directory.resolve(whole.relativize(file));
            Files.createDirectories(target.getParent());
            Files.copy(file, target);
        }
        return directory;
    }

    /** The content of the log and the snapshot below a folder. */
    private static Map<Path, String> content(Path root) throws IOException {
        var content = new TreeMap<Path, String>();
        for (var file : FileFault.filesIn(root)) {
            var name = root.relativize(file);
            if (name.startsWith("log") || name.startsWith("snapshot")) {
                content.put(name, Files.readString(file, StandardCharsets.ISO_8859_1));
            }
        }
        return content;
    }

    private static void assertWholeOrWithoutVote(Path directory) throws IOException {
        var before = content(directory);
        try (var voter = new Voter(directory)) {
            assertEquals(TERM, voter.storage.vote().term());
            assertEquals(NodeNames.of(3), voter.storage.vote().getVotedFor());
            if (voter.self.isRepairing()) {
                assertTrue(voter.self.refuses(request(), true) && voter.self.refuses(request(TERM + 2), false));
                assertEquals(0, voter.storage.log().getLastLogIndex());
                var aside = directory.resolve(
                        "damaged-" + voter.history.recent("").get(0).sinceMs());
                assertEquals(before, content(aside), "the files that were set aside");
            } else {
                assertWhole(voter);
            }
        }
    }

    private static void assertWhole(Voter voter) throws IOException {
        assertTrue(List.of(0L, COMMITTED).contains(voter.storage.committed().read()));
        for (long index = SNAPSHOT.getLastIncludedIndex() + 1; index <= LAST; index++) {
            assertTrue(index <= voter.storage.log().getLastLogIndex(), "the voter has lost entry " + index);
            assertEquals("v" + index, FileRaftLogTest.value(voter.storage.log().getEntry(index)));
        }
        try (var reader = voter.snapshots.open()) {
            assertEquals(SNAPSHOT, reader.load());
            var pieces = SnapshotFile.read(Path.of(reader.getPath(), SnapshotFile.NAME));
            assertEquals(PIECES.size(), pieces.size());
        }
    }

    private static RequestVoteRequest request() {
        return request(TERM + 1);
    }

    private static RequestVoteRequest request(long term) {
        return RequestVoteRequest.newBuilder()
                .setTerm(term)
                .setLastLogIndex(LAST)
                .buildPartial();
    }

    @Test
    void eachFaultOfEachFileIsFoundOrHarmless() {
        SeedRange.of(1, 2).forEach(seed -> {
            var random = new SplittableRandom(seed);
            for (var file : FileFault.filesIn(whole)) {
                for (var fault : FileFault.values()) {
                    var directory = copy();
                    fault.hit(directory.resolve(whole.relativize(file)), random);
                    try {
                        assertWholeOrWithoutVote(directory);
                    } catch (AssertionError | IOException e) {
                        throw new AssertionError(fault + " in " + whole.relativize(file), e);
                    }
                }
            }
        });
    }

    /** Neither of these files had a checksum in release 0.5.0. */
    @Test
    void eachChangedByteOfTheSmallFilesIsFoundOrHarmless() throws IOException {
        for (var name : List.of("committed", "snapshot/snapshot_20/__raft_snapshot_meta")) {
            for (int at = 0; at < Files.size(whole.resolve(name)); at++) {
                var directory = copy();
                var bytes = Files.readAllBytes(whole.resolve(name));
                bytes[at] ^= 1;
                Files.write(directory.resolve(name), bytes);
                assertWholeOrWithoutVote(directory);
            }
        }
    }

    @Test
    void missingFoldersAreFound() throws IOException {
        for (var names :
                List.of(List.of("log"), List.of("snapshot"), List.of("log", "snapshot", "log-end", "committed"))) {
            var directory = copy();
            for (var name : names) {
                FileFault.deleteTree(directory.resolve(name));
            }
            assertTrue(JRaftQuorum.isKeptIn(directory));
            assertWholeOrWithoutVote(directory);
        }
    }

    /** The lost entries are not known to be committed, and the log ends between two appends. */
    @Test
    void aMissingLastFileIsDamageButATruncationByALeaderIsNot() throws IOException {
        var directory = copy();
        var files = FileFault.filesIn(directory.resolve("log"));
        Files.delete(directory.resolve("committed"));
        Files.delete(files.get(files.size() - 1));
        assertWholeOrWithoutVote(directory);

        try (var disk = new PowerCutDisk(whole)) {
            try (var voter = new Voter(whole, disk.startProcess(whole, 0), true)) {
                assertTrue(voter.storage.log().truncateSuffix(COMMITTED));
            }
            disk.cutPower(PowerCutDisk.Loss.ALL);
        }
        try (var voter = new Voter(whole)) {
            assertFalse(voter.self.isCatchingUp());
        }
    }

    @Test
    void whatAnEarlierReleaseLeavesIsNoDamage() throws IOException {
        var space = new MetadataSpace(whole, 0);
        var copyOfVote = Files.readAllBytes(whole.resolve(VoteFile.COPY));
        new VoteFile(whole, space).setTermAndVotedFor(TERM + 1, NodeNames.of(2));
        Files.write(whole.resolve(VoteFile.COPY), copyOfVote);
        Files.writeString(whole.resolve(CommittedFile.NAME), COMMITTED + "\n");
        var log = FileRaftLogTest.open(whole.resolve("log"), space);
        var ofNextLeader = FileRaftLogTest.entry(COMMITTED + 1, "next");
        ofNextLeader.setId(new LogId(COMMITTED + 1, TERM + 1));
        assertTrue(log.truncateSuffix(COMMITTED) && log.appendEntry(ofNextLeader));
        log.shutdown();
        var withOldCopy = whole.resolve(VoteFile.NAME);
        var vote = Files.readAllBytes(withOldCopy);
        Files.delete(withOldCopy);
        assertThrows(RaftLogCorruptException.class, () -> new Voter(whole), "the copy is older than the log");
        Files.write(withOldCopy, vote);

        try (var voter = new Voter(whole)) {
            assertEquals(List.of(), voter.history.recent(""));
            assertEquals(NodeNames.of(2), voter.storage.vote().getVotedFor());
            assertEquals(COMMITTED, voter.storage.committed().read());
        }
    }

    @Test
    void aKillDuringTheRepairLeavesNoVoterWithAPartOfItsFiles() throws IOException {
        boolean isKilled = true;
        for (int operations = 0; isKilled; operations++) {
            var directory = copy();
            FileFault.flipEnd(directory.resolve("snapshot/snapshot_20/image"));
            try (var disk = new PowerCutDisk(directory)) {
                var space = disk.startProcess(directory, 0);
                disk.killProcessAfter(operations);
                try {
                    new Voter(directory, space, true).close();
                } catch (IOException e) {
                    assertTrue(disk.hasRefused(), e::toString);
                }
                isKilled = disk.hasRefused();
            }
            try (var voter = new Voter(directory)) {
                assertTrue(voter.self.isRepairing());
                assertEquals(TERM, voter.storage.vote().term());
            }
        }
    }

    @Test
    void withoutItsVoteOrKnownVotersANodeChangesNothingAndPrintsTheCommand() throws Exception {
        for (var names : List.of(List.of("vote", "vote-copy"), List.of("other-voters", "snapshot"))) {
            var directory = Files.move(copy(), home.resolve("it's " + copies));
            for (var name : names) {
                FileFault.deleteTree(directory.resolve(name));
            }
            var before = content(directory);
            var message = assertThrows(RaftLogCorruptException.class, () -> new Voter(directory))
                    .getMessage();
            assertEquals(before, content(directory));
            var command = message.split("`", -1)[1];
            TestProcesses.succeed("sh", "-c", command);
            try (var voter = new Voter(directory)) {
                assertTrue(voter.self.isRepairing());
            }
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aBadSectorCostsNoVoteAndHasARemedy() throws Exception {
        for (var name : List.of(VoteFile.NAME, "snapshot/snapshot_20/__raft_snapshot_meta")) {
            Files.delete(whole.resolve(name));
            // A read of its first page fails with EIO.
            Files.createSymbolicLink(whole.resolve(name), Path.of("/proc/self/mem"));
        }

        var command = assertThrows(IOException.class, () -> new Voter(whole))
                .getMessage()
                .split("`", -1)[1];
        TestProcesses.succeed("sh", "-c", command);

        try (var voter = new Voter(whole)) {
            assertTrue(voter.self.isRepairing());
            assertEquals(TERM, voter.storage.vote().term());
        }
    }

    @Test
    void theOnlyVoterChangesNothing() throws IOException {
        Files.delete(whole.resolve(StartupRepair.OTHER_VOTERS));
        var files = FileFault.filesIn(whole.resolve("log"));
        FileFault.flipEnd(files.get(files.size() - 1));
        var before = content(whole);
        var message = assertThrows(
                        RaftLogCorruptException.class, () -> new Voter(whole, new MetadataSpace(whole, 0), false))
                .getMessage();
        assertTrue(message.contains("Restore the metadata") && !message.contains("echo"), message);
        assertEquals(before, content(whole));
    }

    /** With five voters, the leader may commit the last entry later, by what this node confirmed before its damage. */
    @Test
    void aRepairEndsOnlyWhenTheNodeHasAllThatItHadConfirmed() throws IOException {
        FileFault.deleteTree(whole.resolve("log"));
        try (var voter = new Voter(whole)) {
            voter.self.heard(heartbeat(LAST, COMMITTED));
            voter.append(1, COMMITTED);
            voter.self.heard(heartbeat(COMMITTED, COMMITTED));
            assertTrue(voter.self.isCatchingUp());
            voter.append(COMMITTED + 1, LAST);
            voter.self.heard(heartbeat(LAST, LAST));
            assertFalse(voter.self.isCatchingUp() || voter.self.isRepairing());
        }
    }

    private static AppendEntriesRequest heartbeat(long previous, long committed) {
        return AppendEntriesRequest.newBuilder()
                .setTerm(TERM)
                .setPrevLogIndex(previous)
                .setCommittedIndex(committed)
                .buildPartial();
    }
}
