package io.barnabas.broker.controlplane.publisher;

import java.util.Arrays;
import java.util.Set;
import java.util.stream.Collectors;

import io.barnabas.broker.controlplane.NodeConfig;
import io.barnabas.broker.replication.ReplicationThrottle;
import io.barnabas.metadata.image.ConfigsImage.ResourceType;
import io.barnabas.metadata.image.MetadataChange;

/**
 * Applies the replication quotas in the metadata to this broker (KIP-73). Broker configs contain the rates, and topic
 * configs list the replicas that are throttled. Called on the thread that applies metadata.
 */
public final class ReplicationQuotas {
    private final String brokerId;
    private final NodeConfig config;
    private final ReplicationThrottle leader;
    private final ReplicationThrottle follower;

    /**
     * @param leader limits what followers copy from this broker
     * @param follower limits what this broker copies
     */
    public ReplicationQuotas(
            int brokerId, NodeConfig config, ReplicationThrottle leader, ReplicationThrottle follower) {
        this.brokerId = Integer.toString(brokerId);
        this.config = config;
        this.leader = leader;
        this.follower = follower;
    }

    public void apply(MetadataChange change) {
        var current = config.at(change.after());
        leader.limit(current.longValue("leader.replication.throttled.rate"));
        follower.limit(current.longValue("follower.replication.throttled.rate"));
        for (var topic : change.configs(ResourceType.TOPIC)) {
            var configs = change.after().configs().of(ResourceType.TOPIC, topic);
            leader.throttlePartitions(
                    topic, partitions(configs.getOrDefault("leader.replication.throttled.replicas", "")));
            follower.throttlePartitions(
                    topic, partitions(configs.getOrDefault("follower.replication.throttled.replicas", "")));
        }
    }

    /** @param replicas {@code *}, or a list of partition:broker; it was validated when it was set */
    private Set<Integer> partitions(String replicas) {
        if (replicas.trim().equals("*")) {
            return Set.of(ReplicationThrottle.ALL);
        }
        return Arrays.stream(replicas.split(","))
                .map(replica -> replica.trim().split(":"))
                .filter(replica -> replica.length == 2 && replica[1].equals(brokerId))
                .map(replica -> Integer.valueOf(replica[0]))
                .collect(Collectors.toSet());
    }
}
