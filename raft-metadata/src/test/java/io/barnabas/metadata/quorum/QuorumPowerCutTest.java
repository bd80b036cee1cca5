package io.barnabas.metadata.quorum;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

import io.barnabas.harness.SeedRange;
import io.barnabas.metadata.quorum.PowerCutDisk.Loss;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Whole nodes lose their power. They must start again, with each batch that they have acknowledged. */
class QuorumPowerCutTest {
    @TempDir
    Path home;

    /** The only voter of a quorum, across its restarts. */
    private static final class SingleVoter {
        private final Path directory;
        private final Witness witness = new Witness();
        private final List<String> acknowledged = new ArrayList<>();

        SingleVoter(Path root) {
            directory = root.resolve("metadata");
        }

        private JRaftQuorum create(MetadataSpace space) {
            return JRaftQuorum.alone(QuorumConfig.of("power-cut", 1, Map.of(1, "one:1"), directory), space);
        }

        /** The second snapshot deletes a segment, and the stop writes the committed index. */
        void liveFor(int operations, PowerCutDisk disk) throws Exception {
            var log = new RecordedLog(1, witness);
            log.expectFailure();
            try (var quorum = create(disk.startProcess(directory, 0))) {
                disk.killProcessAfter(operations);
                quorum.start(log);
                for (var value : List.of("a", "b", "c")) {
                    if (!acknowledged.isEmpty()) {
                        quorum.snapshot().toCompletableFuture().get(30, TimeUnit.SECONDS);
                    }
                    quorum.propose(value.getBytes(UTF_8), log.leadingTerm())
                            .toCompletableFuture()
                            .get(30, TimeUnit.SECONDS);
                    acknowledged.add(value);
                }
            } catch (IOException | ExecutionException e) {
                if (!disk.hasRefused()) {
                    throw e;
                }
            }
        }

        /** The witness also sees a node that leads twice in one term, because it has forgotten its vote. */
        void assertStartsWithAllBatches() throws IOException {
            var log = new RecordedLog(1, witness);
            try (var disk = new PowerCutDisk(directory);
                    var quorum = create(disk.startProcess(directory, 0))) {
                quorum.start(log);
                assertEquals(
                        acknowledged,
                        log.values().stream().limit(acknowledged.size()).toList());
            }
            assertEquals(List.of(), witness.violations());
        }
    }

    @Test
    @Tag("slow")
    void aSingleVoterSurvivesACutBeforeEachDiskOperation() throws Exception {
        cutAtEachOperation(Loss.ALL);
    }

    @Test
    @Tag("slow")
    void aSingleVoterSurvivesCutsThatKeepSomeUnsyncedChanges() {
        SeedRange.of(1, 1).forEach(seed -> cutAtEachOperation(Loss.some(new SplittableRandom(seed))));
    }

    private void cutAtEachOperation(Loss loss) throws Exception {
        boolean isInterrupted = true;
        for (int operations = 0; isInterrupted; operations++) {
            var root = home.resolve("after-" + operations);
            var voter = new SingleVoter(root);
            try (var disk = new PowerCutDisk(root)) {
                voter.liveFor(operations, disk);
                isInterrupted = disk.hasRefused();
                disk.cutPower(loss);
            }
            voter.assertStartsWithAllBatches();
            assertTrue(isInterrupted || voter.acknowledged.size() == 3);
        }
    }

    /** A node repeats a vote that it finds in its file, without writing it again. */
    @Test
    void aVoteThatARestartedProcessFindsSurvivesACut() throws IOException {
        var directory = home.resolve("metadata");
        startAndStopOneOfThree(directory, new MetadataSpace(directory, 0));
        assertTrue(new VoteFile(home, new MetadataSpace(home, 0)).setTermAndVotedFor(7, NodeNames.of(3)));
        try (var disk = new PowerCutDisk(home)) {
            // The process before was killed just after this step.
            Files.move(home.resolve(VoteFile.NAME), directory.resolve(VoteFile.NAME), StandardCopyOption.ATOMIC_MOVE);
            startAndStopOneOfThree(directory, disk.startProcess(directory, 0));
            disk.cutPower(Loss.ALL);
        }
        var vote = new VoteFile(directory, new MetadataSpace(directory, 0));
        vote.load(true);
        assertEquals(NodeNames.of(3), vote.getVotedFor());
    }

    private static void startAndStopOneOfThree(Path directory, MetadataSpace space) throws IOException {
        var config = QuorumConfig.of("power-cut", 1, Map.of(1, "one:1", 2, "two:1", 3, "three:1"), directory);
        try (var network = new LoopbackTransport.Network(1);
                var quorum = new JRaftQuorum(config, network.transportOf(1), true, space)) {
            quorum.start(new RecordedLog());
        }
    }

    @Test
    void aNewVoterStillKnowsThatItMustCatchUp() throws IOException {
        try (var disk = new PowerCutDisk(home)) {
            new NewVoter(home, disk.startProcess(home, 0), null).load(true);
            disk.cutPower(Loss.ALL);
        }
        var again = new NewVoter(home, new MetadataSpace(home, 0), null);
        again.load(false);
        assertTrue(again.isCatchingUp());
    }

    /** If it refused again, the voters that count on it could not elect a leader. */
    @Test
    void aVoterThatHasCaughtUpStillVotes() throws IOException {
        try (var disk = new PowerCutDisk(home)) {
            var voter = new NewVoter(home, disk.startProcess(home, 0), null);
            voter.load(true);
            voter.caughtUp();
            disk.cutPower(Loss.ALL);
        }
        var again = new NewVoter(home, new MetadataSpace(home, 0), null);
        again.load(false);
        assertFalse(again.isCatchingUp());
    }
}
