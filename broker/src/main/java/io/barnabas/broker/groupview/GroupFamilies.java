package io.barnabas.broker.groupview;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

import io.barnabas.broker.coordinator.group.state.GroupCounts.Count;
import io.barnabas.broker.groups.GroupCoordinator;
import io.barnabas.broker.telemetry.Family;
import io.barnabas.broker.telemetry.Rate;

/**
 * Metrics of the group coordinator, named after Kafka's beans (kafka.coordinator.group:type=GroupMetadataManager and
 * kafka.server:type=group-coordinator-metrics). One thread at a time.
 */
public final class GroupFamilies implements Supplier<List<Family>> {
    private static final String MANAGER = "kafka_coordinator_group_groupmetadatamanager_";
    private static final String COORDINATOR = "kafka_server_group_coordinator_metrics_";

    private final GroupCoordinator groups;
    private final LongSupplier nanos;
    private final Map<Count, Rate> rates = new EnumMap<>(Count.class);

    /** @param nanos a clock that never jumps */
    public GroupFamilies(GroupCoordinator groups, LongSupplier nanos) {
        this.groups = groups;
        this.nanos = nanos;
        long now = nanos.getAsLong();
        for (var count : Count.values()) {
            if (count.isTotal()) {
                rates.put(count, new Rate(now));
            }
        }
    }

    @Override
    public List<Family> get() {
        var families = new ArrayList<Family>();
        classicGroups(families);
        byProtocol(families);
        meter(families, "offset_commit", "committed offsets", Count.OFFSET_COMMITS);
        meter(families, "offset_expiration", "expired offsets", Count.OFFSET_EXPIRATIONS);
        meter(families, "offset_deletion", "offsets deleted by administrators", Count.OFFSET_DELETIONS);
        meter(
                families,
                "group_completed_rebalance",
                "completed rebalances of classic groups",
                Count.CLASSIC_REBALANCES);
        meter(families, "consumer_group_rebalance", "rebalances of consumer groups", Count.CONSUMER_REBALANCES);
        meter(families, "share_group_rebalance", "rebalances of share groups", Count.SHARE_REBALANCES);
        meter(families, "streams_group_rebalance", "rebalances of streams groups", Count.STREAMS_REBALANCES);
        loads(families);
        return families;
    }

    private void classicGroups(List<Family> families) {
        var totals = groups.totals();
        gauge(families, "numoffsets", "Committed offsets", totals.get(Count.OFFSETS));
        gauge(families, "numgroups", "Classic groups", classic());
        gauge(
                families,
                "numgroupspreparingrebalance",
                "Classic groups that wait for their members to join",
                totals.get(Count.CLASSIC_PREPARING_REBALANCE));
        gauge(
                families,
                "numgroupscompletingrebalance",
                "Classic groups that wait for their leader's assignment",
                totals.get(Count.CLASSIC_COMPLETING_REBALANCE));
        gauge(families, "numgroupsstable", "Stable classic groups", totals.get(Count.CLASSIC_STABLE));
        gauge(families, "numgroupsdead", "Always 0, because dead classic groups are removed at once", 0);
        gauge(families, "numgroupsempty", "Classic groups without members", totals.get(Count.CLASSIC_EMPTY));
    }

    private static void gauge(List<Family> families, String name, String help, double value) {
        families.add(Family.gauge(MANAGER + name, help).add(value));
    }

    private long classic() {
        var totals = groups.totals();
        return totals.get(Count.CLASSIC_PREPARING_REBALANCE)
                + totals.get(Count.CLASSIC_COMPLETING_REBALANCE)
                + totals.get(Count.CLASSIC_STABLE)
                + totals.get(Count.CLASSIC_EMPTY);
    }

    private void byProtocol(List<Family> families) {
        var totals = groups.totals();
        long empty = totals.get(Count.CONSUMER_EMPTY);
        long assigning = totals.get(Count.CONSUMER_ASSIGNING);
        long reconciling = totals.get(Count.CONSUMER_RECONCILING);
        long stable = totals.get(Count.CONSUMER_STABLE);
        long streams = streamsGroups(families);
        families.add(Family.gauge(COORDINATOR + "group_count", "Groups by protocol", "protocol")
                .add(classic(), "classic")
                .add(streams, "streams")
                .add(totals.get(Count.SHARE_EMPTY) + totals.get(Count.SHARE_STABLE), "share")
                .add(empty + assigning + reconciling + stable, "consumer"));
        families.add(Family.gauge(COORDINATOR + "share_group_count", "Share groups by state", "state")
                .add(totals.get(Count.SHARE_EMPTY), "Empty")
                .add(totals.get(Count.SHARE_STABLE), "Stable")
                .add(0, "Dead"));
        families.add(Family.gauge(COORDINATOR + "classic_group_count", "Classic groups by state", "state")
                .add(totals.get(Count.CLASSIC_PREPARING_REBALANCE), "PreparingRebalance")
                .add(totals.get(Count.CLASSIC_COMPLETING_REBALANCE), "CompletingRebalance")
                .add(totals.get(Count.CLASSIC_STABLE), "Stable")
                .add(0, "Dead")
                .add(totals.get(Count.CLASSIC_EMPTY), "Empty"));
        families.add(
                Family.gauge(COORDINATOR + "offset_count", "Committed offsets").add(totals.get(Count.OFFSETS)));
        families.add(Family.gauge(COORDINATOR + "consumer_group_count", "Consumer groups by state", "state")
                .add(empty, "Empty")
                .add(assigning, "Assigning")
                .add(reconciling, "Reconciling")
                .add(stable, "Stable")
                .add(0, "Dead"));
    }

    /** Returns their number. */
    private long streamsGroups(List<Family> families) {
        var totals = groups.totals();
        long empty = totals.get(Count.STREAMS_EMPTY);
        long notReady = totals.get(Count.STREAMS_NOT_READY);
        long assigning = totals.get(Count.STREAMS_ASSIGNING);
        long reconciling = totals.get(Count.STREAMS_RECONCILING);
        long stable = totals.get(Count.STREAMS_STABLE);
        families.add(Family.gauge(COORDINATOR + "streams_group_count", "Streams groups by state", "state")
                .add(empty, "Empty")
                .add(notReady, "NotReady")
                .add(assigning, "Assigning")
                .add(reconciling, "Reconciling")
                .add(stable, "Stable")
                .add(0, "Dead"));
        return empty + notReady + assigning + reconciling + stable;
    }

    private void meter(List<Family> families, String name, String what, Count count) {
        long value = groups.totals().get(count);
        families.add(Family.gauge(
                        COORDINATOR + name + "_rate",
                        "Rate per second, measured over at least 30 seconds:" + " " + what)
                .add(rates.get(count).of(value, nanos.getAsLong())));
        families.add(Family.untyped(COORDINATOR + name + "_count", "Total since the broker started: " + what)
                .add(value));
    }

    private void loads(List<Family> families) {
        families.add(Family.gauge(COORDINATOR + "num_partitions", "Partitions of __consumer_offsets led here", "state")
                .add(groups.loadingPartitions(), "loading")
                .add(groups.activePartitions(), "active")
                .add(groups.failedPartitions(), "failed"));
        families.add(Family.gauge(COORDINATOR + "partition_load_time_max", "Longest load in the last minute, in ms")
                .add(groups.longestLoadMs()));
        families.add(Family.gauge(COORDINATOR + "partition_load_time_avg", "Mean load time in the last minute, in ms")
                .add(groups.meanLoadMs()));
    }
}
