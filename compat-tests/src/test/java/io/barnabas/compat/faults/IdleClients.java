package io.barnabas.compat.faults;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Clients that leak connections: they take every connection that the nodes allow, on both listeners, and send one request. */
final class IdleClients implements AutoCloseable {
    /** The {@code max.connections} of the nodes. It leaves room for the workloads. */
    static final int LIMIT = 100;

    private final List<Node> nodes;
    private final List<Probe> connections = new ArrayList<>();

    IdleClients(List<Node> nodes) {
        this.nodes = nodes;
    }

    /** Connects until each listener refuses. Call this again to take the connections that others have closed. */
    void fill() throws IOException {
        for (var node : nodes) {
            fill(node, Node.PORT);
            fill(node, Node.CONTROLLER_PORT);
        }
    }

    private void fill(Node node, int port) throws IOException {
        for (int i = 0; i <= LIMIT; i++) {
            var connection = Probe.connect(node, port, Security.User.IDLER);
            if (connection.isEmpty()) {
                return;
            }
            connections.add(connection.get());
        }
        throw new IOException("Port " + port + " of " + node + " accepts more than " + LIMIT + " connections");
    }

    @Override
    public void close() throws IOException {
        for (var connection : connections) {
            connection.close();
        }
    }
}
