package io.barnabas.broker.client;

import java.util.List;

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
            return client.brokers().stream()
                    .limit(1)
                    .map(broker -> List.of(Integer.toString(broker.nodeId())))
                    .flatMap(id -> new ConfigAdmin(client).describe(ConfigAdmin.Type.BROKER, id, false).stream())
                    .flatMap(result -> result.configs().stream())
                    .filter(config -> config.name().equals(KEY))
                    .mapToLong(config -> Long.parseLong(config.value()))
                    .findFirst()
                    .orElse(Long.MAX_VALUE);
        } catch (ApiException | NumberFormatException e) {
            // A producer may lack the right to read configs, and must still write.
            return Long.MAX_VALUE;
        }
    }
}
