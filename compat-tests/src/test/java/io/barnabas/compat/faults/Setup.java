package io.barnabas.compat.faults;

import java.util.Map;

/** The kind of cluster that a fault needs. */
enum Setup {
    PLAIN(Map.of()),
    FEW_CONNECTIONS(Map.of("max.connections", Integer.toString(IdleClients.LIMIT))),
    /** Every listener is behind a proxy. The timeouts are much longer than the restart of a proxy. */
    PROXIES(Map.of(
            "broker.session.timeout.ms", "9000",
            "controller.quorum.fetch.timeout.ms", "9000",
            "replica.lag.time.max.ms", "9000"));

    private final Map<String, String> settings;

    Setup(Map<String, String> settings) {
        this.settings = settings;
    }

    Map<String, String> settings() {
        return settings;
    }
}
