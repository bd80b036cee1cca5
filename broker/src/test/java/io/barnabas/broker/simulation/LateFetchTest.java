package io.barnabas.broker.simulation;

import java.util.List;
import java.util.Map;

import io.barnabas.protocol.message.FetchRequest;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

/** A fetch may still wait for the leader's disk when its follower has reconnected and fetched newer offsets. */
class LateFetchTest {
    private static final int FOLLOWER = 3;

    @Test
    void aFetchOfAClosedConnectionDoesNotSetItsFollowerBack() {
        try (var script = new ScriptedCluster(1, 2, Map.of("log.roll.ms", "500"))) {
            script.createTopic(1, 2, FOLLOWER);
            script.write("in a closed segment");
            script.pass(1_000);
            script.write("in the active segment");

            var leader = script.node(1).node().process();
            leader.hangDisk(true);
            var late = script.send(1, fetchFromStart(script), 15);
            script.pass(100);
            assertFalse(late.isDone());
            leader.closeConnections();
            script.pass(1_000);
            leader.freeDisk();

            long endMs = script.network().events().nowMs() + 1_000;
            script.await("the late fetch has ended", () -> {
                assertEquals(
                        2,
                        script.replica(1).copiedBy(FOLLOWER, script.partition().leaderEpoch()));
                return script.network().events().nowMs() >= endMs;
            });
        }
    }

    private static FetchRequest fetchFromStart(ScriptedCluster script) {
        var partition = new FetchRequest.FetchPartition()
                .currentLeaderEpoch(script.partition().leaderEpoch())
                .partitionMaxBytes(1_000);
        var request = new FetchRequest()
                .maxBytes(1_000)
                .sessionEpoch(-1)
                .topics(List.of(
                        new FetchRequest.FetchTopic().topicId(script.topicId()).partitions(List.of(partition))));
        request.replicaState()
                .replicaId(FOLLOWER)
                .replicaEpoch(script.broker(FOLLOWER).epoch());
        return request;
    }
}
