package io.barnabas.compat.faults;

import java.util.HashMap;
import java.util.Map;

/** How clients get into a cluster. */
record Entrance(String bootstrapServers, Security security) {
    /** The settings of a client, which the caller may change. */
    Map<String, Object> of(Security.User user) {
        var settings = new HashMap<String, Object>(security.ofClient(user));
        settings.put("bootstrap.servers", bootstrapServers);
        settings.put("request.timeout.ms", 5_000);
        settings.put("reconnect.backoff.max.ms", 500);
        settings.put("socket.connection.setup.timeout.ms", 2_000);
        return settings;
    }
}
