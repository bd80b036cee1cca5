package io.barnabas.broker.clientmetrics;

import java.util.LinkedHashMap;
import java.util.Map;

import io.barnabas.broker.request.RequestContext;
import io.barnabas.protocol.Uuid;

/** What a broker knows about a client, under the names that subscriptions select by and that label its metrics. */
final class ClientIdentity {
    /** Clients choose most values, so this limits the time of a match and the size of the labels. */
    static final int MAX_CHARS = 1_024;

    private ClientIdentity() {}

    static Map<String, String> of(Uuid instanceId, RequestContext context) {
        var connection = context.connection();
        var identity = new LinkedHashMap<String, String>();
        identity.put("client_instance_id", instanceId.toString());
        identity.put("client_id", context.clientId());
        identity.put("client_software_name", connection.softwareName());
        identity.put("client_software_version", connection.softwareVersion());
        identity.put("client_source_address", connection.clientAddress().getHostAddress());
        identity.put("client_source_port", Integer.toString(connection.clientPort()));
        return identity;
    }

    /** The identity with the principal and this broker, and with long values cut off. */
    static Map<String, String> asLabels(Uuid instanceId, RequestContext context, int nodeId) {
        var labels = of(instanceId, context);
        labels.put("principal", context.principal().toString());
        labels.put("node_id", Integer.toString(nodeId));
        labels.replaceAll((name, value) -> value.substring(0, Math.min(value.length(), MAX_CHARS)));
        return labels;
    }
}
