package io.barnabas.broker.simulation;

import io.barnabas.protocol.ErrorCode;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** After OUT_OF_ORDER_SEQUENCE_NUMBER, a producer resets its sequence numbers, which can duplicate a batch. */
class DeposedLeaderTest {
    @Test
    void aLeaderThatIsCutOffDoesNotJudgeSequenceNumbers() {
        try (var script = new ScriptedCluster(1, 2)) {
            script.createTopic(1, 2, 3);
            script.moveController(3);
            assertEquals(ErrorCode.NONE, script.produceOnce(1, "first", 0).join());
            assertEquals(
                    ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
                    script.produceOnce(1, "third", 2).join());

            script.separate(1, 2);
            script.separate(1, 3);
            script.awaitLeaderOtherThan(1);
            script.awaitLeader(script.leader());
            assertEquals(
                    ErrorCode.NONE,
                    script.produceOnce(script.leader(), "second", 1).join());
            script.pass(10_000);

            assertEquals(
                    ErrorCode.NOT_LEADER_OR_FOLLOWER,
                    script.produceOnce(1, "third", 2).join());
        }
    }
}
