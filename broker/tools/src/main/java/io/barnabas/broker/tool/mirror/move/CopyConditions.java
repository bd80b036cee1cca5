package io.barnabas.broker.tool.mirror.move;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.tool.mirror.copy.SyncReport;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.MetadataResponse.MetadataResponseBroker;

/** Conditions on our copy, as steps for {@link StepRepeater}. */
final class CopyConditions {
    private CopyConditions() {}

    /** A sync has copied all that it can. A missing config or ACL could delete records, or show them to strangers. */
    static SyncReport requireComplete(SyncReport report) {
        if (!report.problems().isEmpty()) {
            throw StepRepeater.notYet(report.problems().get(0));
        }
        return report;
    }

    /** Each partition has at least these records, on all in-sync replicas. */
    static void requireUpTo(ChosenTopics topics, Map<TopicPartition, Long> ends) {
        for (var place : topics.places()) {
            var led = topics.led(place);
            long missing = ends.getOrDefault(place, 0L) - Math.min(led.highWatermark(), led.inSyncEnd());
            if (missing > 0) {
                throw StepRepeater.notYet("The copy of " + place + " lacks " + CutOverPhrases.count(missing, "record")
                        + "." + (led.waiting() == null ? "" : " " + led.waiting()));
            }
        }
    }

    /** Each partition ends exactly where it does at the source, and has no open transaction. */
    static void requireExactly(ChosenTopics topics, Map<TopicPartition, Long> ends) {
        requireUpTo(topics, ends);
        for (var place : topics.places()) {
            long ours = topics.led(place).logEnd();
            long stable = topics.led(place).lastStable();
            if (!Objects.equals(ours, ends.get(place))) {
                throw StepRepeater.notYet(
                        place + " ends at " + ours + " here, but ended at " + ends.get(place)
                                + " at the source a moment ago, so a producer still writes there, or the source has lost records.");
            }
            if (stable < ours) {
                throw StepRepeater.notYet("The copy of " + place + " has a transaction from offset " + stable
                        + " that has ended at the source, but not here.");
            }
        }
    }

    /**
     * Each replica on a running broker is in sync. A broker that is down must not keep a cluster from moving.
     *
     * @return the brokers that have replicas and are down
     */
    static Set<Integer> requireInSync(Client target, ChosenTopics topics) {
        var metadata = target.metadata(List.copyOf(topics.names()));
        var running =
                metadata.brokers().stream().map(MetadataResponseBroker::nodeId).toList();
        var down = new TreeSet<Integer>();
        for (var topic : metadata.topics()) {
            for (var partition : topic.partitions()) {
                for (int broker : partition.replicaNodes()) {
                    if (!running.contains(broker) || partition.offlineReplicas().contains(broker)) {
                        down.add(broker);
                    } else if (!partition.isrNodes().contains(broker)) {
                        throw StepRepeater.notYet("Our broker " + broker + " is not in sync for " + topic.name() + "-"
                                + partition.partitionIndex() + ".");
                    }
                }
            }
        }
        return down;
    }
}
