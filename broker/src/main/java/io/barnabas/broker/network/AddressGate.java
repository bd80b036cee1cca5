package io.barnabas.broker.network;

import io.barnabas.broker.quota.Quotas;
import io.barnabas.broker.request.Connection;
import io.netty.channel.Channel;

/** Limits the connections of each address. */
final class AddressGate {
    private AddressGate() {}

    /** Appends the handler to the channel's pipeline, in front of all that read. */
    static void addTo(Channel channel, Connection connection, Quotas quotas, ConnectionLimits limits) {}
}
