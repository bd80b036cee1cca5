package io.barnabas.broker.admin;

import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;

import io.barnabas.broker.telemetry.BeanType;
import io.barnabas.broker.telemetry.MetricSink;
import io.barnabas.broker.telemetry.MetricSource;
import io.barnabas.broker.telemetry.RecentDurations;
import io.barnabas.metadata.MetadataNode;

/** Measures the elections of the metadata quorum, and how this node follows its log. Any thread. */
public final class QuorumProgress implements MetricSource {
    private final MetadataNode node;
    private final int nodeId;
    private final LongSupplier nowMs;
    private final RecentDurations elections;
    private final LongAdder leaders = new LongAdder();
    private final LongAdder appended = new LongAdder();
    private final LongAdder fetched = new LongAdder();

    // Guarded by this object.
    private OptionalLong leaderlessSinceMs;
    private long ledTerm = -1;
    private long countedRecords;

    private QuorumProgress(MetadataNode node, int nodeId, LongSupplier nowMs) {
        this.node = node;
        this.nodeId = nodeId;
        this.nowMs = nowMs;
        elections = new RecentDurations(nowMs);
        leaderlessSinceMs = node.leaderId() < 0 ? OptionalLong.of(nowMs.getAsLong()) : OptionalLong.empty();
        countedRecords = node.metadata().appliedRecords();
    }

    /** Begins to measure. The node must have started, so that what it has read from its disk does not count */
    public static QuorumProgress of(MetadataNode node, int nodeId, LongSupplier nanoTime) {
        var progress = new QuorumProgress(node, nodeId, () -> TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong()));
        node.onLead(progress::noteLeader);
        node.metadata().listen(change -> progress.countRecords());
        progress.noteLeader();
        return progress;
    }

    private synchronized void noteLeader() {
        var lead = node.lead();
        if (lead.nodeId() == MetadataNode.Lead.NOBODY) {
            leaderlessSinceMs = OptionalLong.of(leaderlessSinceMs.orElseGet(nowMs));
            return;
        }
        if (lead.term() != ledTerm) {
            ledTerm = lead.term();
            leaders.increment();
            leaderlessSinceMs.ifPresent(sinceMs -> elections.record((double) (nowMs.getAsLong() - sinceMs)));
        }
        leaderlessSinceMs = OptionalLong.empty();
    }

    private synchronized void countRecords() {
        long records = node.metadata().appliedRecords();
        (node.leaderId() == nodeId ? appended : fetched).add(records - countedRecords);
        countedRecords = records;
    }

    /**
     * Kafka reports the age of the last record, which works because its leader writes two a second. Ours writes none
     * without a change. So this measures the two reasons for such a lag: no leader, and records that are slow to apply.
     */
    private synchronized long lagMs() {
        long now = nowMs.getAsLong();
        long leaderlessMs = node.voters().contains(nodeId) ? now - leaderlessSinceMs.orElse(now) : 0;
        return Math.max(leaderlessMs, node.quorum().applyingMs());
    }

    @Override
    public void list(MetricSink sink) {
        var raft = BeanType.RAFT;
        sink.add(
                raft.attribute("current-vote", Integer.class, "The node that has this one's vote, or -1"),
                node.quorum()::votedFor);
        sink.add(raft.rate("append-records-rate", "Records per second that it commits as the leader"), appended::sum);
        sink.add(raft.rate("fetch-records-rate", "Records per second that it gets from the leader"), fetched::sum);
        sink.add(raft.attribute("election-latency-avg", "Mean time of recent elections, in ms"), elections::meanMs);
        sink.add(raft.attribute("election-latency-max", "Longest recent election, in ms"), elections::maxMs);
        var snapshots = BeanType.server("SnapshotEmitter");
        sink.add(
                snapshots.longGauge("LatestSnapshotGeneratedBytes", "Size of the last snapshot since the start"),
                node.quorum()::snapshotBytes);
        sink.add(
                snapshots.longGauge("LatestSnapshotGeneratedAgeMs", "Time since the last snapshot, or the start"),
                node.quorum()::snapshotAgeMs);
        var controller = BeanType.CONTROLLER;
        sink.add(controller.longGauge("NewActiveControllersCount", "Elections that this node has seen"), leaders::sum);
        sink.add(
                controller.longGauge(
                        "LastAppliedRecordLagMs",
                        "For how long this voter has had no leader, or has been applying records"),
                this::lagMs);
    }
}
