package io.barnabas.broker.network.tls;

import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.telemetry.Telemetry;
import io.barnabas.storage.runtime.Clock;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslHandler;

/** The certificates of a node. */
public final class NodeTls implements AutoCloseable {
    /** For listeners without TLS. */
    public static final NodeTls NONE = new NodeTls();

    private NodeTls() {}

    public static NodeTls of(BrokerConfig config, Telemetry telemetry, Clock clock) {
        return NONE;
    }

    /** The handler that secures a connection to a listener of another node; null if that listener has no TLS. */
    public SslHandler toPeer(String listenerName, ByteBufAllocator buffers, String host, int port) {
        return null;
    }

    /** @param current the node's configuration with its dynamic configs */
    public void reconfigure(BrokerConfig current) {}

    @Override
    public void close() {}
}
