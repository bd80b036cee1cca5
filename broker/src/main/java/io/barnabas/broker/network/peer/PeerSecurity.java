package io.barnabas.broker.network.peer;

import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.network.tls.NodeTls;

/** How a node proves who it is to one listener of the other nodes. */
public final class PeerSecurity implements AutoCloseable {
    /** For a PLAINTEXT listener. */
    public static final PeerSecurity NONE = new PeerSecurity();

    private PeerSecurity() {}

    public static PeerSecurity toBrokers(BrokerConfig config, NodeTls tls) {
        return NONE;
    }

    public static PeerSecurity toControllers(BrokerConfig config, NodeTls tls) {
        return NONE;
    }

    @Override
    public void close() {}
}
