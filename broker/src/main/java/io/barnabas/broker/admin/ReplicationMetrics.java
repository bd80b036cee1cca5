package io.barnabas.broker.admin;

import java.util.function.LongSupplier;
import java.util.function.Predicate;

import io.barnabas.broker.controlplane.Cluster;
import io.barnabas.broker.partition.Partition;
import io.barnabas.broker.partition.Partitions;
import io.barnabas.broker.telemetry.BeanType;
import io.barnabas.broker.telemetry.Telemetry;
import io.barnabas.metadata.image.PartitionImage;

/** Gauges of how well the partitions of this broker are replicated. */
public final class ReplicationMetrics {
    private ReplicationMetrics() {}

    /** @param maxLag the largest lag of a follower on this broker behind its leader, in records */
    public static void register(Telemetry telemetry, Partitions partitions, Cluster cluster, LongSupplier maxLag) {
        telemetry.source(new LedPartitions(cluster, partitions));
        telemetry.series(
                BeanType.REPLICA_MANAGER.intGauge(
                        "UnderReplicatedPartitions", "Partitions led by this broker that have replicas out of sync"),
                () -> countLed(cluster, PartitionImage::isUnderReplicated));
        telemetry.series(
                BeanType.REPLICA_MANAGER.intGauge(
                        "ReassigningPartitions", "Partitions led by this broker that are being reassigned"),
                () -> countLed(cluster, PartitionImage::isReassigning));
        telemetry.series(
                BeanType.REPLICA_MANAGER.intGauge(
                        "UnderMinIsrPartitionCount",
                        "Partitions led by this broker with fewer in-sync replicas than min.insync.replicas"),
                () -> countLed(partitions, partition -> partition.insyncReplicas() < partition.minInsyncReplicas()));
        telemetry.series(
                BeanType.REPLICA_MANAGER.intGauge(
                        "AtMinIsrPartitionCount",
                        "Partitions led by this broker with exactly min.insync.replicas in-sync replicas"),
                () -> countLed(partitions, partition -> partition.insyncReplicas() == partition.minInsyncReplicas()));
        telemetry.series(
                BeanType.REPLICA_FETCHERS.longGauge(
                        "MaxLag", "Largest lag of a follower on this broker behind its leader, in records"),
                maxLag::getAsLong,
                "Replica");
        telemetry.series(
                BeanType.REPLICA_MANAGER.intGauge("ProducerIdCount", "Producers that the logs remember, summed up"),
                () -> partitions.all().stream()
                        .mapToLong(replica -> replica.log().producerCount())
                        .sum());
        telemetry.series(
                BeanType.server("broker-metadata-metrics")
                        .attribute(
                                "last-applied-record-offset",
                                Long.class,
                                "Last entry of the metadata log that is applied"),
                () -> cluster.image().index());
        telemetry.declare(new ReplicaSeries(cluster, partitions));
    }

    private static long countLed(Cluster cluster, Predicate<PartitionImage> condition) {
        return cluster.image().topics().all().stream()
                .flatMap(topic -> topic.partitions().stream())
                .filter(partition -> partition.leader() == cluster.brokerId() && condition.test(partition))
                .count();
    }

    private static long countLed(Partitions partitions, Predicate<Partition> condition) {
        return partitions.all().stream()
                .filter(partition -> partition.leadership().local() && condition.test(partition))
                .count();
    }
}
