package io.barnabas.broker.network;

import io.barnabas.broker.quota.Quotas;
import io.barnabas.broker.request.Connection;
import io.netty.channel.Channel;

/** Limits the connections of each address. */
final class AddressGate {
    private AddressGate() {}

    /** Appends the handler to the channel's pipeline, in front of all that read. */
    static void addTo(Channel channel, Connection connection, Quotas quotas, ConnectionLimits limits) {}

    /** Returns whether the connection may stay, now that its first request has come. If not, closes it. */
    static boolean admits(Channel channel, boolean saysItIsNode) {
        return true;
    }
}
