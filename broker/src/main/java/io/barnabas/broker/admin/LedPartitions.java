package io.barnabas.broker.admin;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

import io.barnabas.broker.controlplane.Cluster;
import io.barnabas.broker.partition.Partition;
import io.barnabas.broker.partition.Partitions;
import io.barnabas.broker.telemetry.Family;
import io.barnabas.metadata.image.PartitionImage;
import io.barnabas.protocol.TopicPartition;

/**
 * Metrics of single partitions, under the names that kafka_exporter gives them. A broker reports only
 * the partitions that it leads, so the sum over all brokers is the total of the cluster. If it leads too many, it
 * reports one sum for each topic, without the label {@code partition}, to keep the page short.
 */
final class LedPartitions implements Supplier<List<Family>> {
    /** With more partitions than this, only the sums of topics are reported. */
    static final int MAX_PARTITIONS = 1_000;

    private static final List<Gauge> GAUGES = List.of(
            new Gauge("kafka_topic_partition_replicas", "Replicas", Led::replicas),
            new Gauge("kafka_topic_partition_in_sync_replica", "In-sync replicas", Led::inSync),
            new Gauge(
                    "kafka_topic_partition_under_replicated_partition",
                    "1 if replicas are out of sync",
                    led -> led.image().isUnderReplicated() ? 1 : 0),
            new Gauge(
                    "kafka_topic_partition_leader_is_preferred",
                    "1 if the leader is the first replica",
                    led -> led.image().leader() == led.image().replicas().get(0) ? 1 : 0),
            new Gauge(
                    "kafka_topic_partition_current_offset",
                    "High watermark",
                    led -> led.replica().log().view().highWatermark()),
            new Gauge(
                    "kafka_topic_partition_oldest_offset",
                    "First offset",
                    led -> led.replica().log().view().logStartOffset()));

    private final Cluster cluster;
    private final Partitions partitions;

    LedPartitions(Cluster cluster, Partitions partitions) {
        this.cluster = cluster;
        this.partitions = partitions;
    }

    private record Gauge(String name, String help, ToLongFunction<Led> value) {}

    private record Led(TopicPartition name, PartitionImage image, Partition replica) {
        /** The number of replicas, without those that a reassignment is still adding, as in Apache Kafka. */
        long replicas() {
            return image.replicas().size() - image.addingReplicas().size();
        }

        long inSync() {
            return image.isr().size();
        }
    }

    @Override
    public List<Family> get() {
        var led = ledHere();
        boolean oneByOne = led.size() <= MAX_PARTITIONS;
        var families = new ArrayList<Family>();
        for (var gauge : GAUGES) {
            var family = oneByOne
                    ? Family.gauge(gauge.name(), gauge.help(), "topic", "partition")
                    : Family.gauge(gauge.name(), gauge.help() + ", summed up", "topic");
            if (oneByOne) {
                led.forEach(one -> family.add(
                        gauge.value().applyAsLong(one),
                        one.name().topic(),
                        Integer.toString(one.name().partition())));
            } else {
                ofTopics(led, gauge.value()).forEach((topic, sum) -> family.add(sum, topic));
            }
            families.add(family);
        }
        var count = Family.gauge("kafka_topic_partitions", "Partitions of a topic that this broker leads", "topic");
        ofTopics(led, one -> 1).forEach((topic, sum) -> count.add(sum, topic));
        families.add(count);
        return families;
    }

    private static Map<String, Long> ofTopics(List<Led> led, ToLongFunction<Led> value) {
        var sums = new LinkedHashMap<String, Long>();
        led.forEach(one -> sums.merge(one.name().topic(), value.applyAsLong(one), Long::sum));
        return sums;
    }

    private List<Led> ledHere() {
        var led = new ArrayList<Led>();
        for (var topic : cluster.image().topics().all()) {
            for (var partition : topic.partitions()) {
                if (partition.leader() == cluster.brokerId()) {
                    var name = new TopicPartition(topic.name(), partition.partition());
                    var replica = partitions.find(name);
                    if (replica != null && !replica.isOffline()) {
                        led.add(new Led(name, partition, replica));
                    }
                }
            }
        }
        return led;
    }
}
