package io.barnabas.broker.simulation;

/** What the members of one group were told: who owns which partition, and which offsets are committed. */
record GroupHistory(String groupId, PartitionOwners owners, CommittedOffsets offsets) {
    static final String TOPIC = "__consumer_offsets";

    GroupHistory(SimulatedCluster cluster, String groupId) {
        this(groupId, new PartitionOwners(cluster, groupId), new CommittedOffsets(cluster, groupId));
    }
}
