package io.barnabas.broker.config;

import java.util.Optional;
import java.util.Set;

/** Checks a request to change a broker's configs against the TLS stores that the node has in use. Any thread. */
public interface TlsChangeCheck {
    /** For a node without listeners of its own, and for one that checks no configs of brokers. */
    TlsChangeCheck NONE = (next, keys, validateOnly) -> Optional.empty();

    /**
     * Returns the reason to refuse the request; empty if the listeners can use the stores. It waits for the disk.
     *
     * @param next the configuration that the node would have
     * @param keys those that the request names. Setting the location of a store again asks to read it again
     * @param validateOnly if false, a store that was asked for again is in use when this method returns
     */
    Optional<String> refusal(BrokerConfig next, Set<String> keys, boolean validateOnly);
}
