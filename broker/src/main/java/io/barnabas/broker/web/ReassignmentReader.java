package io.barnabas.broker.web;

import java.util.ArrayList;
import java.util.HashMap;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.admin.ReassignmentAdmin;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.NodeReportResponse;
import io.barnabas.protocol.message.NodeReportResponse.AutomaticMove;

/** Reads the reassignments under way, whoever began them, and what the automatic balance says about them. */
final class ReassignmentReader {
    private static final int MAX_SHOWN = 1_000;

    private ReassignmentReader() {}

    static Object all(Parameters parameters, Client client) {
        var listed = new ReassignmentAdmin(client).describe();
        var error = ErrorCode.of(listed.errorCode());
        boolean isRefused = error == ErrorCode.CLUSTER_AUTHORIZATION_FAILED;
        if (error != ErrorCode.NONE && !isRefused) {
            throw new ApiException(error, error.message());
        }
        var report = isRefused ? new NodeReportResponse() : report(client);
        var automatic = new HashMap<TopicPartition, AutomaticMove>();
        report.automaticMoves()
                .forEach(move -> automatic.put(new TopicPartition(move.topic(), move.partition()), move));
        var moves = new ArrayList<Object>();
        var ongoing = ReassignmentAdmin.ongoing(listed);
        ongoing.forEach((partition, move) -> {
            if (moves.size() < MAX_SHOWN) {
                var own = automatic.get(partition);
                moves.add(Answer.of(
                        "topic", partition.topic(),
                        "partition", partition.partition(),
                        "from", move.before(),
                        "to", move.after(),
                        "reason", own != null && own.target().equals(move.after()) ? own.reason() : null));
            }
        });
        var balance = report.balanceState().isEmpty()
                ? null
                : Answer.of(
                        "state", report.balanceState(),
                        "sentence", report.balanceSentence(),
                        "waiting", report.waitingMoves());
        return Answer.of("restricted", isRefused, "automatic", balance, "count", ongoing.size(), "moves", moves);
    }

    private static NodeReportResponse report(Client client) {
        try {
            return client.reports().balance();
        } catch (ApiException e) {
            if (e.error() == ErrorCode.THROTTLING_QUOTA_EXCEEDED) {
                throw e;
            }
            // Without an active controller, the page shows the moves without their reasons.
            return new NodeReportResponse();
        }
    }
}
