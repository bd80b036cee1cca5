package io.barnabas.broker.schema;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.schema.RegistryTransport.RestCall;
import io.barnabas.broker.schema.RegistryTransport.RestReply;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.ApiVersionsResponse;
import io.barnabas.protocol.message.SchemaRegistryCallRequest;
import io.barnabas.protocol.message.SchemaRegistryCallResponse;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Reaches the built-in registry over a connection to a broker. So it needs no second address, and the user's login and
 * TLS apply, of whatever kind they are. The time limits are those of the client. Not thread-safe.
 */
final class BrokerRegistryTransport implements RegistryTransport {
    private final Client client;
    private Optional<Integer> otherBroker = Optional.empty();

    BrokerRegistryTransport(Client client) {
        this.client = client;
    }

    /** A broker lists AppendSchemaLog if the built-in registry writes _schemas, and ReadSchemaLog if that exists. */
    boolean isInUse() {
        return isAtConnectedBroker()
                || client.supports(ApiKey.APPEND_SCHEMA_LOG, 0)
                || (client.supports(ApiKey.READ_SCHEMA_LOG, 0) && locate());
    }

    private boolean isAtConnectedBroker() {
        return hasRegistry(client.versionsOfAny());
    }

    /** The registry may run on some brokers only. */
    boolean locate() {
        if (otherBroker.isPresent() || isAtConnectedBroker()) {
            return true;
        }
        otherBroker = client.cluster().versions(client.brokerIds()).entrySet().stream()
                .filter(broker -> hasRegistry(broker.getValue()))
                .map(Map.Entry::getKey)
                .findFirst();
        return otherBroker.isPresent();
    }

    private static boolean hasRegistry(ApiVersionsResponse versions) {
        return versions.apiKeys().stream().anyMatch(api -> api.apiKey() == ApiKey.SCHEMA_REGISTRY_CALL.id());
    }

    @Override
    public RestReply send(RestCall call, AtomicInteger server) throws IOException {
        var request = new SchemaRegistryCallRequest()
                .method(call.method())
                .target(call.target())
                .body(call.json().getBytes(UTF_8));
        try {
            if (!locate()) {
                throw new IOException(
                        "No broker that answers has a schema registry. Start one with --schema-registry or schema.registry.listeners"
                                + (client.supports(ApiKey.APPEND_SCHEMA_LOG, 0)
                                        ? ", or run \"barnabas schema release\" if the cluster no longer uses its schemas."
                                        : ", or name another registry with --schema-registry URL."));
            }
            SchemaRegistryCallResponse response =
                    otherBroker.isPresent() ? client.ask(otherBroker.get(), request) : client.ask(request);
            Client.check(response.errorCode(), null);
            if (response.body().length > call.limits().maxBytes()) {
                throw call.tooLarge();
            }
            return new RestReply(response.status(), new String(response.body(), UTF_8));
        } catch (ApiException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    @Override
    public boolean isSilent(RestCall call) {
        return !locate();
    }

    @Override
    public String adviceOnRefusal() {
        return "Your user needs DESCRIBE on the topic of the subject.";
    }

    @Override
    public void close() {
        client.close();
    }
}
