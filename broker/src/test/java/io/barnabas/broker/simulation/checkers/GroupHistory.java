package io.barnabas.broker.simulation.checkers;

import io.barnabas.broker.simulation.machines.SimulatedCluster;

/** What the members of one group were told: who owns which partition, and which offsets are committed. */
public record GroupHistory(String groupId, PartitionOwners owners, CommittedOffsets offsets) {
    public static final String TOPIC = "__consumer_offsets";

    public GroupHistory(SimulatedCluster cluster, String groupId) {
        this(groupId, new PartitionOwners(cluster, groupId), new CommittedOffsets(cluster, groupId));
    }
}
