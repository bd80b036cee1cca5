package io.barnabas.broker.handler.streams;

import java.util.List;

import io.barnabas.broker.controlplane.Cluster;
import io.barnabas.broker.groups.GroupCoordinator;
import io.barnabas.broker.groups.streams.StreamsGroups;
import io.barnabas.broker.groups.streams.TopologyTopics;
import io.barnabas.broker.request.Handler;

/** All handlers of this package. */
public final class StreamsHandlers {
    private StreamsHandlers() {}

    public static List<Handler<?>> all(
            GroupCoordinator coordinator, StreamsGroups streams, Cluster cluster, TopologyTopics topics) {
        return List.of(
                new StreamsGroupHeartbeatHandler(coordinator, streams, cluster, topics),
                new StreamsGroupDescribeHandler(coordinator, streams),
                new StreamsGroupTopologyDescriptionUpdateHandler(coordinator, streams));
    }
}
