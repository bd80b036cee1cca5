package io.barnabas.broker.mirror;

import java.util.function.BiFunction;
import java.util.function.IntFunction;

import io.barnabas.broker.client.connection.HostPort;
import io.barnabas.broker.controlplane.Cluster;
import io.barnabas.broker.controlplane.channel.ControllerChannel;
import io.barnabas.broker.partition.Partitions;
import io.barnabas.broker.peer.Peers;
import io.barnabas.broker.time.Timer;
import io.barnabas.metadata.image.MirrorSource;
import io.barnabas.storage.runtime.Clock;

/**
 * What a mirror needs from its broker.
 *
 * @param connector creates the connections to a source, given the addresses of its nodes
 * @param maxLagMs {@code replica.lag.time.max.ms}
 */
public record MirrorContext(
        Cluster cluster,
        Partitions partitions,
        ControllerChannel controller,
        BiFunction<MirrorSource, IntFunction<HostPort>, Peers> connector,
        Timer timer,
        Clock clock,
        long maxLagMs) {}
