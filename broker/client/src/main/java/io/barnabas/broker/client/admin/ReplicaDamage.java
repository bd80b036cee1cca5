package io.barnabas.broker.client.admin;

import java.util.List;
import java.util.Map;

import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.damage.RepairState;
import io.barnabas.protocol.message.NodeReportResponse.DamageReport;
import io.barnabas.protocol.message.NodeReportResponse.NodeHealth;

/** Damage in one file of one replica, as its broker reports it. */
public record ReplicaDamage(int nodeId, DamageReport report) {
    /** Brokers of earlier releases report none. */
    public static List<ReplicaDamage> in(Map<Integer, NodeHealth> brokers) {
        return brokers.entrySet().stream()
                .filter(broker -> broker.getValue().damage() != null)
                .flatMap(broker ->
                        broker.getValue().damage().stream().map(report -> new ReplicaDamage(broker.getKey(), report)))
                .toList();
    }

    public TopicPartition partition() {
        return new TopicPartition(report.topicName(), report.partition());
    }

    public RepairState state() {
        return RepairState.withId(report.state()).orElse(RepairState.WAITING);
    }

    public boolean isLost() {
        return state() == RepairState.LOST;
    }

    /** False if only an index is wrong. */
    public boolean hasOffsets() {
        return report.fromOffset() < report.endOffset();
    }

    public String sentence() {
        var offsets = hasOffsets() ? ", offsets " + report.fromOffset() + " to " + (report.endOffset() - 1) : "";
        return (report.file() + " on node " + nodeId + ": " + report.cause() + offsets + ". " + report.sentence())
                .strip();
    }
}
