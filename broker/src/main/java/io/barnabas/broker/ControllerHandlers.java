package io.barnabas.broker;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

import io.barnabas.broker.balance.ReplicaMover;
import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.controlplane.Cluster;
import io.barnabas.broker.controlplane.NodeConfig;
import io.barnabas.broker.controlplane.channel.LocalControllerChannel;
import io.barnabas.broker.controlplane.lifecycle.SettingsConfirmation;
import io.barnabas.broker.controlplane.quorum.LockedOutNodes;
import io.barnabas.broker.controlplane.quorum.QuorumMember;
import io.barnabas.broker.handler.client.ApiVersionsHandler;
import io.barnabas.broker.handler.client.Features;
import io.barnabas.broker.handler.cluster.AlterMirrorHandler;
import io.barnabas.broker.handler.cluster.AlterMoveJobHandler;
import io.barnabas.broker.handler.cluster.DescribeControllersHandler;
import io.barnabas.broker.handler.cluster.DescribeMoveJobHandler;
import io.barnabas.broker.handler.cluster.DescribeQuorumHandler;
import io.barnabas.broker.handler.cluster.Observers;
import io.barnabas.broker.handler.cluster.QuorumDescription;
import io.barnabas.broker.handler.cluster.RestoreTopicHandler;
import io.barnabas.broker.handler.cluster.SchemaTopicHandler;
import io.barnabas.broker.handler.cluster.UnregisterBrokerHandler;
import io.barnabas.broker.handler.cluster.UnregisterControllerHandler;
import io.barnabas.broker.handler.cluster.UpdateFeaturesHandler;
import io.barnabas.broker.handler.config.ConfigHandlers;
import io.barnabas.broker.handler.controller.AbandonHistoryHandler;
import io.barnabas.broker.handler.controller.AllocateProducerIdsHandler;
import io.barnabas.broker.handler.controller.AlterBackupHandler;
import io.barnabas.broker.handler.controller.AlterPartitionHandler;
import io.barnabas.broker.handler.controller.AlterTierHandler;
import io.barnabas.broker.handler.controller.AssignReplicasToDirsHandler;
import io.barnabas.broker.handler.controller.BalanceReportHandler;
import io.barnabas.broker.handler.controller.BrokerHeartbeatHandler;
import io.barnabas.broker.handler.controller.BrokerRegistrationHandler;
import io.barnabas.broker.handler.controller.ChangePolicies;
import io.barnabas.broker.handler.controller.ControllerRegistrationHandler;
import io.barnabas.broker.handler.controller.DiskUsageHandler;
import io.barnabas.broker.handler.controller.ForwardToControllerHandler;
import io.barnabas.broker.handler.controller.FullLogDirsHandler;
import io.barnabas.broker.handler.controller.MetadataReadIndexHandler;
import io.barnabas.broker.handler.controller.ReplicaLogEndsHandler;
import io.barnabas.broker.handler.controller.ScopedCalls;
import io.barnabas.broker.handler.controller.StopMirrorHandler;
import io.barnabas.broker.handler.security.SecurityHandlers;
import io.barnabas.broker.handler.topic.AlterPartitionReassignmentsHandler;
import io.barnabas.broker.handler.topic.CreatePartitionsHandler;
import io.barnabas.broker.handler.topic.CreateTopicsHandler;
import io.barnabas.broker.handler.topic.DeleteTopicsHandler;
import io.barnabas.broker.handler.topic.ElectLeadersHandler;
import io.barnabas.broker.handler.topic.ListPartitionReassignmentsHandler;
import io.barnabas.broker.request.Authorizer;
import io.barnabas.broker.request.ControllerCall;
import io.barnabas.broker.request.Handler;
import io.barnabas.broker.request.HandlerRegistry;
import io.barnabas.broker.request.MutationCall;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.broker.security.principal.ForwardedPrincipals;
import io.barnabas.metadata.controller.Controller;
import io.barnabas.metadata.quorum.Quorum;
import io.barnabas.protocol.message.NodeReportResponse;
import io.barnabas.protocol.wire.ApiMessage;
import io.barnabas.storage.runtime.Clock;

/**
 * Lists the handlers of the controller. Brokers and admin clients reach these handlers on the controller listeners, and
 * the broker in the same process calls them directly.
 */
final class ControllerHandlers {
    private ControllerHandlers() {}

    /**
     * @param cluster the newest committed metadata
     * @param onNode called with the first request of each connection from another node
     * @param ofQuorum the handlers of requests between members of the metadata quorum
     */
    static HandlerRegistry all(
            BrokerConfig config,
            Controller controller,
            ReplicaMover balance,
            Supplier<CompletionStage<NodeReportResponse>> health,
            SettingsConfirmation settings,
            ChangePolicies policies,
            Quorum quorum,
            LockedOutNodes lockedOut,
            Cluster cluster,
            QuorumMember self,
            Clock clock,
            Authorizer authorizer,
            ForwardedPrincipals principals,
            Consumer<RequestContext> onNode,
            Consumer<Observers> onObservers,
            Handler<?>... ofQuorum) {
        var handlers = new ArrayList<Handler<?>>();
        handlers.add(ApiVersionsHandler.ofController(
                () -> handlers, new Features(cluster::image, config.kraftVersion()), cluster, onNode));
        var scoped = new ScopedCalls(controller, policies);
        handlers.add(new CreateTopicsHandler(scoped::createTopics));
        handlers.add(new DeleteTopicsHandler(
                new MutationCall<>(controller::deleteTopics), cluster, config.booleanValue("delete.topic.enable")));
        handlers.add(new CreatePartitionsHandler(scoped::createPartitions));
        handlers.add(new ElectLeadersHandler(call(controller::electLeaders)));
        handlers.add(new AlterPartitionReassignmentsHandler(call(controller::alterPartitionReassignments)));
        handlers.add(new ListPartitionReassignmentsHandler(cluster));
        handlers.addAll(ConfigHandlers.ofController(
                new NodeConfig(config),
                cluster,
                settings.confirming(scoped::alterConfigs),
                settings.confirming(scoped::incrementalAlterConfigs)));
        handlers.add(new DescribeControllersHandler(cluster, self, quorum::describe));
        var observers = new Observers(
                settings.observing(call(controller::heartbeat)),
                () -> controller.image().index(),
                clock);
        onObservers.accept(observers);
        handlers.add(
                new DescribeQuorumHandler(new QuorumDescription(quorum::describe, cluster, self, observers, clock)));
        handlers.add(new MetadataReadIndexHandler(quorum, controller::image));
        handlers.add(new UpdateFeaturesHandler(settings.confirming(call(controller::updateFeatures))));
        handlers.add(new BrokerRegistrationHandler(call(controller::registerBroker)));
        handlers.add(new BrokerHeartbeatHandler(observers));
        handlers.add(new UnregisterBrokerHandler(call(controller::unregisterBroker)));
        handlers.add(new UnregisterControllerHandler(call(controller::unregisterController)));
        handlers.add(new AlterPartitionHandler(call(controller::alterPartition)));
        handlers.add(new AllocateProducerIdsHandler(call(controller::allocateProducerIds)));
        handlers.add(new AssignReplicasToDirsHandler(call(controller::assignReplicasToDirs)));
        handlers.addAll(SecurityHandlers.ofController(config, controller, settings, cluster, clock, authorizer));
        handlers.add(new FullLogDirsHandler(call(controller::fullLogDirs)));
        handlers.add(new ReplicaLogEndsHandler(call(controller::replicaLogEnds)));
        handlers.add(new AlterTierHandler(call(controller::alterTier)));
        handlers.add(new AlterBackupHandler(call(controller::alterBackup)));
        handlers.add(new DiskUsageHandler(call(balance::report)));
        handlers.add(new BalanceReportHandler(
                balance::describe, quorum::roll, lockedOut::among, health, () -> new NodeReportResponse()
                        .clockNodeId(config.nodeId())
                        .clockMs(clock.nowMs())));
        handlers.add(new AlterMoveJobHandler((context, request) -> controller.alterMoveJob(
                request, clock.nowMs(), context.principal().text())));
        handlers.add(new DescribeMoveJobHandler(call(balance::describeJob)));
        handlers.add(new RestoreTopicHandler(call(controller::restoreTopic), config));
        handlers.add(new SchemaTopicHandler((context, request) ->
                controller.schemaTopic(request, context.principal().text())));
        handlers.add(new AbandonHistoryHandler(call(controller::abandonHistory)));
        handlers.add(new AlterMirrorHandler((context, request) -> controller.alterMirror(
                request, clock.nowMs(), context.principal().text())));
        handlers.add(new StopMirrorHandler((context, request) -> controller.stopMirror(request, clock.nowMs())));
        handlers.add(new ControllerRegistrationHandler(call(controller::registerController)));
        handlers.addAll(List.of(ofQuorum));
        var ofClients = new HandlerRegistry(handlers, authorizer);
        handlers.add(new ForwardToControllerHandler(
                new LocalControllerChannel(ofClients, () -> controller.image().index()),
                () -> controller.image().history(),
                principals));
        return new HandlerRegistry(handlers, authorizer);
    }

    /** The controller does not need the request context, because the handler has already authorised the client. */
    private static <Q extends ApiMessage, R extends ApiMessage> ControllerCall<Q, R> call(
            Function<Q, CompletionStage<R>> method) {
        return (context, request) -> method.apply(request);
    }
}
