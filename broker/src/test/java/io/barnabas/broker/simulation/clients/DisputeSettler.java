package io.barnabas.broker.simulation.clients;

import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;

import io.barnabas.broker.simulation.checkers.DestroyedRecords;
import io.barnabas.broker.simulation.machines.SimulatedCluster;
import io.barnabas.broker.simulation.machines.SimulatedNode;
import io.barnabas.metadata.image.PartitionImage;
import io.barnabas.protocol.TopicIdPartition;

/**
 * Runs {@code barnabas cluster elect} for a partition whose replicas are all back and contradict each other, so that the
 * controller must not choose (decision 19 of raft-metadata).
 */
public final class DisputeSettler {
    private static final long LOOK_MS = 5_000;

    private final SimulatedCluster cluster;
    private final Set<TopicIdPartition> disputed = new HashSet<>();

    public DisputeSettler(SimulatedCluster cluster) {
        this.cluster = cluster;
    }

    /** Looks at intervals from now on, and acts on what it sees twice. */
    public void start() {
        cluster.events().afterMs(LOOK_MS, () -> {
            settle();
            start();
        });
    }

    private void settle() {
        var before = Set.copyOf(disputed);
        disputed.clear();
        DestroyedRecords.partitions(cluster.newestImage()).forEach((id, partition) -> {
            if (partition.isr().isEmpty() && partition.elr().isEmpty() && haveContradictingLogs(id, partition)) {
                disputed.add(id);
                if (cluster.losses().excuse("elections by the operator", before.contains(id))) {
                    cluster.destroyed().allowUncleanElection(id);
                    SingleRequest.electUncleanly(cluster, id.topicPartition()).stepWithin(100);
                }
            }
        });
    }

    private boolean haveContradictingLogs(TopicIdPartition id, PartitionImage partition) {
        var logs = partition.replicas().stream()
                .map(nodeId -> cluster.machine(nodeId).node())
                .filter(SimulatedNode::isServing)
                .flatMap(node -> Stream.ofNullable(node.partition(id.topicPartition())))
                .map(replica -> replica.log())
                .toList();
        return logs.size() == partition.replicas().size()
                && logs.stream().anyMatch(one -> {
                    long last = one.view().logEndOffset() - 1;
                    return logs.stream()
                            .filter(other -> other.view().logEndOffset() > last)
                            .flatMapToInt(other -> other.epochAt(last).stream())
                            .anyMatch(epoch -> epoch != one.epochAt(last).orElse(epoch));
                });
    }
}
