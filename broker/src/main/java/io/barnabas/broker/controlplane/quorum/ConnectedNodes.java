package io.barnabas.broker.controlplane.quorum;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

import io.barnabas.broker.request.RequestContext;

/**
 * The nodes that have an open connection to this controller. Such a node is running, whatever happens at the address
 * that it advertises. Any thread.
 */
public final class ConnectedNodes {
    private static final Pattern CLIENT_ID = Pattern.compile("controller-(?:client-)?([0-9]{1,10})");

    /** The node ids, by the id of the connection. */
    private final Map<Long, Long> nodes = new ConcurrentHashMap<>();

    /** The client id with which a node connects to controllers. */
    public static String clientId(int nodeId, boolean isController) {
        return (isController ? "controller-" : "controller-client-") + nodeId;
    }

    /** Counts the connection of a request until it closes, if the client id is that of a node. */
    public void add(RequestContext context) {
        var name = CLIENT_ID.matcher(context.clientId());
        var connection = context.connection();
        if (name.matches()) {
            connection.thread().execute(() -> {
                nodes.put(connection.id(), Long.parseLong(name.group(1)));
                connection.whenClosed(this, () -> nodes.remove(connection.id()));
            });
        }
    }

    public boolean contains(int nodeId) {
        return nodes.containsValue((long) nodeId);
    }
}
