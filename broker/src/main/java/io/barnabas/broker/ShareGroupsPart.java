package io.barnabas.broker;

import java.util.List;

import io.barnabas.broker.config.EffectiveGroupConfigs;
import io.barnabas.broker.controlplane.GroupTypes;
import io.barnabas.broker.coordinator.group.share.ShareGroupConfig;
import io.barnabas.broker.coordinator.group.share.ShareProtocol;
import io.barnabas.broker.coordinator.group.share.StateWork;
import io.barnabas.broker.coordinator.group.state.ConsumerGroupConfig.Pace;
import io.barnabas.broker.groups.GroupCoordinator;
import io.barnabas.broker.handler.group.ShareGroupHandlers;
import io.barnabas.broker.request.Handler;
import io.barnabas.broker.share.groups.LatestOffsets;
import io.barnabas.broker.share.groups.ShareOffsetLookup;
import io.barnabas.broker.share.groups.StateCalls;
import io.barnabas.broker.share.state.ShareStates;

/** The part of a broker that adds share groups to the group coordinator. */
final class ShareGroupsPart implements BrokerPart {
    private final List<Handler<?>> handlers;

    ShareGroupsPart(BrokerContext context, ReplicasPart replicas, GroupCoordinator coordinator, ShareStates states) {
        var cluster = replicas.cluster();
        var settings = new EffectiveGroupConfigs(context.nodeConfig()::at);
        var config = new ShareGroupConfig(
                context.config().intValue("group.share.max.size"), id -> pace(settings.of(id, cluster.image())));
        coordinator.addProtocol(parts -> new ShareProtocol(parts, config));
        coordinator.onEffect(StateWork.class, new StateCalls(coordinator, states)::make);
        var types = new GroupTypes(context.config());
        var offsets = new ShareOffsetLookup(
                cluster, states, new LatestOffsets(cluster, replicas.partitions(), context.peers()));
        handlers = ShareGroupHandlers.all(
                coordinator, () -> types.refusalOfShareGroups(cluster.image()), cluster, offsets);
    }

    private static Pace pace(EffectiveGroupConfigs.Values values) {
        return new Pace(
                values.intValue("share.session.timeout.ms"),
                values.intValue("share.heartbeat.interval.ms"),
                values.intValue("share.assignment.interval.ms"));
    }

    @Override
    public List<Handler<?>> handlers(HandlerContext shared) {
        return handlers;
    }
}
