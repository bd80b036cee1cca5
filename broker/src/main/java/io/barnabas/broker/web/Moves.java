package io.barnabas.broker.web;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;

import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.ListPartitionReassignmentsRequest;
import io.barnabas.protocol.message.ListPartitionReassignmentsResponse;
import io.barnabas.protocol.message.NodeReportRequest;
import io.barnabas.protocol.message.NodeReportResponse;
import io.barnabas.protocol.message.NodeReportResponse.AutomaticMove;

/** Reads the reassignments under way, whoever began them, and what the automatic balance says about them. */
final class Moves {
    private static final int MAX_SHOWN = 1_000;

    private Moves() {}

    static Object all(Parameters parameters, ClusterReader cluster) {
        ListPartitionReassignmentsResponse listed =
                cluster.client().ask(new ListPartitionReassignmentsRequest().topics(null));
        var error = ErrorCode.of(listed.errorCode());
        boolean isRefused = error == ErrorCode.CLUSTER_AUTHORIZATION_FAILED;
        if (error != ErrorCode.NONE && !isRefused) {
            throw new ApiException(error, error.message());
        }
        var report = isRefused ? new NodeReportResponse() : report(cluster);
        var automatic = new HashMap<TopicPartition, AutomaticMove>();
        report.automaticMoves()
                .forEach(move -> automatic.put(new TopicPartition(move.topic(), move.partition()), move));
        var moves = new ArrayList<Object>();
        int count = 0;
        for (var topic : listed.topics()) {
            for (var partition : topic.partitions()) {
                if (++count <= MAX_SHOWN) {
                    var own = automatic.get(new TopicPartition(topic.name(), partition.partitionIndex()));
                    var target = without(partition.replicas(), partition.removingReplicas());
                    moves.add(Answer.of(
                            "topic", topic.name(),
                            "partition", partition.partitionIndex(),
                            "from", without(partition.replicas(), partition.addingReplicas()),
                            "to", target,
                            "reason", own != null && own.target().equals(target) ? own.reason() : null));
                }
            }
        }
        var balance = report.balanceState().isEmpty()
                ? null
                : Answer.of(
                        "state", report.balanceState(),
                        "sentence", report.balanceSentence(),
                        "waiting", report.waitingMoves());
        return Answer.of("restricted", isRefused, "automatic", balance, "count", count, "moves", moves);
    }

    private static NodeReportResponse report(ClusterReader cluster) {
        try {
            return cluster.client().ask(new NodeReportRequest().onlyBalance(true));
        } catch (ApiException e) {
            if (e.error() == ErrorCode.THROTTLING_QUOTA_EXCEEDED) {
                throw e;
            }
            // Without an active controller, the page shows the moves without their reasons.
            return new NodeReportResponse();
        }
    }

    private static List<Integer> without(List<Integer> replicas, List<Integer> others) {
        return replicas.stream().filter(id -> !others.contains(id)).toList();
    }
}
