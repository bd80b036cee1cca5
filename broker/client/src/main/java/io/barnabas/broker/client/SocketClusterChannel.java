package io.barnabas.broker.client;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;

import io.barnabas.broker.client.connection.ClientNetwork;
import io.barnabas.broker.client.connection.Connection;
import io.barnabas.broker.client.connection.HostPort;
import io.barnabas.broker.client.connection.InFlightRequest;
import io.barnabas.broker.client.connection.NodeConnections;
import io.barnabas.broker.client.connection.NodeConnections.Lane;
import io.barnabas.broker.client.security.ClientMechanism;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.ApiVersionsResponse;
import io.barnabas.protocol.wire.ApiMessage;

/**
 * Reaches a cluster through sockets, and waits for each response.
 *
 * @param names what to call a node in a sentence
 */
record SocketClusterChannel(
        ClientNetwork network, NodeConnections nodes, RetryPolicy patience, IntFunction<String> names)
        implements ClusterChannel {
    @Override
    public void remember(int nodeId, String host, int port) {
        nodes.remember(nodeId, host, port);
    }

    @Override
    public boolean knows(int nodeId) {
        return nodes.knows(nodeId);
    }

    @Override
    public ApiVersionsResponse versions(int nodeId) {
        return node(nodeId).supported();
    }

    @Override
    public Map<Integer, ApiMessage> sendAll(Map<Integer, ? extends ApiMessage> requests) {
        return sendRounds(List.of(requests)).get(0);
    }

    @Override
    public List<Map<Integer, ApiMessage>> sendRounds(List<? extends Map<Integer, ? extends ApiMessage>> rounds) {
        Map<Integer, Connection> connections = new HashMap<>();
        var sent = rounds.stream().map(round -> begin(round, connections)).toList();
        return sent.stream().map(round -> awaitAll(round, connections)).toList();
    }

    private Map<Integer, InFlightRequest<ApiMessage>> begin(
            Map<Integer, ? extends ApiMessage> requests, Map<Integer, Connection> connections) {
        Map<Integer, InFlightRequest<ApiMessage>> exchanges = new LinkedHashMap<>();
        requests.forEach((node, request) -> {
            if (nodes.knows(node)) {
                var exchange = new InFlightRequest<>(request, patience.limits().responseMs()).overlapping();
                exchanges.put(
                        node,
                        connections
                                .computeIfAbsent(node, id -> nodes.to(id, Lane.OTHER))
                                .send(exchange));
            }
        });
        return exchanges;
    }

    private Map<Integer, ApiMessage> awaitAll(
            Map<Integer, InFlightRequest<ApiMessage>> exchanges, Map<Integer, Connection> connections) {
        Map<Integer, ApiMessage> responses = new LinkedHashMap<>();
        exchanges.forEach((node, exchange) -> {
            await(connections.get(node), exchange::isDone);
            if (exchange.failure() == null || exchange.failure().error() != ErrorCode.NETWORK_EXCEPTION) {
                responses.put(node, exchange.response());
            }
        });
        return responses;
    }

    private Connection node(int nodeId) {
        network.clusterCheck().throwIfStopped();
        if (nodeId == ANY_NODE) {
            return nodes.any(patience.waiting(network));
        }
        var connection = nodes.to(nodeId, Lane.OTHER);
        await(connection, connection::isChecked);
        connection.throwRefusal();
        if (!connection.isChecked()) {
            throw new ApiException(
                    ErrorCode.NETWORK_EXCEPTION,
                    names.apply(nodeId) + " does not answer at " + connection.address() + ", its advertised address: "
                            + connection.failure() + ".");
        }
        return connection;
    }

    @Override
    public ApiMessage send(int nodeId, ApiMessage request) {
        var connection = node(nodeId);
        var exchange = connection.send(request, patience.limits().responseMs());
        try (var probe = new ControllerProbe(network, connection.address(), request)) {
            await(connection, () -> {
                if (!exchange.isDone() && probe.findsNoController()) {
                    missController(connection);
                }
                return exchange.isDone();
            });
        }
        return exchange.response();
    }

    @Override
    public boolean usesTls() {
        return network.security().usesTls();
    }

    @Override
    public List<ErrorCode> logIn(Optional<HostPort> listener, List<? extends ClientMechanism> logins) {
        if (listener.isEmpty() && network.security().mechanism().isEmpty()) {
            return ClusterChannel.super.logIn(listener, logins);
        }
        var address = listener.orElseGet(() -> node(ANY_NODE).address());
        var connections = logins.stream()
                .map(login -> network.open(address, network.security().withLogin(login)))
                .toList();
        var errors = connections.stream().map(this::awaitLogin).toList();
        connections.forEach(Connection::throwMismatch);
        return errors;
    }

    private ErrorCode awaitLogin(Connection connection) {
        try (connection) {
            await(connection, connection::isChecked);
            connection.throwRefusal();
            return connection.isChecked() ? ErrorCode.NONE : ErrorCode.NETWORK_EXCEPTION;
        } catch (ApiException refusal) {
            return refusal.error();
        }
    }

    private void missController(Connection connection) {
        if (patience.limits().connectMs() == 0) {
            connection.close();
            throw new ApiException(
                    ErrorCode.REQUEST_TIMED_OUT,
                    ControllerProbe.ABSENT + " The request may still take effect if one becomes active soon.");
        }
        patience.tell(ControllerProbe.ABSENT + " Waiting for one ...");
    }

    private void await(Connection connection, BooleanSupplier isDone) {
        var waiting = patience.waiting(network);
        while (connection.isOpen() && !isDone.getAsBoolean()) {
            if (!waiting.test(connection)) {
                connection.giveUp();
            }
        }
    }
}
