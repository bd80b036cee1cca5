package io.barnabas.broker.client;

import java.util.EnumSet;
import java.util.Set;

import io.barnabas.broker.client.connection.ClientNetwork;
import io.barnabas.broker.client.connection.Connection;
import io.barnabas.broker.client.connection.HostPort;
import io.barnabas.broker.client.connection.InFlightRequest;
import io.barnabas.broker.client.connection.WaitDeadline;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.DescribeQuorumResponse;
import io.barnabas.protocol.wire.ApiMessage;

/**
 * Finds out why a request for the controller takes long. A broker holds such a request for half a minute or more while
 * no controller is active. So after a moment this class sends it a question that an active controller answers at once.
 */
final class ControllerProbe implements AutoCloseable {
    static final String ABSENT = "No controller is active: more than half of the controllers must run.";

    private static final int BEGIN_MS = 2_000;
    private static final int VERDICT_MS = 8_000;
    private static final Set<ApiKey> FORWARDED = EnumSet.of(
            ApiKey.CREATE_TOPICS,
            ApiKey.DELETE_TOPICS,
            ApiKey.CREATE_PARTITIONS,
            ApiKey.ALTER_CONFIGS,
            ApiKey.INCREMENTAL_ALTER_CONFIGS,
            ApiKey.ALTER_PARTITION_REASSIGNMENTS,
            ApiKey.LIST_PARTITION_REASSIGNMENTS,
            ApiKey.CREATE_ACLS,
            ApiKey.DELETE_ACLS,
            ApiKey.ALTER_CLIENT_QUOTAS,
            ApiKey.ALTER_USER_SCRAM_CREDENTIALS,
            ApiKey.ELECT_LEADERS,
            ApiKey.UPDATE_FEATURES,
            ApiKey.UNREGISTER_BROKER,
            ApiKey.DESCRIBE_QUORUM,
            ApiKey.ADD_RAFT_VOTER,
            ApiKey.REMOVE_RAFT_VOTER);

    private final ClientNetwork network;
    private final HostPort broker;
    private WaitDeadline begin;
    private WaitDeadline verdict;
    private boolean isOver;
    private Connection connection;
    private InFlightRequest<DescribeQuorumResponse> question;

    ControllerProbe(ClientNetwork network, HostPort broker, ApiMessage request) {
        this.network = network;
        this.broker = broker;
        begin = network.clock().deadlineIn(BEGIN_MS);
        verdict = network.clock().deadlineIn(VERDICT_MS);
        isOver = ApiKey.of(request.apiKey()).filter(FORWARDED::contains).isEmpty();
    }

    /** Goes on asking. Returns true at most once, if the broker answers but reaches no controller. */
    boolean findsNoController() {
        if (isOver || !begin.hasPassed()) {
            return false;
        }
        if (question == null) {
            connection = network.open(broker);
            question = connection.send(ClusterAdmin.quorumRequest(), Client.REQUEST_TIMEOUT_MS);
        }
        if (question.isDone() && question.failure() == null && !wasNotForwarded()) {
            askAgainLater();
            return false;
        }
        isOver = verdict.hasPassed();
        return isOver && connection.isReady() && (!question.isDone() || wasNotForwarded());
    }

    /** A controller that has just lost its majority still answers. */
    private void askAgainLater() {
        connection.close();
        question = null;
        begin = network.clock().deadlineIn(BEGIN_MS);
        verdict = network.clock().deadlineIn(VERDICT_MS);
    }

    private boolean wasNotForwarded() {
        return question.failure() == null
                && ErrorCategories.isTemporary(ErrorCode.of(question.response().errorCode()));
    }

    @Override
    public void close() {
        if (connection != null) {
            connection.close();
        }
    }
}
