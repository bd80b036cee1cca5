package io.barnabas.broker.client;

import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

import io.barnabas.broker.client.connection.ClientClock;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.ApiVersionsResponse;
import io.barnabas.protocol.wire.ApiMessage;

/** A cluster without sockets, whose nodes need no addresses and know all APIs. */
public interface InMemoryChannel extends ClusterChannel {
    /** Null if the node is silent. */
    ApiMessage answer(int nodeId, ApiMessage request);

    /** The node that gets the requests for any broker. */
    default int anyNode() {
        return 0;
    }

    /** A client with the limits of a command. */
    default Client client(ClientClock clock) {
        return new Client(this, clock, Client.Limits.patient(0, 10_000));
    }

    @Override
    default ApiMessage send(int nodeId, ApiMessage request) {
        int node = nodeId == ANY_NODE ? anyNode() : nodeId;
        return Optional.ofNullable(answer(node, request))
                .orElseThrow(
                        () -> new ApiException(ErrorCode.NETWORK_EXCEPTION, "Broker " + node + " does not answer."));
    }

    @Override
    default Map<Integer, ApiMessage> sendAll(Map<Integer, ? extends ApiMessage> requests) {
        Map<Integer, ApiMessage> responses = new TreeMap<>();
        requests.forEach((node, request) -> responses.put(node, answer(node, request)));
        responses.values().removeIf(Objects::isNull);
        return responses;
    }

    @Override
    default ApiVersionsResponse versions(int nodeId) {
        var apis = Stream.of(ApiKey.values())
                .map(api ->
                        new ApiVersionsResponse.ApiVersion().apiKey(api.id()).maxVersion(api.highestVersion()));
        return new ApiVersionsResponse().apiKeys(apis.toList());
    }

    @Override
    default void remember(int nodeId, String host, int port) {}

    @Override
    default boolean knows(int nodeId) {
        return nodeId >= 0;
    }
}
