package io.barnabas.broker.client.producer;

import java.util.List;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.ConfigAdmin;
import io.barnabas.protocol.ApiException;

/** The largest request that the brokers accept. One of them is asked, once, when it is first needed. */
final class RequestLimit {
    static final String KEY = "socket.request.max.bytes";

    private final Client client;
    private long bytes;

    RequestLimit(Client client) {
        this.client = client;
    }

    /** Returns the largest long if the broker does not say. */
    long bytes() {
        if (bytes == 0) {
            bytes = ask();
        }
        return bytes;
    }

    private long ask() {
        try {
            return client.brokerIds().stream()
                    .limit(1)
                    .map(id -> client.configs().values(ConfigAdmin.Type.BROKER, List.of(id.toString()), KEY))
                    .flatMap(values -> values.values().stream())
                    .mapToLong(Long::parseLong)
                    .findFirst()
                    .orElse(Long.MAX_VALUE);
        } catch (ApiException | NumberFormatException e) {
            // A producer may lack the right to read configs, and must still write.
            return Long.MAX_VALUE;
        }
    }
}
