package io.barnabas.broker.admin;

import java.util.concurrent.atomic.LongAdder;

import io.barnabas.broker.telemetry.BeanType;
import io.barnabas.broker.telemetry.Telemetry;
import io.barnabas.metadata.image.MetadataChange;
import io.barnabas.metadata.image.PartitionImage;

/** Counts the leader elections that this broker sees in the metadata. */
public final class ElectionMetrics {
    private static final BeanType STATS = BeanType.of("kafka.controller", "ControllerStats");

    private final LongAdder all;
    private final LongAdder unclean;
    private final LongAdder eligible;

    public ElectionMetrics(Telemetry telemetry) {
        all = telemetry.counter("barnabas_leader_elections_total", "Partitions that got a new leader");
        unclean = telemetry.counter(STATS.meter(
                "UncleanLeaderElectionsPerSec", "elections", "Partitions whose new leader may lack committed records"));
        eligible = telemetry.counter(STATS.meter(
                "ElectionFromEligibleLeaderReplicasPerSec",
                "elections",
                "Partitions whose new leader was out of sync, but had all committed records"));
    }

    /** Called on the thread that applies metadata. */
    public void apply(MetadataChange change) {
        for (var topic : change.topics()) {
            var before = change.before().topics().byId(topic.id());
            if (before != null) {
                for (var partition : change.partitions(topic)) {
                    count(before.partition(partition.partition()), partition);
                }
            }
        }
    }

    private void count(PartitionImage before, PartitionImage after) {
        if (before == null || after.leader() == before.leader() || after.leader() == PartitionImage.NO_LEADER) {
            return;
        }
        all.increment();
        if (after.recovering()) {
            unclean.increment();
        } else if (before.elr().contains(after.leader())) {
            eligible.increment();
        }
    }
}
