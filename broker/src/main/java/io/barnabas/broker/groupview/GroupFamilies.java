package io.barnabas.broker.groupview;

import java.util.Map;
import java.util.TreeMap;
import java.util.function.DoubleSupplier;

import io.barnabas.broker.coordinator.group.state.GroupCounts.Count;
import io.barnabas.broker.groups.GroupCoordinator;
import io.barnabas.broker.telemetry.BeanType;
import io.barnabas.broker.telemetry.KafkaMetric;
import io.barnabas.broker.telemetry.MetricSink;
import io.barnabas.broker.telemetry.MetricSource;

/**
 * Metrics of the group coordinator, named after Kafka's beans (kafka.coordinator.group:type=GroupMetadataManager and
 * kafka.server:type=group-coordinator-metrics).
 */
public final class GroupFamilies implements MetricSource {
    private static final BeanType MANAGER = BeanType.of("kafka.coordinator.group", "GroupMetadataManager");
    private static final BeanType COORDINATOR = BeanType.server("group-coordinator-metrics");
    private static final KafkaMetric BY_PROTOCOL =
            COORDINATOR.by("protocol").attribute("group-count", Long.class, "Groups by protocol");

    // The states of each protocol.
    private static final Map<String, Count> CLASSIC = Map.of(
            "PreparingRebalance",
            Count.CLASSIC_PREPARING_REBALANCE,
            "CompletingRebalance",
            Count.CLASSIC_COMPLETING_REBALANCE,
            "Stable",
            Count.CLASSIC_STABLE,
            "Empty",
            Count.CLASSIC_EMPTY);
    private static final Map<String, Count> CONSUMER = Map.of(
            "Empty",
            Count.CONSUMER_EMPTY,
            "Assigning",
            Count.CONSUMER_ASSIGNING,
            "Reconciling",
            Count.CONSUMER_RECONCILING,
            "Stable",
            Count.CONSUMER_STABLE);
    private static final Map<String, Count> SHARE = Map.of("Empty", Count.SHARE_EMPTY, "Stable", Count.SHARE_STABLE);
    private static final Map<String, Count> STREAMS = Map.of(
            "Empty",
            Count.STREAMS_EMPTY,
            "NotReady",
            Count.STREAMS_NOT_READY,
            "Assigning",
            Count.STREAMS_ASSIGNING,
            "Reconciling",
            Count.STREAMS_RECONCILING,
            "Stable",
            Count.STREAMS_STABLE);

    private final GroupCoordinator groups;

    public GroupFamilies(GroupCoordinator groups) {
        this.groups = groups;
    }

    @Override
    public void list(MetricSink sink) {
        classicGroups(sink);
        byState(sink, "classic", CLASSIC);
        byState(sink, "consumer", CONSUMER);
        byState(sink, "share", SHARE);
        byState(sink, "streams", STREAMS);
        sink.add(COORDINATOR.attribute("offset-count", Long.class, "Committed offsets"), value(Count.OFFSETS));
        meter(sink, "offset-commit", "committed offsets", Count.OFFSET_COMMITS);
        meter(sink, "offset-expiration", "expired offsets", Count.OFFSET_EXPIRATIONS);
        meter(sink, "offset-deletion", "offsets deleted by administrators", Count.OFFSET_DELETIONS);
        meter(sink, "group-completed-rebalance", "completed rebalances of classic groups", Count.CLASSIC_REBALANCES);
        meter(sink, "consumer-group-rebalance", "rebalances of consumer groups", Count.CONSUMER_REBALANCES);
        meter(sink, "share-group-rebalance", "rebalances of share groups", Count.SHARE_REBALANCES);
        meter(sink, "streams-group-rebalance", "rebalances of streams groups", Count.STREAMS_REBALANCES);
        loads(sink);
    }

    private void classicGroups(MetricSink sink) {
        sink.add(MANAGER.longGauge("NumOffsets", "Committed offsets"), value(Count.OFFSETS));
        sink.add(MANAGER.longGauge("NumGroups", "Classic groups"), sum(CLASSIC));
        new TreeMap<>(CLASSIC)
                .forEach((state, count) ->
                        sink.add(MANAGER.longGauge("NumGroups" + state, "Classic groups in this state"), value(count)));
        sink.add(MANAGER.longGauge("NumGroupsDead", "Always 0, because dead groups are removed at once"), () -> 0);
    }

    private void byState(MetricSink sink, String protocol, Map<String, Count> states) {
        var metric = COORDINATOR.by("state").attribute(protocol + "-group-count", Long.class, "Groups by state");
        new TreeMap<>(states).forEach((state, count) -> sink.add(metric, value(count), state));
        sink.add(metric, () -> 0, "Dead");
        sink.add(BY_PROTOCOL, sum(states), protocol);
    }

    private void meter(MetricSink sink, String name, String what, Count count) {
        sink.add(COORDINATOR.rate(name + "-rate", "Per second, over at least 30 seconds: " + what), value(count));
        sink.add(COORDINATOR.total(name + "-count", "Total since the broker started: " + what), value(count));
    }

    private void loads(MetricSink sink) {
        var shards = COORDINATOR
                .by("state")
                .attribute("num-partitions", Long.class, "Partitions of __consumer_offsets led here");
        sink.add(shards, groups::loadingPartitions, "loading");
        sink.add(shards, groups::activePartitions, "active");
        sink.add(shards, groups::failedPartitions, "failed");
        sink.add(
                COORDINATOR.attribute("partition-load-time-max", "Longest load in the last minute, in ms"),
                groups::longestLoadMs);
        sink.add(
                COORDINATOR.attribute("partition-load-time-avg", "Mean load time in the last minute, in ms"),
                groups::meanLoadMs);
    }

    private DoubleSupplier value(Count count) {
        return () -> groups.totals().get(count);
    }

    private DoubleSupplier sum(Map<String, Count> states) {
        return () -> states.values().stream().mapToLong(groups.totals()::get).sum();
    }
}
