package io.barnabas.broker.client.admin;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.connection.ClientNetwork;
import io.barnabas.broker.client.connection.Connection;
import io.barnabas.broker.client.connection.HostPort;
import io.barnabas.broker.client.connection.InFlightRequest;
import io.barnabas.broker.client.connection.NodeConnections;
import io.barnabas.protocol.message.MetadataResponse;

/** Tries the advertised addresses of brokers, all at the same time. */
public record AddressProbe(Client client, int answerMs) {
    /**
     * A probe that has failed.
     *
     * @param phrase says why this cluster does not answer at an address
     * @param hangs whether something accepts connections there, and then stays silent
     */
    public record ProbeFailure(String phrase, boolean hangs) {}

    /** Has an entry for each broker at whose address this cluster does not answer. */
    public SortedMap<Integer, ProbeFailure> failures(Map<Integer, HostPort> addresses) {
        var connections = new TreeMap<Integer, Connection>();
        var questions = new TreeMap<Integer, InFlightRequest<MetadataResponse>>();
        addresses.forEach((id, address) -> {
            client.nodes().remember(id, address.host(), address.port());
            connections.put(id, client.nodes().to(id, NodeConnections.Lane.OTHER));
            questions.put(id, connections.get(id).send(Client.metadataRequest(List.of(), false), answerMs));
        });
        var deadline = client.clock().deadlineIn(answerMs);
        while (!deadline.hasPassed() && !questions.values().stream().allMatch(InFlightRequest::isDone)) {
            client.network().poll(ClientNetwork.TICK_MS);
        }
        var failures = new TreeMap<Integer, ProbeFailure>();
        questions.forEach((id, question) -> {
            var connection = connections.get(id);
            if (!question.isDone()) {
                connection.giveUp();
            }
            if (question.failure() != null) {
                var reason = Objects.requireNonNullElse(
                        connection.failure(), question.failure().getMessage());
                failures.put(id, new ProbeFailure(reason.replaceFirst("\\.$", ""), connection.hasHung()));
            }
        });
        return failures;
    }
}
