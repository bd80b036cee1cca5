package io.barnabas.broker.simulation;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

import io.barnabas.broker.simulation.machines.Crash;
import io.barnabas.protocol.ErrorCode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static io.barnabas.broker.simulation.ScriptedCluster.ACKS_LEADER;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Node 1 leads and has acknowledged a record that cannot reach node 2, the preferred replica. Node 3 is the active
 * controller. All times are simulated.
 */
class SlowHandoverTest {
    private final ScriptedCluster script = new ScriptedCluster(1, 3, Map.of("replica.lag.time.max.ms", "120000"));

    @BeforeEach
    void acknowledgeAlone() {
        script.createTopic(1, 2, 3);
        script.reassign(2, 1, 3);
        script.moveController(3);
        script.write("committed");
        script.network().cut(1, 2);
        assertEquals(ErrorCode.NONE, answer(script.produce(1, "alone", ACKS_LEADER)));
    }

    @AfterEach
    void close() {
        script.close();
    }

    @Test
    void theElectionGoesAheadAfterTenSeconds() {
        var election = beginElection();
        var write = script.produce(1, "delayed", ACKS_LEADER);
        script.pass(9_000);
        assertFalse(election.isDone() || write.isDone());
        script.pass(1_500);
        assertEquals(ErrorCode.NONE, election.getNow(null));
        assertEquals(ErrorCode.NOT_LEADER_OR_FOLLOWER, answer(write));
    }

    @Test
    void aLeaderThatDiesIsNotWaitedFor() {
        var election = beginElection();
        script.node(1).crash(Crash.KILL);
        script.pass(5_000);
        assertEquals(ErrorCode.ELECTION_NOT_NEEDED, election.getNow(null));
        assertEquals(2, script.leader());
    }

    @Test
    void delayedWritesSucceedIfTheElectionIsNoLongerNeeded() {
        var election = beginElection();
        var write = script.produce(1, "delayed", ACKS_LEADER);
        script.pass(100);
        script.reassign(1, 2, 3);
        assertEquals(ErrorCode.ELECTION_NOT_NEEDED, answer(election));
        assertEquals(ErrorCode.NONE, answer(write));
        assertFalse(script.replica(1).isHandingOver());
    }

    @Test
    void theNextControllerMakesTheElection() {
        var election = beginElection();
        script.moveController(1);
        script.pass(1_000);
        script.network().heal();
        assertEquals(ErrorCode.NONE, answer(election));
        script.awaitEqualLogs();
        assertEquals(List.of("committed", "alone"), script.records(2));
    }

    @Test
    void aHandoverDoesNotNeedMinInsyncReplicas() {
        script.network().heal();
        script.moveController(1);
        script.node(3).crash(Crash.KILL);
        script.await("node 3 has left the ISR", () -> script.replica(1).insyncReplicas() == 2);
        assertEquals(ErrorCode.NONE, answer(script.produce(1, "uncommitted", ACKS_LEADER)));
        var election = script.electPreferred(1);
        script.pass(2_000);
        assertEquals(ErrorCode.NONE, election.getNow(null));
        assertEquals(List.of("committed", "alone", "uncommitted"), script.records(2));
    }

    @Test
    void aDelayedWriteEndsAtItsTimeout() {
        assertFalse(beginElection().isDone());
        script.network().isolate(1);
        assertEquals(ErrorCode.REQUEST_TIMED_OUT, answer(script.produce(1, "delayed", ACKS_LEADER)));
    }

    @Test
    void aControlledShutdownGoesAheadAfterFiveSeconds() {
        var node = script.node(1).node();
        node.process().run(node::leave);
        script.pass(4_500);
        assertTrue(script.isActive(1));
        script.pass(1_000);
        assertEquals(2, script.leader());
    }

    private CompletableFuture<ErrorCode> beginElection() {
        var election = script.electPreferred(3);
        script.await("node 1 hands over", () -> script.replica(1).isHandingOver());
        return election;
    }

    private ErrorCode answer(CompletableFuture<ErrorCode> call) {
        script.await("the call is answered", call::isDone);
        return call.join();
    }
}
