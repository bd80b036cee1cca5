package io.barnabas.broker.handler.data;

import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.controlplane.Cluster;
import io.barnabas.broker.partition.Partition;

/**
 * Sends consumers to a replica in their own rack (KIP-392). A leader does so if {@code replica.selector.class} names
 * Apache Kafka's RackAwareReplicaSelector. Any thread.
 */
public final class NearestReplicas {
    /** The consumer should read from the leader. */
    static final int LEADER = -1;

    /** Lets all consumers read from the leader. */
    public static final NearestReplicas NONE = new NearestReplicas(null);

    /** Null if all consumers should read from the leader. */
    private final Cluster cluster;

    private NearestReplicas(Cluster cluster) {
        this.cluster = cluster;
    }

    public static NearestReplicas of(BrokerConfig config, Cluster cluster) {
        return config.selectsReplicasByRack() ? new NearestReplicas(cluster) : NONE;
    }

    /**
     * Selects the replica from which a consumer should read a partition that this broker leads.
     *
     * @param rack the consumer's rack; empty if unknown
     * @param listener the listener that the consumer uses
     * @return the id of another broker, or {@link #LEADER}
     */
    int find(Partition partition, long offset, String rack, String listener) {
        if (!mayRedirect(rack, listener)) {
            return LEADER;
        }
        for (int follower : partition.followersHaving(offset)) {
            if (isIn(rack, follower, listener)) {
                return follower;
            }
        }
        return LEADER;
    }

    /** Whether {@link #find} depends on the followers of a partition. */
    boolean mayRedirect(String rack, String listener) {
        return cluster != null && rack != null && !rack.isEmpty() && !isIn(rack, cluster.brokerId(), listener);
    }

    private boolean isIn(String rack, int broker, String listener) {
        return cluster.node(broker, listener)
                .filter(node -> rack.equals(node.rack()))
                .isPresent();
    }
}
