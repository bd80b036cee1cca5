package io.barnabas.broker;

import java.util.List;

import io.barnabas.broker.controlplane.Cluster;
import io.barnabas.broker.groups.GroupCoordinator;
import io.barnabas.broker.groups.streams.StreamsGroups;
import io.barnabas.broker.groups.streams.TopologyTopics;
import io.barnabas.broker.handler.streams.StreamsHandlers;
import io.barnabas.broker.request.Handler;

/** The part of a broker that serves streams groups. */
final class StreamsPart implements BrokerPart {
    private final BrokerContext context;
    private final Cluster cluster;
    private final GroupCoordinator coordinator;

    StreamsPart(BrokerContext context, Cluster cluster, GroupCoordinator coordinator) {
        this.context = context;
        this.cluster = cluster;
        this.coordinator = coordinator;
    }

    /** Adds streams groups to the coordinator, and returns their handlers. */
    @Override
    public List<Handler<?>> handlers(HandlerContext shared) {
        var streams = new StreamsGroups(context.nodeConfig(), cluster, coordinator);
        var topics =
                new TopologyTopics(shared.forwarding(), context.environment().clock());
        return StreamsHandlers.all(coordinator, streams, cluster, topics);
    }
}
