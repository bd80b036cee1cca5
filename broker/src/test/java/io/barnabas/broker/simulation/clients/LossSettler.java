package io.barnabas.broker.simulation.clients;

import java.util.List;

import io.barnabas.broker.partition.Partition;
import io.barnabas.broker.simulation.machines.SimulatedCluster;
import io.barnabas.protocol.message.LogDamageRequest;

/**
 * Runs {@code barnabas damage give-up} for a hole in the winner of an election, which no follower can copy. It does so only
 * for offsets that the checkers have counted as lost before. Any other hole keeps the cluster from healing.
 */
public record LossSettler(SimulatedCluster cluster) {
    private static final long LOOK_MS = 5_000;

    /** Checks for holes every few seconds. Each request goes to a random node, so a hole may take several checks. */
    public void start() {
        cluster.events().afterMs(LOOK_MS, () -> {
            cluster.machines().stream()
                    .filter(machine -> machine.node().isServing())
                    .flatMap(machine -> machine.node().partitions().stream())
                    .filter(Partition::hasLostRecords)
                    .forEach(this::giveUp);
            start();
        });
    }

    private void giveUp(Partition replica) {
        var id = replica.id();
        for (var hole : replica.log().view().damage().ranges()) {
            if (cluster.losses().include(id, hole.fromOffset())) {
                var range = new LogDamageRequest.GivenUpRange()
                        .topicName(id.topic())
                        .topicId(id.topicId())
                        .partitionIndex(id.partition())
                        .fromOffset(hole.fromOffset())
                        .endOffset(hole.endOffset());
                new SingleRequest(cluster, "give up " + hole, new LogDamageRequest().givenUp(List.of(range)), 0)
                        .stepWithin(100);
            }
        }
    }
}
