package io.barnabas.broker.admin;

import java.util.List;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

import io.barnabas.broker.controlplane.Cluster;
import io.barnabas.broker.partition.Partition;
import io.barnabas.broker.partition.Partitions;
import io.barnabas.broker.telemetry.BeanType;
import io.barnabas.broker.telemetry.KafkaMetric;
import io.barnabas.broker.telemetry.MetricSink;
import io.barnabas.broker.telemetry.MetricSource;
import io.barnabas.metadata.image.PartitionImage;

/**
 * Kafka's metrics of each replica and its log. As in Kafka, a follower has all MBeans, with 0 for what only the leader
 * reports. To stay short, /metrics leaves those out, and has sums by topic if there are many partitions.
 */
final class ReplicaSeries implements MetricSource {
    private static final BeanType LOG = BeanType.of("kafka.log", "Log", "topic", "partition");
    private static final BeanType PARTITION = BeanType.of("kafka.cluster", "Partition", "topic", "partition");

    private record ReplicaGauge(KafkaMetric metric, ToLongFunction<Partition> value) {}

    @FunctionalInterface
    private interface LeaderValue {
        long of(PartitionImage state, int minIsr);
    }

    private static final List<ReplicaGauge> SIZES = List.of(
            new ReplicaGauge(
                    LOG.longGauge("Size", "Bytes of a log"),
                    replica -> replica.log().view().sizeBytes()),
            new ReplicaGauge(
                    LOG.intGauge("NumLogSegments", "Segments of a log"),
                    replica -> replica.log().view().segmentCount()));
    private static final List<ReplicaGauge> WITHOUT_SUMS = List.of(
            new ReplicaGauge(
                    LOG.longGauge("LogStartOffset", "First offset of a partition"),
                    replica -> replica.log().view().logStartOffset()),
            new ReplicaGauge(
                    LOG.longGauge("LogEndOffset", "Offset after the last record"),
                    replica -> replica.log().view().logEndOffset()),
            new ReplicaGauge(
                    LOG.intGauge("RetentionSizeInPercent", "Size in percent of retention.bytes")
                            .onlyInJmx(),
                    ReplicaSeries::retentionPercent),
            new ReplicaGauge(
                    PARTITION
                            .longGauge("LastStableOffsetLag", "Offsets that open transactions hold back")
                            .onlyInJmx(),
                    ReplicaSeries::stableLag));

    private final Cluster cluster;
    private final Partitions partitions;
    private final List<ReplicaGauge> ofLeaders = List.of(
            ofLeader(
                    "ReplicasCount",
                    "Replicas, without those that a reassignment adds",
                    (state, minIsr) ->
                            state.replicas().size() - state.addingReplicas().size()),
            ofLeader("InSyncReplicasCount", "In-sync replicas", (state, minIsr) -> state.isr()
                    .size()),
            ofLeader(
                    "UnderReplicated",
                    "1 if replicas are out of sync",
                    (state, minIsr) -> state.isUnderReplicated() ? 1 : 0),
            ofLeader(
                    "UnderMinIsr",
                    "1 if fewer replicas than min.insync.replicas are in sync",
                    (state, minIsr) -> state.isr().size() < minIsr ? 1 : 0),
            ofLeader(
                    "AtMinIsr",
                    "1 if exactly min.insync.replicas replicas are in sync",
                    (state, minIsr) -> state.isr().size() == minIsr ? 1 : 0));

    ReplicaSeries(Cluster cluster, Partitions partitions) {
        this.cluster = cluster;
        this.partitions = partitions;
    }

    @Override
    public Object version() {
        return List.copyOf(partitions.all());
    }

    @Override
    public void list(MetricSink sink) {
        var all = List.copyOf(partitions.all());
        if (sink.isPage()) {
            listForPage(sink, all);
        } else {
            List.of(SIZES, ofLeaders, WITHOUT_SUMS).forEach(gauges -> listEach(sink, gauges, all));
        }
    }

    private void listForPage(MetricSink sink, List<Partition> all) {
        if (all.size() > LogMetrics.MAX_PARTITIONS) {
            listSums(sink, SIZES, all);
        } else {
            listEach(sink, SIZES, all);
            listEach(sink, WITHOUT_SUMS, all);
        }
        var led = all.stream().filter(replica -> stateIfLed(replica) != null).toList();
        if (led.size() > LedPartitions.MAX_PARTITIONS) {
            listSums(sink, ofLeaders, led);
        } else {
            listEach(sink, ofLeaders, led);
        }
    }

    private static void listEach(MetricSink sink, List<ReplicaGauge> gauges, List<Partition> replicas) {
        for (var replica : replicas) {
            String[] tags = {
                replica.name().topic(), Integer.toString(replica.name().partition())
            };
            gauges.forEach(gauge -> sink.add(gauge.metric(), () -> gauge.value().applyAsLong(replica), tags));
        }
    }

    private static void listSums(MetricSink sink, List<ReplicaGauge> gauges, List<Partition> replicas) {
        for (var gauge : gauges) {
            var sums = new TreeMap<String, Long>();
            replicas.forEach(
                    replica -> sums.merge(replica.name().topic(), gauge.value().applyAsLong(replica), Long::sum));
            sums.forEach((topic, sum) -> sink.add(gauge.metric(), sum::doubleValue, topic, ""));
        }
    }

    private ReplicaGauge ofLeader(String name, String help, LeaderValue value) {
        return new ReplicaGauge(PARTITION.intGauge(name, help), replica -> {
            var state = stateIfLed(replica);
            return state == null ? 0 : value.of(state, replica.minInsyncReplicas());
        });
    }

    /** Null unless this broker leads the partition. */
    private PartitionImage stateIfLed(Partition replica) {
        var topic = cluster.image().topics().byId(replica.id().topicId());
        var state = topic == null ? null : topic.partition(replica.name().partition());
        return state != null && state.leader() == cluster.brokerId() && !replica.isOffline() ? state : null;
    }

    private static long retentionPercent(Partition replica) {
        long limit = replica.log().config().retentionBytes();
        return limit <= 0 ? 0 : replica.log().view().sizeBytes() * 100 / limit;
    }

    private static long stableLag(Partition replica) {
        var view = replica.log().view();
        return view.highWatermark() - view.lastStableOffset();
    }
}
