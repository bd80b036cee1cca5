package io.barnabas.broker.simulation;

import java.util.List;

import io.barnabas.broker.simulation.machines.Crash;
import io.barnabas.protocol.ErrorCode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static io.barnabas.broker.simulation.ScriptedCluster.ACKS_ALL;
import static org.junit.jupiter.api.Assertions.assertEquals;

/** Reassignments of a partition that has fewer replicas than min.insync.replicas. All times are simulated. */
class AddedReplicasTest {
    private final ScriptedCluster script = new ScriptedCluster(1, 3);

    @AfterEach
    void close() {
        script.close();
    }

    @Test
    void newReplicasDoNotCountWhileTheyAreOutOfSync() {
        script.createTopic(1);
        script.moveController(1);
        script.node(3).crash(Crash.KILL);
        script.beginReassignment(List.of(1, 2, 3));
        do {
            assertEquals(ErrorCode.NONE, produce());
        } while (script.replica(1).insyncReplicas() < 2);
        assertEquals(2, script.replica(1).minInsyncReplicas());

        script.node(2).stop(() -> {});
        script.await("node 2 has left the ISR", () -> script.replica(1).insyncReplicas() == 1);
        assertEquals(ErrorCode.NONE, produce());
        assertEquals(List.of(), script.partition().elr(), "node 2 lacks a committed record");
    }

    @Test
    void noWriteIsRefusedWhileTheLeaderLearnsLateThatTheMoveHasEnded() {
        script.createTopic(1, 2);
        script.moveController(2);
        // Until the former controller has stepped down, it takes requests that it cannot commit.
        script.pass(3_000);
        script.cluster().quorum().holdBack(3, 1_000);
        script.beginReassignment(List.of(1, 3));
        script.cluster().quorum().holdBack(1, 2_000);
        while (script.replica(1).leadership().replicas().contains(2)) {
            assertEquals(ErrorCode.NONE, produce());
            script.pass(50);
        }
        assertEquals(ErrorCode.NONE, produce());
    }

    @Test
    void nothingIsCommittedWithoutAnOldReplicaThatIsEligible() {
        script.createTopic(1, 2);
        script.moveController(3);
        script.node(2).crash(Crash.KILL);
        script.await("node 2 has left the ISR", () -> script.replica(1).insyncReplicas() == 1);
        script.beginReassignment(List.of(1, 2, 3));
        script.cluster().quorum().holdBack(1, 2_000);
        while (script.replica(1).leadership().isr().size() < 2) {
            assertEquals(ErrorCode.NOT_ENOUGH_REPLICAS, produce());
            script.pass(50);
        }
        assertEquals(List.of(2), script.partition().elr());
        assertEquals(ErrorCode.NOT_ENOUGH_REPLICAS, produce());
    }

    private ErrorCode produce() {
        var answer = script.produce(1, "record", ACKS_ALL);
        script.await("the producer has an answer", answer::isDone);
        return answer.join();
    }
}
