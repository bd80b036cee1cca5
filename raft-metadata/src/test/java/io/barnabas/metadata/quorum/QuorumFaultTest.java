package io.barnabas.metadata.quorum;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

import io.barnabas.harness.NewSeeds;
import io.barnabas.harness.RandomDraw;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Three nodes run while connections break, messages are lost or late, and nodes lose their power and restart. All nodes must have
 * all acknowledged batches in the same order, and no term may have two leaders. {@code -Dseed=N} repeats the same
 * faults, but not their exact timing.
 */
@Timeout(600)
@Tag("long")
@Tag("suite-simulations")
class QuorumFaultTest {
    /** Without a leader, this many proposals take at least an election timeout. */
    private static final int ELECTION_TIMEOUTS = 10;

    @TempDir
    Path home;

    @Test
    void theLeaderDescribesAllNodes() throws Exception {
        try (var cluster = new FaultyCluster(home, 1)) {
            int leader = cluster.awaitLeader();
            Await.until(
                    "ten batches are committed",
                    () -> proposed(cluster) && cluster.acknowledged().size() >= 10);
            Await.until("the leader knows that all nodes have them", () -> {
                var state = cluster.quorum(cluster.awaitLeader()).describe();
                return state.followers().size() == FaultyCluster.NODES.size() - 1
                        && state.followers().values().stream()
                                .allMatch(follower -> follower.index() >= state.committedIndex());
            });
            var state = cluster.quorum(cluster.awaitLeader()).describe();
            assertEquals(FaultyCluster.NODES, state.voters());
            assertTrue(state.leaderId() == leader || cluster.witness().terms() > 1);
            cluster.check();
        }
    }

    /**
     * Waits until every node votes for every other one. If a node of a new cluster stops before that, and the leader
     * changes, the other two may not be able to elect a leader without it.
     */
    private void awaitThatAllNodesVote(FaultyCluster cluster) {
        Await.until(
                "all nodes have caught up",
                () -> proposed(cluster) && FaultyCluster.NODES.stream().noneMatch(this::isCatchingUp));
    }

    private boolean isCatchingUp(int node) {
        return Files.exists(home.resolve("n" + node).resolve(NewVoter.NAME));
    }

    private static boolean proposed(FaultyCluster cluster) {
        try {
            cluster.propose(1);
            return true;
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void onlyALeaderWithAMajorityIsConfirmed() throws Exception {
        try (var cluster = new FaultyCluster(home, 3)) {
            Await.until("the leader is confirmed", () -> isConfirmed(cluster.quorum(cluster.awaitLeader())));
            int leader = cluster.awaitLeader();
            cluster.network().isolate(leader);
            assertFalse(isConfirmed(cluster.quorum(leader)));
        }
    }

    private static boolean isConfirmed(Quorum quorum) {
        return quorum.confirmLead()
                .handle((done, failure) -> failure == null)
                .toCompletableFuture()
                .join();
    }

    @Test
    void aNodeThatIsFarBehindGetsASnapshot() throws Exception {
        try (var cluster = new FaultyCluster(home, 2)) {
            awaitThatAllNodesVote(cluster);
            int away = cluster.awaitLeader() % 3 + 1;
            cluster.kill(away, true);
            Await.until(
                    "the other nodes have committed 150 batches",
                    () -> proposed(cluster) && cluster.acknowledged().size() >= 150);
            cluster.start(away);
            cluster.check();
        }
    }

    /** On a quiet cluster, the snapshot contains the last entry, and the log of the node that gets it is empty. */
    @Test
    void aNodeWithASnapshotAndAnEmptyLogStartsAgain() throws Exception {
        try (var cluster = new FaultyCluster(home, 8)) {
            awaitThatAllNodesVote(cluster);
            int away = cluster.awaitLeader() % 3 + 1;
            Await.until("the node knows a committed batch", () -> proposed(cluster) && cluster.hasNewest(away));
            cluster.stop(away);
            replaceLogBySnapshot(cluster);
            cluster.start(away);
            awaitComplete(cluster, away);
            cluster.stop(away);
            cluster.start(away);
            cluster.check();
        }
    }

    @Test
    void aNodeWithANewDiskVotesAgainWhenItHasASnapshot() throws Exception {
        try (var cluster = new FaultyCluster(home, 9)) {
            awaitThatAllNodesVote(cluster);
            int wiped = cluster.awaitLeader() % 3 + 1;
            cluster.kill(wiped, false);
            cluster.wipe(wiped);
            replaceLogBySnapshot(cluster);
            cluster.start(wiped);
            awaitComplete(cluster, wiped);
            Await.until("the node votes", () -> !isCatchingUp(wiped));
            int leader = cluster.awaitLeader();
            cluster.kill(leader, false);
            cluster.awaitLeader();
            cluster.start(leader);
            cluster.check();
        }
    }

    /** Takes two snapshots, because the log still has the entries since the last but one. */
    private static void replaceLogBySnapshot(FaultyCluster cluster) throws Exception {
        for (int round = 0; round < 2; round++) {
            int enough = cluster.acknowledged().size() + 1;
            Await.until(
                    "a batch is committed",
                    () -> proposed(cluster) && cluster.acknowledged().size() >= enough);
            cluster.quorum(cluster.awaitLeader())
                    .snapshot()
                    .toCompletableFuture()
                    .get(30, TimeUnit.SECONDS);
        }
    }

    private static void awaitComplete(FaultyCluster cluster, int node) {
        Await.until("the leader knows that the node has all entries", () -> {
            var state = cluster.quorum(cluster.awaitLeader()).describe();
            return state.followers().containsKey(node)
                    && state.followers().get(node).index() == state.lastIndex();
        });
    }

    /** The election timeout is longer than this test, so a node leads only because of {@code startElection}. */
    @Test
    void aNodeCanReplaceAnEndedLeaderAtOnce() throws Exception {
        try (var cluster = new FaultyCluster(home, 6, 600_000)) {
            Await.until("node 1 leads", () -> {
                cluster.quorum(1).startElection(3);
                return cluster.leader() == 1;
            });
            assertEquals(3, cluster.propose(3));
            Await.until("node 2 has all entries", () -> {
                cluster.quorum(2).startElection(3);
                return cluster.quorum(2).describe().lastIndex()
                        == cluster.quorum(1).describe().lastIndex();
            });
            Await.until(
                    "nodes 2 and 3 vote for each other",
                    () -> proposed(cluster) && !isCatchingUp(2) && !isCatchingUp(3));
            assertEquals(1, cluster.leader(), "the ended node was not the leader");
            cluster.kill(1, false);
            cluster.quorum(3).watch(node -> node == 1);
            Await.until("a node that has all entries leads", () -> {
                cluster.quorum(2).watch(node -> node == 1);
                int next = cluster.quorum(2).describe().lastIndex()
                                >= cluster.quorum(3).describe().lastIndex()
                        ? 2
                        : 3;
                cluster.quorum(next).startElection(1);
                return cluster.leader() > 1;
            });
            assertEquals(1, cluster.propose(1));
        }
    }

    @Test
    void oneMistakenNodeCannotDeposeTheLeader() throws Exception {
        try (var cluster = new FaultyCluster(home, 6, 600_000)) {
            Await.until("node 1 leads", () -> {
                cluster.quorum(1).startElection(3);
                return cluster.leader() == 1;
            });
            Await.until(
                    "nodes 2 and 3 vote for each other",
                    () -> proposed(cluster) && !isCatchingUp(2) && !isCatchingUp(3));
            long term = cluster.quorum(1).describe().term();
            var asked = new AtomicInteger();
            cluster.quorum(2).watch(node -> node == 1);
            cluster.quorum(3).watch(node -> asked.incrementAndGet() < 0);

            Await.until("node 3 was asked several times", () -> {
                cluster.quorum(2).startElection(1);
                return asked.get() >= 5;
            });

            assertEquals(1, cluster.propose(1));
            assertEquals(1, cluster.leader());
            assertEquals(term, cluster.quorum(2).describe().term());
        }
    }

    /** Heartbeats are rarer than this test is long, so the leader must tell the others of each commit itself. */
    @Test
    void aNodeThatWasAloneTellsItsFollowersOfCommitsAtOnce() throws Exception {
        try (var network = new LoopbackTransport.Network(7);
                var first = JRaftQuorum.changing(network.transportOf(1), growing(1, Map.of(1, "one:1")));
                var second = JRaftQuorum.changing(network.transportOf(2), growing(2, Map.of()))) {
            var leader = new RecordedLog();
            var follower = new RecordedLog();
            first.start(leader);
            second.start(follower);
            first.addVoter(2).toCompletableFuture().get(30, TimeUnit.SECONDS);
            first.propose("a".getBytes(StandardCharsets.UTF_8), leader.leadingTerm())
                    .toCompletableFuture()
                    .get(30, TimeUnit.SECONDS);
            Await.until("the follower knows that it is committed", () -> follower.values()
                    .equals(List.of("a")));
        }
    }

    /** The new voter fetches the snapshot from a node that is still the only voter. */
    @Test
    void aSecondVoterCanBeAddedWhenTheLogBeginsWithASnapshot() throws Exception {
        try (var network = new LoopbackTransport.Network(10);
                var first = JRaftQuorum.changing(network.transportOf(1), growing(1, Map.of(1, "one:1")));
                var second = JRaftQuorum.changing(network.transportOf(2), growing(2, Map.of()))) {
            var leader = new RecordedLog();
            var follower = new RecordedLog();
            first.start(leader);
            second.start(follower);
            for (var value : List.of("a", "b")) {
                first.propose(value.getBytes(StandardCharsets.UTF_8), leader.leadingTerm())
                        .toCompletableFuture()
                        .get(30, TimeUnit.SECONDS);
                first.snapshot().toCompletableFuture().get(30, TimeUnit.SECONDS);
            }
            first.addVoter(2).toCompletableFuture().get(30, TimeUnit.SECONDS);
            assertEquals(List.of("a", "b"), follower.values());
        }
    }

    /** The snapshot of the first node says that it is the only voter, but its log says that there are others. */
    @Test
    void theFirstVoterFollowsAnotherOneAfterARestart() throws Exception {
        var alone = growing(1, Map.of(1, "one:1"), 400);
        try (var network = new LoopbackTransport.Network(11);
                var second = JRaftQuorum.changing(network.transportOf(2), growing(2, Map.of(), 400));
                var third = JRaftQuorum.changing(network.transportOf(3), growing(3, Map.of(), 400))) {
            second.start(new RecordedLog());
            third.start(new RecordedLog());
            try (var first = JRaftQuorum.changing(network.transportOf(1), alone)) {
                var leader = new RecordedLog();
                first.start(leader);
                first.propose("a".getBytes(StandardCharsets.UTF_8), leader.leadingTerm())
                        .toCompletableFuture()
                        .get(30, TimeUnit.SECONDS);
                first.snapshot().toCompletableFuture().get(30, TimeUnit.SECONDS);
                first.addVoter(2).toCompletableFuture().get(30, TimeUnit.SECONDS);
                first.addVoter(3).toCompletableFuture().get(30, TimeUnit.SECONDS);
                first.propose("b".getBytes(StandardCharsets.UTF_8), leader.leadingTerm())
                        .toCompletableFuture()
                        .get(30, TimeUnit.SECONDS);
                Await.until("the new nodes vote", () -> !isCatchingUp(2) && !isCatchingUp(3));
            }
            Await.until("another node leads", () -> second.describe().leaderId() > 1);
            try (var first = JRaftQuorum.changing(network.transportOf(1), alone)) {
                var log = new RecordedLog();
                first.start(log);
                assertEquals(List.of("a", "b"), log.values(), "what was committed before the stop");
                Await.until("the first node follows it", () -> first.describe().leaderId() > 1);
                long committed = second.describe().committedIndex();
                Await.until("it has applied the log", () -> first.describe().committedIndex() >= committed);
                assertEquals(List.of("a", "b"), log.values(), "nothing twice");
            }
        }
    }

    private QuorumConfig growing(int node, Map<Integer, String> voters) {
        return growing(node, voters, 600_000);
    }

    private QuorumConfig growing(int node, Map<Integer, String> voters, int electionTimeoutMs) {
        return new QuorumConfig(
                "growing",
                node,
                voters,
                home.resolve("n" + node),
                electionTimeoutMs,
                electionTimeoutMs,
                electionTimeoutMs / 2,
                1 << 20,
                0);
    }

    /**
     * Node 3 has lost batches that otherwise only node 1 has, and node 1 is down. So node 3 must not vote for node 2.
     */
    @Test
    void aNodeWithANewDiskDoesNotVoteForANodeThatIsBehind() throws Exception {
        try (var cluster = new FaultyCluster(home, 5)) {
            awaitThatAllNodesVote(cluster);
            cluster.kill(2, false);
            Await.until(
                    "nodes 1 and 3 have more entries than node 2",
                    () -> proposed(cluster) && cluster.acknowledged().size() >= 10);
            cluster.kill(1, false);
            cluster.kill(3, false);
            cluster.wipe(3);
            cluster.start(2);
            cluster.start(3);
            assertEquals(
                    0,
                    cluster.propose(5 * ELECTION_TIMEOUTS),
                    "nothing may be committed without the node that has all batches");
            cluster.start(1);
            cluster.check();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void allNodesCrashAtOnce(boolean withinWrite) throws Exception {
        try (var cluster = new FaultyCluster(home, 3)) {
            for (int round = 1; round <= 3; round++) {
                int enough = 5 * round;
                Await.until(
                        "some batches are committed",
                        () -> proposed(cluster) && cluster.acknowledged().size() >= enough);
                for (int node : FaultyCluster.NODES) {
                    cluster.kill(node, withinWrite);
                }
                for (int node : FaultyCluster.NODES) {
                    cluster.start(node);
                }
            }
            cluster.check();
        }
    }

    /** Closes followers that have received only heartbeats, or that receive requests while they close. */
    @Test
    void allThreadsEndIfTheQuorumClosesAtOnce() throws Exception {
        for (int round = 0; round < 3; round++) {
            try (var cluster = new FaultyCluster(home.resolve("r" + round), round)) {
                cluster.awaitLeader();
            }
        }
        Await.until(() -> "all threads have ended: " + QuorumThreads.running(), () -> QuorumThreads.running()
                .isEmpty());
    }

    @Test
    void allThreadsEnd() throws Exception {
        try (var cluster = new FaultyCluster(home, 4)) {
            Await.until(
                    "a batch is committed",
                    () -> proposed(cluster) && !cluster.acknowledged().isEmpty());
            assertNotEquals(List.of(), QuorumThreads.running());
        }
        Await.until(() -> "all threads have ended: " + QuorumThreads.running(), () -> QuorumThreads.running()
                .isEmpty());
    }

    @Test
    void survivesPartitionsAndCrashes() throws Exception {
        run(RandomDraw.seed(), 12);
    }

    @Test
    void survivesManyPartitionsAndCrashes() throws Exception {
        NewSeeds.run(1, seeds -> {
            for (long seed : seeds.stream().toArray()) {
                run(seed, 30);
            }
        });
    }

    private void run(long seed, int faults) throws Exception {
        System.out.println("QuorumFaultTest -Dseed=" + seed);
        var random = new SplittableRandom(seed);
        try (var cluster = new FaultyCluster(home.resolve("s" + seed), seed)) {
            cluster.awaitLeader();
            for (int fault = 0; fault < faults; fault++) {
                cluster.propose(2);
                injectFault(cluster, random);
                cluster.network().heal();
                cluster.propose(2);
            }
            cluster.check();
            System.out.println(cluster.acknowledged().size() + " acknowledged, "
                    + cluster.witness().terms() + " terms with a leader");
        } catch (Exception | AssertionError e) {
            throw new AssertionError("-Dseed=" + seed, e);
        }
    }

    private static void injectFault(FaultyCluster cluster, SplittableRandom random)
            throws IOException, InterruptedException {
        int any = random.nextInt(1, 4);
        int leader = Math.max(1, cluster.leader());
        var network = cluster.network();
        switch (random.nextInt(8)) {
            case 0 -> network.isolate(any);
            case 1 -> network.isolate(leader);
            case 2 -> network.cutOneWay(any, any % 3 + 1);
            case 3 -> network.cutOneWay(leader % 3 + 1, leader);
            case 4 -> network.lose(random.nextInt(10, 40));
            case 5 -> network.delay(random.nextInt(10, 300));
            case 6 -> killAndRestart(cluster, List.of(random.nextBoolean() ? leader : any), random);
            default -> killAndRestart(cluster, List.of(any, any % 3 + 1), random);
        }
        cluster.propose(4);
    }

    private static void killAndRestart(FaultyCluster cluster, List<Integer> nodes, SplittableRandom random)
            throws IOException, InterruptedException {
        for (int node : nodes) {
            cluster.kill(node, random.nextBoolean());
        }
        cluster.propose(3);
        for (int node : nodes) {
            cluster.start(node);
        }
    }
}
