package io.barnabas.broker.shard;

import java.util.Locale;

import io.barnabas.broker.controlplane.Cluster;
import io.barnabas.broker.partition.Partitions;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.storage.runtime.Clock;
import io.barnabas.storage.runtime.HeapShare;
import io.barnabas.storage.runtime.StatePool;

/**
 * Creates the pools of one coordinator. A failover may make a broker the leader of all partitions that it has a replica
 * of. So a broker that leads a third of them fills only a third of each pool. Any thread.
 */
public final class CoordinatorPools {
    private final String topic;
    private final Cluster cluster;
    private final Partitions partitions;
    private final Clock clock;

    /** @param topic the coordinator's internal topic */
    public CoordinatorPools(String topic, Cluster cluster, Partitions partitions, Clock clock) {
        this.topic = topic;
        this.cluster = cluster;
        this.partitions = partitions;
        this.clock = clock;
    }

    /** See {@link StatePool.Kind} for the texts. */
    public StatePool create(HeapShare share, String content, String advice) {
        var kind = new StatePool.Kind(share.name().toLowerCase(Locale.ROOT), content, advice);
        return new StatePool(kind, share::bytes, this::ledPart, clock::nanoTime);
    }

    private double ledPart() {
        var known = cluster.image().topics().byName(topic);
        int replicas = 0;
        int led = 0;
        for (int number = 0; known != null && known.partition(number) != null; number++) {
            var replica = partitions.find(new TopicPartition(topic, number));
            if (replica != null) {
                replicas++;
                led += replica.leadership().local() ? 1 : 0;
            }
        }
        return replicas == 0 ? 1 : (double) led / replicas;
    }
}
