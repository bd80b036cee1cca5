package io.barnabas.broker.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

import io.barnabas.broker.simulation.checkers.CommittedRecords;
import io.barnabas.broker.simulation.clients.Target;
import io.barnabas.broker.simulation.clients.TransactionalCommit;
import io.barnabas.broker.simulation.machines.Crash;
import io.barnabas.harness.SeedRange;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.AddPartitionsToTxnRequest;
import io.barnabas.protocol.message.AddPartitionsToTxnResponse;
import io.barnabas.protocol.message.EndTxnRequest;
import io.barnabas.protocol.message.EndTxnResponse;
import io.barnabas.protocol.message.FetchResponse;
import io.barnabas.protocol.message.InitProducerIdRequest;
import io.barnabas.protocol.message.InitProducerIdResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.barnabas.broker.simulation.ScriptedCluster.ACKS_ALL;
import static io.barnabas.broker.simulation.ScriptedCluster.ACKS_LEADER;
import static io.barnabas.broker.simulation.ScriptedCluster.TOPIC;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Repeats sequences of failures in which other replicated logs have lost records or stopped working. The comment of
 * each test describes the bug in the other system. After each event, {@link CommittedRecords} compares the replicas.
 */
@Tag("slow")
class ReplicationSimulation {
    private ScriptedCluster cluster;

    /** The system property {@code seed} changes the times of the events. */
    private void start(int minInsyncReplicas) {
        start(minInsyncReplicas, Map.of());
    }

    private void start(int minInsyncReplicas, Map<String, String> settings) {
        cluster = new ScriptedCluster(SeedRange.single(1), minInsyncReplicas, settings);
    }

    /**
     * Commits "a" on the nodes 1 and 2, and cuts the network between them. Nothing more can be committed, so both stay
     * eligible leaders.
     */
    private void startWithSeparatedReplicas() {
        start(2);
        cluster.createTopic(1, 2);
        cluster.moveController(3);
        cluster.write("a");
        cluster.separate(1, 2);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    /** A follower truncated its log to an outdated high watermark, and was then elected. */
    @Test
    void aRestartedFollowerLeadsWithAllRecords() {
        startWithSeparatedReplicas();
        assertEquals(0, cluster.replica(2).log().view().highWatermark());

        killAndStart(2);
        cluster.node(1).crash(Crash.KILL);
        cluster.awaitLeader(2);

        assertEquals(List.of("a"), cluster.records(2));
    }

    private void killAndStart(int nodeId) {
        cluster.node(nodeId).crash(Crash.KILL);
        cluster.await("the node is fenced", () -> !cluster.isActive(nodeId));
        cluster.bringBack(nodeId);
    }

    /** Two leaders in a row died with records that no other replica had, and the logs stayed different forever. */
    @Test
    void logsAgreeAfterQuickElections() {
        letBothReplicasLeadAlone();
        assertEquals(ErrorCode.NONE, write(1, "b"));

        cluster.network().heal();
        cluster.awaitEqualLogs();

        assertEquals(List.of("a", "only on 1", "b"), cluster.records(2));
    }

    /** The logs are equally long, but end with different records. Node 1 leads again, and never saw the epoch of node 2. */
    private void letBothReplicasLeadAlone() {
        startWithSeparatedReplicas();
        assertEquals(ErrorCode.NONE, write(1, "only on 1"));
        killAndStart(1);
        cluster.awaitLeader(2);
        assertEquals(ErrorCode.NONE, write(2, "only on 2"));
        killAndStart(2);
        cluster.awaitLeader(1);
    }

    /** A leader without records did not store its epoch, so it could not tell a follower where to truncate. */
    @Test
    void aLeaderWithoutRecordsDoesNotBlockFollowers() {
        letBothReplicasLeadAlone();

        cluster.network().heal();
        cluster.awaitEqualLogs();

        assertEquals(List.of("a", "only on 1"), cluster.records(2));
    }

    /** A former leader applied the new high watermark before it truncated its own records, so consumers read them. */
    @Test
    void aFormerLeaderDoesNotCommitItsOwnRecords() {
        start(2);
        cluster.createTopic(1, 2, 3);
        cluster.write("a");
        cluster.network().isolate(1);
        cluster.produce(1, "not replicated", ACKS_LEADER);
        cluster.awaitLeaderOtherThan(1);
        cluster.write("b");
        cluster.write("c");
        cluster.network().heal();
        cluster.awaitEqualLogs();
        assertEquals(List.of("a", "b", "c"), cluster.records(1));
    }

    /**
     * After a response without records, a follower forgot the epoch of its last record. It then did not notice that the
     * next leader had other records.
     */
    @Test
    void aFollowerNoticesADifferenceAfterAPause() {
        start(1);
        cluster.createTopic(1, 3, 2);
        cluster.moveController(3);
        cluster.write("a");
        // Node 3 gets "b" for the request that waits. Its next request arrives after "c", and commits "b".
        cluster.network().cut(3, 1);
        assertEquals(ErrorCode.NONE, write(1, "b"));
        cluster.await("node 3 has the record", () -> cluster.records(3).size() == 2);
        assertEquals(ErrorCode.NONE, write(1, "only on 1 and 2"));
        cluster.await("node 2 has the record", () -> cluster.records(2).size() == 3);
        cluster.network().heal();
        cluster.network().cut(1, 3);
        cluster.await(
                "node 2 gets a high watermark without records",
                () -> cluster.replica(2).log().view().highWatermark() == 2);

        // The logs are equally long by the time node 2 learns of the election.
        cluster.cluster().quorum().holdBack(2, 5_000);
        cluster.node(1).crash(Crash.KILL);
        cluster.awaitLeader(3);
        assertEquals(ErrorCode.NONE, write(3, "c"));
        assertEquals(1, cluster.replica(2).leadership().leaderId());
        cluster.network().heal();
        cluster.node(1).start();
        cluster.awaitEqualLogs();

        assertEquals(List.of("a", "b", "c"), cluster.records(2));
    }

    /** Consumers read a record that only the leader had. The next leader did not have it. */
    @Test
    void aRecordThatOnlyTheLeaderHasIsNotRead() {
        start(1);
        cluster.createTopic(1, 2);
        cluster.separate(1, 2);
        assertEquals(ErrorCode.NONE, write(1, "a"));
        assertEquals(0, read(1, 0));
        cluster.network().heal();
        cluster.await("the record is committed", cluster.cluster()::isCommitted);
        assertEquals(1, read(1, 0));
    }

    private ErrorCode write(int nodeId, String value) {
        var answer = cluster.produce(nodeId, value, ACKS_LEADER);
        cluster.await("the leader answers", answer::isDone);
        return answer.join();
    }

    /** The metadata had an old leader epoch after a reassignment, and the leader refused all new consumers. */
    @Test
    void consumersFindTheLeaderAfterAReassignment() {
        start(1);
        cluster.createTopic(1, 2);
        cluster.write("a");
        // The last one keeps the leader, and still begins a new epoch.
        for (var replicas : new Integer[][] {{2, 3}, {3, 1}, {1, 2}, {1, 3}}) {
            cluster.reassign(replicas);
            cluster.pass(1_000);
            for (int node = 1; node <= 3; node++) {
                assertEquals(1, cluster.fetchAfterMetadataFrom(node, 0));
            }
        }
    }

    /** A leader that was cut off removed its followers from the in-sync replicas, and acknowledged records alone. */
    @Test
    void aLeaderThatIsCutOffAcknowledgesNothing() {
        start(1);
        cluster.createTopic(1, 2, 3);
        cluster.network().isolate(1);
        var answer = cluster.produce(1, "a", ACKS_ALL);
        cluster.pass(20_000);
        assertFalse(answer.isDone() && answer.join() == ErrorCode.NONE);
        cluster.write("b");
        cluster.network().heal();
        cluster.awaitEqualLogs();
        assertEquals(List.of("b"), cluster.records(1));
    }

    /** A process that had been paused continued as the leader, and acknowledged records that were lost. */
    @Test
    void aPausedLeaderAcknowledgesNothing() {
        start(2);
        cluster.createTopic(1, 2, 3);
        cluster.node(1).node().process().pause();
        var answer = cluster.produce(1, "a", ACKS_ALL);
        cluster.awaitLeaderOtherThan(1);
        cluster.write("b");
        cluster.cluster().quorum().holdBack(1, 1_000);
        cluster.node(1).node().process().resume();
        cluster.await("node 1 writes as the leader", () -> cluster.records(1).equals(List.of("a")));
        cluster.await("node 1 answers", answer::isDone);
        assertNotEquals(ErrorCode.NONE, answer.join());
        cluster.awaitEqualLogs();
        assertEquals(List.of("b"), cluster.records(1));
    }

    /**
     * A leader lost its last records in a power loss, and was back before anybody noticed. Its coordinators then wrote
     * other records in their place, in the same leader epoch, and no other replica could notice the difference.
     */
    @Test
    void aRestartedLeaderDoesNotContinueInTheSameEpoch() {
        start(1);
        cluster.createTopic(1, 2, 3);
        cluster.write("a");
        int epoch = cluster.replica(1).leadership().epoch();

        cluster.moveController(1);
        cluster.node(1).crash(Crash.POWER_LOSS);
        startUnnoticed(1);

        cluster.await("node 1 is back", () -> {
            var replica = cluster.replica(1);
            assertFalse(replica != null
                    && replica.leadership().local()
                    && replica.leadership().epoch() == epoch);
            return cluster.isServing(1);
        });
    }

    /**
     * Starts a node that has lost power as the active controller, and waits for its registration. The next controller
     * has had no heartbeat of the old process, so it does not wait for the end of that session.
     */
    private void startUnnoticed(int nodeId) {
        long oldEpoch = cluster.broker(nodeId).epoch();
        cluster.node(nodeId).start();
        cluster.moveController(3);
        cluster.await("the new process is registered", () -> {
            boolean isRegistered = cluster.broker(nodeId).epoch() > oldEpoch;
            assertTrue(isRegistered || cluster.isActive(nodeId), "the old process was fenced");
            return isRegistered;
        });
    }

    /** A follower lost its records and was back before anybody noticed. It still counted as in sync and was elected. */
    @Test
    void aFollowerThatLostItsRecordsIsNotElected() {
        start(2);
        cluster.createTopic(1, 2, 3);
        cluster.moveController(2);
        cluster.write("a");
        var flushed = cluster.node(2).copyOfDisk();
        cluster.write("b");

        cluster.losePower(2, flushed);
        cluster.separate(1, 2);
        startUnnoticed(2);
        cluster.await("node 2 is back", () -> cluster.isServing(2));
        cluster.node(1).crash(Crash.KILL);
        cluster.awaitLeaderOtherThan(1);

        assertEquals(3, cluster.leader());
        cluster.network().heal();
        cluster.node(1).start();
        cluster.awaitEqualLogs();
        assertEquals(List.of("a", "b"), cluster.records(2));
    }

    /** The leader dies while the follower is still starting. */
    @Test
    void aFollowerThatReturnsDuringAnElectionGetsItsRecordsBack() {
        for (var crash : List.of(Crash.POWER_LOSS, Crash.NEW_DISK)) {
            start(2);
            cluster.createTopic(1, 2, 3);
            cluster.write("a");
            cluster.node(2).crash(crash);
            cluster.node(2).start();
            cluster.pass(20);
            cluster.node(1).crash(Crash.KILL);
            cluster.await("node 3 leads", () -> cluster.isServing(2) && cluster.leader() == 3);
            cluster.node(1).start();
            cluster.awaitEqualLogs();
            assertEquals(List.of("a"), cluster.records(2));
            cluster.close();
        }
    }

    /**
     * The last in-sync replica lost power and returned as the leader. The other replicas then deleted the records that
     * it had lost.
     */
    @Test
    void theLastInSyncReplicaMayLosePower() {
        start(2);
        cluster.createTopic(1, 2);
        cluster.write("a");
        cluster.node(2).node().process().pause();
        cluster.await("only node 1 is in sync", () -> cluster.partition().isr().equals(List.of(1)));
        cluster.node(1).crash(Crash.POWER_LOSS);
        cluster.bringBack(1);
        assertEquals(-1, cluster.leader());
        cluster.node(2).node().process().resume();
        cluster.awaitEqualLogs();
        assertEquals(List.of("a"), cluster.records(1));
    }

    /**
     * All replicas of a partition crashed, and the disk of the last leader was lost. It was elected again, empty, and
     * the other replica deleted its records, too.
     */
    @Test
    void theLastLeaderIsNotElectedWithAnEmptyDisk() {
        start(2);
        cluster.createTopic(1, 2);
        cluster.write("a");
        // Node 2 keeps the record, but nobody can rely on that.
        cluster.losePower(2, cluster.node(2).copyOfDisk());
        cluster.await("only node 1 is in sync", () -> cluster.partition().isr().equals(List.of(1)));

        cluster.node(1).crash(Crash.NEW_DISK);
        cluster.bringBack(1);
        cluster.node(2).start();
        cluster.awaitEqualLogs();

        assertEquals(List.of("a"), cluster.records(1));
    }

    /** Every restart counted as a crash, so after a rolling restart nobody was allowed to lead. */
    @Test
    void aReplicaMayLeadAloneAfterACleanRestart() {
        startWithSeparatedReplicas();

        cluster.stop(2);
        // After a reboot, only the clean shutdown vouches for the log.
        cluster.node(2).crash(Crash.POWER_LOSS);
        cluster.bringBack(2);
        cluster.stop(1);
        cluster.awaitLeader(2);

        assertEquals(List.of("a"), cluster.records(2));
    }

    /** Producers can write at each step of a rolling restart. */
    @Test
    void aRollingRestartKeepsALeader() {
        start(2);
        cluster.createTopic(1, 2, 3);
        for (int node = 1; node <= 3; node++) {
            cluster.write("before " + node);
            var stopping = cluster.node(node).node();
            cluster.node(node).restart();
            cluster.await("the node has stopped", () -> !stopping.process().isAlive());
            assertTrue(cluster.leader() > 0);
            cluster.write("during " + node);
            int restarted = node;
            cluster.await("the node is back", () -> cluster.isServing(restarted));
            cluster.awaitAllInSync();
        }
        cluster.awaitEqualLogs();
        assertEquals(6, cluster.records(1).size());
    }

    /** A broker was down while a topic was deleted and created again, and brought the old records back. */
    @Test
    void aDeletedTopicDoesNotReturn() {
        createTheTopicAgainWhileNode1IsDown();
        // The new log gets the offsets and epochs of the old one, so truncation cannot remove the old record.
        cluster.write("new");
        cluster.node(1).start();
        cluster.write("newer");
        cluster.awaitEqualLogs();
        assertEquals(List.of("new", "newer"), cluster.records(1));
    }

    @Test
    void aDeletedTopicDoesNotReturnWhileTheNewOneIsEmpty() {
        createTheTopicAgainWhileNode1IsDown();
        cluster.node(1).start();
        cluster.write("new");
        cluster.awaitEqualLogs();
        assertEquals(List.of("new"), cluster.records(1));
    }

    private void createTheTopicAgainWhileNode1IsDown() {
        start(1);
        cluster.createTopic(1, 2, 3);
        cluster.write("old");
        cluster.node(1).crash(Crash.KILL);
        cluster.awaitLeaderOtherThan(1);
        cluster.deleteTopic(3);
        cluster.createTopic(1, 2, 3);
    }

    /** A follower came back after its leader had deleted the records that it needed next, and never got in sync. */
    @Test
    void aFollowerMayMissRecordsThatWereDeleted() {
        start(2);
        cluster.createTopic(1, 2, 3);
        cluster.write("a");
        cluster.node(3).crash(Crash.KILL);
        cluster.write("b");
        cluster.write("c");
        cluster.deleteRecords();
        cluster.node(3).start();
        cluster.awaitAllInSync();
        cluster.write("d");
        cluster.awaitEqualLogs();
        assertEquals(List.of("d"), cluster.records(3));
    }

    /** The log of such a follower began above its high watermark. When it became leader, consumers got errors. */
    @Test
    void aFollowerThatMissedDeletedRecordsCanLead() {
        start(1);
        cluster.createTopic(1, 2);
        cluster.write("a");
        cluster.node(2).crash(Crash.KILL);
        cluster.write("b");
        cluster.deleteRecords();
        cluster.node(2).start();
        cluster.await(
                "node 2 empties its log",
                () -> cluster.replica(2) != null
                        && cluster.replica(2).log().view().logStartOffset() == 2);
        assertEquals(2, cluster.replica(2).log().view().highWatermark());
        cluster.awaitAllInSync();
        cluster.node(1).crash(Crash.KILL);
        cluster.awaitLeaderOtherThan(1);
        cluster.await("node 2 leads", () -> cluster.replica(2).leadership().local());
        assertEquals(2, cluster.replica(2).log().view().logStartOffset());
        assertEquals(0, read(2, 2));
    }

    /**
     * A follower kept records that were never committed, because the leader had deleted its own records at these
     * offsets. After a crash, the log of the follower began before them again, and consumers could read them.
     */
    @Test
    void recordsThatWereNeverCommittedDoNotReturn() {
        start(1);
        cluster.createTopic(1, 2);
        cluster.write("a");
        cluster.network().isolate(1);
        cluster.produce(1, "not replicated", ACKS_LEADER);
        cluster.awaitLeaderOtherThan(1);
        cluster.write("b");
        cluster.deleteRecords();
        cluster.network().heal();
        cluster.awaitAllInSync();
        cluster.node(2).crash(Crash.KILL);
        cluster.await("node 1 leads", () -> cluster.leader() == 1);
        cluster.node(1).crash(Crash.KILL);
        cluster.bringBack(1);
        assertFalse(cluster.records(1).contains("not replicated"));
    }

    /** The start of a log was saved only once a minute, so deleted records came back after a crash. */
    @Test
    void deletedRecordsDoNotReturn() {
        start(1);
        cluster.createTopic(1, 2);
        cluster.write("a");
        cluster.deleteRecords();
        cluster.pass(2_000);
        cluster.node(1).crash(Crash.KILL);
        cluster.node(2).crash(Crash.KILL);
        cluster.node(1).start();
        cluster.node(2).start();
        cluster.await("both are back", () -> cluster.isServing(1) && cluster.isServing(2));
        assertEquals(List.of(), cluster.records(1));
        assertEquals(List.of(), cluster.records(2));
    }

    private int read(int nodeId, long offset) {
        var answer = cluster.fetch(nodeId, offset, 0);
        cluster.await("a consumer reads", answer::isDone);
        return answer.join();
    }

    /** A new leader refused the offset of a consumer, because it did not know yet that the records were committed. */
    @Test
    void aNewLeaderAcceptsTheOffsetsOfConsumers() {
        start(1);
        cluster.createTopic(1, 2, 3);
        cluster.moveController(2);
        cluster.write("a");
        cluster.node(1).crash(Crash.KILL);
        // A fetch of node 3 would raise the high watermark.
        cluster.cluster().quorum().holdBack(3, 60_000);
        cluster.await("node 2 leads", () -> cluster.replica(2).leadership().local());
        assertEquals(0, read(2, 1));
        assertEquals(0, cluster.replica(2).log().view().highWatermark());
    }

    /** The last leader was elected again while it was down. */
    @Test
    void aFencedBrokerIsNotElected() {
        start(1);
        cluster.createTopic(1, 2);
        cluster.write("a");
        cluster.moveController(3);
        cluster.separate(1, 2);
        cluster.produce(1, "b", ACKS_LEADER);
        cluster.await("only node 1 is in sync", () -> cluster.partition().isr().equals(List.of(1)));
        cluster.node(1).crash(Crash.KILL);
        cluster.await("nobody leads", () -> cluster.leader() == -1);
        cluster.network().heal();
        // A new controller looks for leaders for all partitions without one.
        cluster.moveController(2);
        cluster.pass(20_000);
        assertEquals(-1, cluster.leader());
        cluster.node(1).start();
        cluster.awaitEqualLogs();
        assertEquals(List.of("a", "b"), cluster.records(2));
    }

    /**
     * The leader and the controller disagreed about a fenced follower, and kept adding it to the ISR and removing it.
     */
    @Test
    void aFencedFollowerStaysOut() {
        start(2);
        cluster.createTopic(2, 1, 3);
        cluster.moveController(1);
        cluster.separate(1, 3);
        cluster.await("node 3 is fenced", () -> !cluster.isActive(3));
        cluster.write("a");
        cluster.pass(1_000);
        int epoch = cluster.partition().partitionEpoch();
        cluster.pass(10_000);
        assertEquals(epoch, cluster.partition().partitionEpoch());
        assertEquals(List.of(2, 1), cluster.partition().isr());
    }

    /** A follower that had shut down delayed the high watermark until it counted as lagging. */
    @Test
    void aFollowerThatShutsDownDoesNotDelayTheHighWatermark() {
        start(2);
        cluster.createTopic(1, 2, 3);
        cluster.write("a");
        cluster.stop(3);
        var answer = cluster.produce(1, "b", ACKS_ALL);
        cluster.pass(1_000);
        assertTrue(answer.isDone());
        assertEquals(ErrorCode.NONE, answer.join());
    }

    /**
     * A broker died while the active controller changed. The new controller never fenced it, and its partitions had no
     * working leader.
     */
    @Test
    void aBrokerThatDiesDuringAFailoverIsFenced() {
        start(1);
        cluster.createTopic(3, 1, 2);
        cluster.moveController(1);
        cluster.node(3).crash(Crash.KILL);
        cluster.moveController(2);
        cluster.awaitLeaderOtherThan(3);
    }

    /** A new controller did not know the fenced brokers, and refused to place replicas on them. */
    @Test
    void aNewControllerPlacesReplicasOnFencedBrokers() {
        start(1);
        cluster.moveController(1);
        cluster.node(3).crash(Crash.KILL);
        cluster.await("node 3 is fenced", () -> !cluster.isActive(3));
        cluster.moveController(2);

        assertEquals(ErrorCode.NONE, cluster.createOnAllNodes(2, ScriptedCluster.TOPIC));

        cluster.write("a");
        cluster.node(3).start();
        cluster.awaitEqualLogs();
        assertEquals(List.of("a"), cluster.records(3));
    }

    /** Heartbeats to a controller that had lost power took so long that all brokers were fenced. */
    @Test
    void brokersSurviveTheirController() {
        start(2);
        cluster.createTopic(2, 3);
        cluster.moveController(1);
        cluster.pass(1_000);

        // A heartbeat of node 3 is under way, and nothing tells it that no response will come.
        cluster.separate(1, 3);
        cluster.pass(600);
        cluster.network().isolate(1);
        assertNobodyIsFencedFor(10_000, 2, 3);

        cluster.network().heal();
        cluster.moveController(1);
        cluster.pass(1_000);
        cluster.node(1).crash(Crash.POWER_LOSS);
        assertNobodyIsFencedFor(15_000, 2, 3);
    }

    /** A controller that had been paused received the heartbeats too late, and fenced brokers that were running. */
    @Test
    void aPausedControllerFencesNoLiveBrokers() {
        start(2);
        cluster.createTopic(2, 3);
        cluster.moveController(1);
        cluster.pass(1_000);
        cluster.node(1).node().process().pause();
        assertNobodyIsFencedFor(10_000, 2, 3);
        cluster.node(1).node().process().resume();
        assertNobodyIsFencedFor(5_000, 2, 3);
        cluster.moveController(1);
        assertNobodyIsFencedFor(5_000, 2, 3);
    }

    /** Looks after each event, because a fenced broker that runs is back within milliseconds. */
    private void assertNobodyIsFencedFor(long ms, int... nodes) {
        var events = cluster.network().events();
        long endNs = events.nanoTime() + TimeUnit.MILLISECONDS.toNanos(ms);
        cluster.await("the time is over", () -> {
            for (int node : nodes) {
                assertTrue(cluster.isActive(node), "node " + node + " is fenced");
            }
            return events.nanoTime() >= endNs;
        });
    }

    /** A coordinator that had lost its partition acknowledged a commit when the next leader committed other records. */
    @Test
    void aCoordinatorThatIsCutOffAcknowledgesNoCommit() {
        start(1, Map.of("offsets.commit.timeout.ms", "60000"));
        cluster.createTopic(1, 2, 3);
        int coordinator = cluster.coordinatorOf("group");
        cluster.commit("group", 1);
        cluster.network().isolate(coordinator);
        var answer = cluster.sendCommit(coordinator, "group", 2);
        cluster.await("another node coordinates", () -> cluster.coordinatorLeader("group") != coordinator);
        cluster.commit("group", 3);
        assertFalse(answer.isDone());
        cluster.network().heal();
        cluster.await("the former coordinator answers", answer::isDone);
        assertTrue(answer.isCompletedExceptionally() || answer.join() != ErrorCode.NONE);
        assertEquals(3, cluster.committed("group"));
    }

    /**
     * With too few replicas in sync, a follower joined the ISR before it had the whole log, was removed, and joined
     * again.
     */
    @Test
    void aFollowerThatReturnsStaysInSync() {
        // With one batch in each response, catching up takes longer than a change of the ISR.
        start(2, Map.of("replica.fetch.max.bytes", "1"));
        cluster.createTopic(1, 2);
        cluster.moveController(3);
        cluster.write("a");
        cluster.separate(1, 2);
        int backlog = 200;
        for (int i = 0; i < backlog; i++) {
            assertEquals(ErrorCode.NONE, write(1, "waits " + i));
        }
        cluster.await("only node 1 is in sync", () -> cluster.partition().isr().equals(List.of(1)));
        assertEquals(1, cluster.replica(1).log().view().highWatermark());
        int epoch = cluster.partition().partitionEpoch();

        cluster.network().heal();
        cluster.await("the records are committed", cluster.cluster()::isCommitted);
        cluster.pass(10_000);

        assertEquals(epoch + 1, cluster.partition().partitionEpoch(), "the ISR changes once");
        assertEquals(1 + backlog, cluster.records(2).size());
    }

    /** The disk of a leader was slow. So it took healthy followers for slow ones, removed them, and then died. */
    @Test
    void aSlowDiskOfTheLeaderKeepsNobodyOut() {
        // The slow disk takes up to a second, which must be more than a follower may lag.
        start(2, Map.of("replica.lag.time.max.ms", "400", "replica.fetch.wait.max.ms", "100"));
        cluster.createTopic(1, 2, 3);
        cluster.node(1).node().process().slowDown(true);
        for (int i = 0; i < 50; i++) {
            cluster.produce(1, "record " + i, ACKS_ALL);
            cluster.pass(300);
            assertEquals(List.of(1, 2, 3), cluster.partition().isr());
        }
    }

    /** After a change of the leader, a producer sent a batch again that was written already. */
    @Test
    void theNextLeaderKnowsWhatAnIdempotentProducerHasSent() {
        start(2);
        cluster.createTopic(1, 2, 3);
        assertEquals(ErrorCode.NONE, cluster.produceOnce(1, "a", 0).join());
        cluster.node(1).crash(Crash.KILL);
        cluster.awaitLeaderOtherThan(1);
        int next = cluster.leader();
        cluster.await("it leads", () -> cluster.replica(next).leadership().local());
        assertEquals(ErrorCode.NONE, cluster.produceOnce(next, "a", 0).join());
        assertEquals(ErrorCode.NONE, cluster.produceOnce(next, "b", 1).join());
        cluster.node(1).start();
        cluster.awaitEqualLogs();
        assertEquals(List.of("a", "b"), cluster.records(1));
    }

    /** A controller that did not learn what became of a change made it again, and the second time it did harm. */
    @Test
    void changesWithAnUnknownOutcomeCanBeRepeated() {
        start(2);
        cluster.createTopic(1, 2, 3);
        cluster.cluster().quorum().failures(0.5);
        for (int node = 1; node <= 3; node++) {
            cluster.write("before " + node);
            cluster.node(node).crash(Crash.KILL);
            cluster.awaitLeaderOtherThan(node);
            cluster.node(node).start();
            cluster.awaitAllInSync();
        }
        cluster.cluster().quorum().failures(0);
        cluster.write("at last");
        cluster.awaitEqualLogs();
        assertEquals(4, cluster.records(1).size());
    }

    /** A client repeated its request before the first attempt was committed, and the metadata had the topic twice. */
    @Test
    void aTopicWithAnUnknownOutcomeIsCreatedOnce() {
        start(2);
        cluster.moveController(3);
        cluster.cluster().quorum().failures(0.5);

        int committedUnknowingly = 0;
        for (int i = 0; committedUnknowingly < 20; i++) {
            var name = "topic" + i;
            var outcome = new AtomicReference<ErrorCode>();
            cluster.await("the outcome is known", () -> {
                outcome.set(cluster.createOnAllNodes(1, name));
                return outcome.get() == ErrorCode.NONE || outcome.get() == ErrorCode.TOPIC_ALREADY_EXISTS;
            });
            assertTrue(cluster.cluster().has(name));
            committedUnknowingly += outcome.get() == ErrorCode.TOPIC_ALREADY_EXISTS ? 1 : 0;
        }
    }

    /** A leader with a full disk kept its partitions, and producers tried again without end. */
    @Test
    void aLeaderWithAFullDiskHandsOver() {
        start(2);
        cluster.createTopic(1, 2, 3);
        cluster.write("a");
        cluster.node(1).node().fillDisk(true);
        cluster.awaitLeaderOtherThan(1);
        cluster.write("b");
        assertEquals(List.of(2, 3), cluster.partition().isr());
        int epoch = cluster.partition().partitionEpoch();
        cluster.pass(20_000);
        assertEquals(epoch, cluster.partition().partitionEpoch(), "nobody changes its mind");
        cluster.node(1).node().fillDisk(false);
        cluster.awaitEqualLogs();
        assertEquals(List.of("a", "b"), cluster.records(1));
    }

    /** If all disks are full, nothing is gained by another leader, and consumers go on at the present one. */
    @Test
    void aLeaderStaysIfAllDisksAreFull() {
        start(2);
        cluster.createTopic(1, 2, 3);
        cluster.write("a");
        for (int node = 3; node > 0; node--) {
            cluster.node(node).node().fillDisk(true);
        }
        cluster.pass(5_000);
        int epoch = cluster.partition().partitionEpoch();
        cluster.pass(20_000);
        assertEquals(epoch, cluster.partition().partitionEpoch(), "nobody changes its mind");
        assertEquals(1, read(cluster.leader(), 0));
        for (int node = 3; node > 0; node--) {
            cluster.node(node).node().fillDisk(false);
        }
        cluster.write("b");
        cluster.awaitEqualLogs();
    }

    /**
     * A consumer that reads from a follower got an empty response at once, and repeated its request in a tight loop.
     */
    @Test
    void aConsumerWaitsAtAFollower() {
        start(1);
        cluster.createTopic(1, 2, 3);
        cluster.write("a");
        cluster.await("node 2 knows that the record is committed", cluster.cluster()::isCommitted);
        var answer = cluster.fetch(2, 1, 5_000);
        cluster.pass(900);
        assertFalse(answer.isDone());
        cluster.write("b");
        cluster.pass(600);
        assertEquals(1, answer.join());
    }

    /**
     * The brokers ask the coordinator to add partitions to transactions, for all their producers on one connection. Each
     * request of a producer whose last transaction could not end delayed all others by 100 ms.
     */
    @Test
    void aTransactionThatCannotEndDelaysNoOthers() {
        start(1);
        int coordinator = cluster.transactionCoordinatorOf("a");
        int other = coordinator % 3 + 1;
        cluster.createTopic(other);
        var stuck = initProducer(coordinator, "a");
        var free = initProducer(coordinator, "c");
        cluster.call(coordinator, addition("a", stuck.producerId(), 0), 5);
        commitWithoutTheOnlyReplica(coordinator, "a", stuck.producerId());

        var errors = new ArrayList<ErrorCode>();
        var connection = cluster.cluster().connect(coordinator);
        for (int i = 0; i < 20; i++) {
            connection.send(addition("a", stuck.producerId(), 1), 5, (response, failure) -> {});
        }
        connection.<AddPartitionsToTxnResponse>send(
                addition("c", free.producerId(), 0), 5, (response, failure) -> errors.add(errorOf(response)));
        cluster.pass(90);
        assertEquals(List.of(ErrorCode.NONE), errors);
    }

    /** After a failover, only half of a transaction was committed. */
    @Test
    void aNewCoordinatorCompletesAHalfCommittedTransaction() {
        start(1);
        int coordinator = cluster.transactionCoordinatorOf("a");
        int other = coordinator % 3 + 1;
        cluster.createTopic(other);
        int groupCoordinator = cluster.coordinatorOf("a");
        cluster.commit("a", 0);
        long producerId = initProducer(coordinator, "a").producerId();
        var target = new Target(TOPIC, cluster.topicId(), 0, null);
        long nowMs = cluster.network().events().nowMs();
        cluster.call(other, target.produce(nowMs, "a", producerId, (short) 0, 0, List.of("a")), Target.PRODUCE_VERSION);
        cluster.call(groupCoordinator, TransactionalCommit.request("a", producerId, (short) 0, TOPIC, 7), 5);
        commitWithoutTheOnlyReplica(coordinator, "a", producerId);
        cluster.await("the offset is committed", () -> cluster.committed("a") == 7);

        cluster.node(coordinator).crash(Crash.KILL);
        cluster.bringBack(other);
        cluster.await(
                "the record has its marker",
                () -> cluster.replica(other).log().view().lastStableOffset() == 2);
        FetchResponse response = cluster.call(other, target.fetch(-1, 0, 1_000, true), Target.FETCH_VERSION);
        assertEquals(List.of(), response.responses().get(0).partitions().get(0).abortedTransactions());
    }

    /** Kills the node with the partition, and then commits the producer's first transaction, whose marker must wait. */
    private void commitWithoutTheOnlyReplica(int coordinator, String transactionalId, long producerId) {
        int leader = cluster.leader();
        cluster.node(leader).crash(Crash.KILL);
        cluster.await("the partition has no leader", () -> cluster.leader() == -1 && !cluster.isActive(leader));
        cluster.pass(1_000);
        var end = new EndTxnRequest()
                .transactionalId(transactionalId)
                .producerId(producerId)
                .producerEpoch((short) 0)
                .committed(true);
        EndTxnResponse ended = cluster.call(coordinator, end, 5);
        assertEquals(1, ended.producerEpoch());
    }

    private InitProducerIdResponse initProducer(int coordinator, String transactionalId) {
        var request = new InitProducerIdRequest()
                .transactionalId(transactionalId)
                .transactionTimeoutMs(60_000)
                .producerId(-1)
                .producerEpoch((short) -1);
        var response = new AtomicReference<InitProducerIdResponse>();
        cluster.await("the producer has an id", () -> {
            response.set(cluster.call(coordinator, request, 5));
            return response.get().errorCode() == ErrorCode.NONE.code();
        });
        return response.get();
    }

    private static AddPartitionsToTxnRequest addition(String transactionalId, long producerId, int epoch) {
        var request = new AddPartitionsToTxnRequest();
        request.transactions()
                .add(new AddPartitionsToTxnRequest.AddPartitionsToTxnTransaction()
                        .transactionalId(transactionalId)
                        .producerId(producerId)
                        .producerEpoch((short) epoch)
                        .topics(List.of(new AddPartitionsToTxnRequest.AddPartitionsToTxnTopic()
                                .name("topic")
                                .partitions(List.of(0)))));
        return request;
    }

    private static ErrorCode errorOf(AddPartitionsToTxnResponse response) {
        return ErrorCode.of(response.resultsByTransaction()
                .get(0)
                .topicResults()
                .get(0)
                .resultsByPartition()
                .get(0)
                .partitionErrorCode());
    }
}
