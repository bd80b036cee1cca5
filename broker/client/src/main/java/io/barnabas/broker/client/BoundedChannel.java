package io.barnabas.broker.client;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.function.Supplier;

import io.barnabas.broker.client.connection.WaitDeadline;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.ApiVersionsResponse;
import io.barnabas.protocol.wire.ApiMessage;

/** The channel of {@link Client#bounded}. */
record BoundedChannel(
        ClusterChannel channel, RetryPolicy patience, int answerMs, WaitDeadline deadline, IntPredicate isSkipped)
        implements ClusterChannel {
    /** Enough to replace a connection that a broker has closed. */
    static final int RETRY_MS = 500;

    @Override
    public ApiMessage send(int nodeId, ApiMessage request) {
        refuseSkipped(nodeId);
        return inTime(() -> channel.send(nodeId, request));
    }

    @Override
    public Map<Integer, ApiMessage> sendAll(Map<Integer, ? extends ApiMessage> requests) {
        return sendRounds(List.of(requests)).get(0);
    }

    @Override
    public List<Map<Integer, ApiMessage>> sendRounds(List<? extends Map<Integer, ? extends ApiMessage>> rounds) {
        var asked = rounds.stream()
                .map(round -> new TreeMap<Integer, ApiMessage>(round))
                .toList();
        asked.forEach(round -> round.keySet().removeIf(isSkipped::test));
        return inTime(() -> channel.sendRounds(asked));
    }

    @Override
    public ApiVersionsResponse versions(int nodeId) {
        refuseSkipped(nodeId);
        return inTime(() -> channel.versions(nodeId));
    }

    @Override
    public boolean usesTls() {
        return channel.usesTls();
    }

    @Override
    public void remember(int nodeId, String host, int port) {
        channel.remember(nodeId, host, port);
    }

    @Override
    public boolean knows(int nodeId) {
        return channel.knows(nodeId);
    }

    private void refuseSkipped(int nodeId) {
        if (nodeId != ANY_NODE && isSkipped.test(nodeId)) {
            throw new ApiException(ErrorCode.NETWORK_EXCEPTION, "Broker " + nodeId + " does not answer.");
        }
    }

    private <T> T inTime(Supplier<T> exchange) {
        if (deadline.hasPassed()) {
            throw new ApiException(ErrorCode.REQUEST_TIMED_OUT, "The cluster took too long for earlier requests.");
        }
        return patience.quietly(
                Client.Limits.once(deadline.leftMs(answerMs)),
                () -> patience.retrying(exchange, result -> false, error -> false));
    }
}
