package io.barnabas.compat.differential;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

import com.fasterxml.jackson.databind.JsonNode;
import io.barnabas.compat.cluster.ChildBroker;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiMessage;

import static org.junit.jupiter.api.Assertions.assertEquals;

/**
 * Sends requests about ACLs, users, quotas and tokens to one broker, and keeps the responses in a form that does not
 * depend on the order of hash tables, on random ids or on the time.
 */
final class SecuritySteps implements AutoCloseable {
    /** The listener on which these users log in with PLAIN. Each one's password is its name. */
    static final String USERS = "USERS";

    /** These lists follow the order of the request. Kafka orders all others by a hash table. */
    private static final Set<String> ORDERED = Set.of("CreateAcls.results", "DeleteAcls.filterResults");

    private final ChildBroker broker;
    private final Connection toBroker;
    private final Connection forChanges;
    private final Map<String, Connection> ofUsers = new HashMap<>();
    private final Map<String, String> aliases = new HashMap<>();
    private final List<String> lines = new ArrayList<>();

    /** @param onController whether the anonymous super user sends requests to the controller, if that serves them */
    SecuritySteps(ChildBroker broker, boolean onController) {
        this.broker = broker;
        toBroker = new Connection(broker.port());
        forChanges = onController ? new Connection(broker.controllerPort()) : toBroker;
    }

    /** Sends a request as a super user, and waits until the broker shows its changes. */
    void change(ApiMessage request, int version) {
        note(forChanges.exchange(request, (short) version), version);
        settle();
    }

    void describe(ApiMessage request, int version) {
        var connection = request instanceof DescribeAclsRequestData ? forChanges : toBroker;
        note(connection.exchange(request, (short) version), version);
    }

    ApiMessage as(String user, ApiMessage request, int version) {
        var response = ofUsers.computeIfAbsent(user, this::logIn).exchange(request, (short) version);
        note(response, version);
        settle();
        return response;
    }

    /** Notes whether the broker closes the connection instead of responding. */
    void malformed(ApiMessage request, int version) {
        try (var connection = new Connection(broker.port())) {
            connection.send(request, (short) version);
            lines.add("closed: " + (connection.receiveFrame() == null));
        }
    }

    private Connection logIn(String user) {
        var connection = new Connection(broker.port(USERS));
        connection.exchange(new SaslHandshakeRequestData().setMechanism("PLAIN"), (short) 1);
        var login = new SaslAuthenticateRequestData()
                .setAuthBytes(("\0" + user + "\0" + user).getBytes(StandardCharsets.UTF_8));
        assertEquals(0, ((SaslAuthenticateResponseData) connection.exchange(login, (short) 2)).errorCode());
        return connection;
    }

    /**
     * Kafka's brokers respond before they have applied a change, and apply quotas before ACLs and tokens. Once a second
     * later change shows, all parts of the first have been applied.
     */
    private void settle() {
        var entry = QuotaScenarios.entry(QuotaScenarios.entity("client-id", "marker"), "producer_byte_rate", 1e9);
        var filter = QuotaScenarios.filter(QuotaScenarios.component("client-id", 0, "marker"));
        for (boolean remove : List.of(false, true)) {
            entry.ops().get(0).setRemove(remove);
            toBroker.exchange(QuotaScenarios.alter(entry), (short) 1);
            Session.await("the broker has the change", () -> {
                var found = (DescribeClientQuotasResponseData) toBroker.exchange(filter, (short) 1);
                return found.entries().isEmpty() == remove;
            });
        }
    }

    private void note(ApiMessage response, int version) {
        var api = ApiMessageType.fromApiKey(response.apiKey()).name;
        lines.add(api + " v" + version + ": " + stable(api, "", Transcript.json(response, (short) version)));
    }

    private String stable(String api, String field, JsonNode node) {
        if (node.isObject()) {
            return node.properties().stream()
                    .map(each -> each.getKey() + "=" + stable(api, each.getKey(), each.getValue()))
                    .collect(Collectors.joining(", ", "{", "}"));
        } else if (node.isArray()) {
            var elements = new ArrayList<String>();
            node.forEach(element -> elements.add(stable(api, field, element)));
            if (!ORDERED.contains(api + "." + field)) {
                Collections.sort(elements);
            }
            return elements.toString();
        } else if (field.contains("Timestamp") && node.asLong() > 0) {
            // The scenarios ask for whole hours, or for times that round to now.
            return Math.round((node.asLong() - System.currentTimeMillis()) / 3_600_000.0) + " h";
        } else if ((field.equals("tokenId") || field.equals("hmac"))
                && !node.asText().isEmpty()) {
            return aliases.computeIfAbsent(
                    node.asText(), drawn -> drawn.length() + " characters, no. " + aliases.size());
        }
        // The name of an ACL's resource may be the id of a token.
        return aliases.getOrDefault(node.asText(), node.toString());
    }

    List<String> lines() {
        return List.copyOf(lines);
    }

    @Override
    public void close() {
        ofUsers.values().forEach(Connection::close);
        forChanges.close();
        toBroker.close();
    }
}
