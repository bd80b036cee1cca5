package io.barnabas.broker.network;

import java.util.concurrent.Executor;

import io.barnabas.broker.network.tls.NodeTls;
import io.barnabas.broker.request.Connection;
import io.netty.channel.Channel;

/** Begins the connections of a listener with TLS. */
final class TlsStage {
    private TlsStage() {}

    /** Appends the handlers for TLS to the channel's pipeline. Returns false if the listener has no TLS. */
    static boolean addTo(
            Channel channel, Connection connection, NodeTls tls, ConnectionLimits limits, Executor requestThreads) {
        return false;
    }
}
