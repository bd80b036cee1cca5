package io.barnabas.broker.client.connection;

import java.net.UnknownHostException;

/** Opens the links of one client, and waits for all of them at once. */
public interface LinkSelector extends AutoCloseable {
    /** Begins to connect, without TLS. */
    TransportLayer open(HostPort address, int connectMs) throws UnknownHostException;

    /** Waits until a link can advance, but no longer than this; with 0 not at all. */
    void select(int maxWaitMs);

    @Override
    void close();
}
