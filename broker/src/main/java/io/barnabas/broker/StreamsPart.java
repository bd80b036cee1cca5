package io.barnabas.broker;

import java.util.List;

import io.barnabas.broker.controlplane.Cluster;
import io.barnabas.broker.controlplane.channel.Forwarding;
import io.barnabas.broker.groups.GroupCoordinator;
import io.barnabas.broker.groups.streams.StreamsGroups;
import io.barnabas.broker.groups.streams.TopologyTopics;
import io.barnabas.broker.handler.streams.StreamsHandlers;
import io.barnabas.broker.request.Handler;

/** The part of a broker that serves streams groups. */
final class StreamsPart {
    private StreamsPart() {}

    /** Adds streams groups to the coordinator, and returns their handlers. Precondition: no partition is online yet. */
    static List<Handler<?>> handlers(
            BrokerContext context, Cluster cluster, GroupCoordinator coordinator, Forwarding forwarding) {
        var streams = new StreamsGroups(context.nodeConfig(), cluster, coordinator);
        var topics = new TopologyTopics(forwarding, context.environment().clock());
        return StreamsHandlers.all(coordinator, streams, cluster, topics);
    }
}
