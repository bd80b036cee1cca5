package io.barnabas.broker.simulation.checkers;

import io.barnabas.broker.simulation.machines.SimulatedCluster;
import io.barnabas.broker.simulation.machines.SimulatedProcess;
import io.barnabas.protocol.TopicPartition;

/**
 * What a broker's replica was when a client asked it. No client knows this; it tells a checker what the answer promises.
 *
 * @param leaderEpoch −1 if the broker had no replica
 * @param isNewest whether the committed metadata had no later leader epoch
 * @param isInSync by the committed metadata
 */
public record ReplicaView(long timeMs, int leaderEpoch, boolean leads, boolean isNewest, boolean isInSync) {
    public static ReplicaView of(SimulatedCluster cluster, SimulatedProcess server, TopicPartition partition) {
        long nowMs = cluster.events().nowMs();
        var node = cluster.machine(server.nodeId()).node();
        var replica = node.process().equals(server) ? node.partition(partition) : null;
        var topic = replica == null
                ? null
                : cluster.newestImage().topics().byId(replica.id().topicId());
        if (topic == null) {
            return new ReplicaView(nowMs, -1, false, false, false);
        }
        var committed = topic.partition(partition.partition());
        var leadership = replica.leadership();
        return new ReplicaView(
                nowMs,
                leadership.epoch(),
                leadership.local(),
                leadership.epoch() == committed.leaderEpoch(),
                committed.isr().contains(server.nodeId()));
    }

    public boolean isOfNewestLeader() {
        return leads && isNewest;
    }

    /** Whether the broker has been the rightful leader all the time up to a later view. */
    public boolean hasLedUntil(ReplicaView later) {
        return isOfNewestLeader() && later.isOfNewestLeader() && leaderEpoch == later.leaderEpoch;
    }
}
