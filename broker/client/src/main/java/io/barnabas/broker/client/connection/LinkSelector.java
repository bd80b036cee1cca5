package io.barnabas.broker.client.connection;

import java.net.UnknownHostException;
import java.util.List;

/** Opens the links of one client, and waits for all of them at once. */
public interface LinkSelector extends AutoCloseable {
    /** Begins to connect, without TLS. */
    TransportLayer open(HostPort address, int connectMs) throws UnknownHostException;

    /** Those of the addresses that {@link #open} will not wait for, because their names were resolved in this time. */
    default List<HostPort> resolvedWithin(List<HostPort> addresses, int mostMs) {
        return addresses;
    }

    /** Waits until a link can advance, but no longer than this; with 0 not at all. */
    void select(int maxWaitMs);

    @Override
    void close();
}
