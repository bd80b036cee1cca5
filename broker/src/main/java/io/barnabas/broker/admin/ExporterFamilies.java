package io.barnabas.broker.admin;

import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.barnabas.broker.client.connection.HostPort;
import io.barnabas.broker.controlplane.Cluster;
import io.barnabas.broker.telemetry.Family;
import io.barnabas.metadata.image.BrokerImage;

/**
 * What kafka_exporter says about brokers and leaders. It is one process for a cluster, so only one broker has each series
 * here.
 *
 * @param listener the one whose address is shown
 */
public record ExporterFamilies(Cluster cluster, String listener) implements Supplier<List<Family>> {
    /** Whether kafka_exporter has a metric of this name, so that sums count twice if both are scraped. */
    public static boolean isOfKafkaExporter(String name) {
        return Stream.of("kafka_broker", "kafka_topic_", "kafka_consumergroup_").anyMatch(name::startsWith)
                && !name.equals("kafka_consumergroup_lag_seconds");
    }

    @Override
    public List<Family> get() {
        var image = cluster.image();
        int self = cluster.brokerId();
        var count = Family.gauge("kafka_brokers", "Brokers that are not fenced; the one with the lowest id has this");
        var live = image.cluster().brokers().stream()
                .filter(broker -> !broker.fenced())
                .mapToInt(BrokerImage::id)
                .summaryStatistics();
        if (live.getMin() == self) {
            count.add((double) live.getCount());
        }
        var info = Family.gauge("kafka_broker_info", "Always 1; the labels name this broker", "address", "id");
        cluster.node(self, listener)
                .ifPresent(
                        node -> info.add(1, new HostPort(node.host(), node.port()).toString(), Integer.toString(self)));
        var leaders = Family.gauge("kafka_topic_partition_leader", "Node id of the leader", "topic", "partition");
        int led = 0;
        for (var topic : image.topics().all()) {
            for (var partition : topic.partitions()) {
                if (partition.leader() == self && ++led <= LedPartitions.MAX_PARTITIONS) {
                    leaders.add(self, topic.name(), Integer.toString(partition.partition()));
                }
            }
        }
        // Beyond this limit, the other series of partitions become sums, which ids do not have.
        return led > LedPartitions.MAX_PARTITIONS ? List.of(count, info) : List.of(count, info, leaders);
    }
}
