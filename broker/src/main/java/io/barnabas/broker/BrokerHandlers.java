package io.barnabas.broker;

import java.util.ArrayList;

import io.barnabas.broker.controlplane.channel.Forwarding;
import io.barnabas.broker.handler.client.ApiVersionsHandler;
import io.barnabas.broker.handler.client.Features;
import io.barnabas.broker.handler.cluster.AddRaftVoterHandler;
import io.barnabas.broker.handler.cluster.AlterMirrorHandler;
import io.barnabas.broker.handler.cluster.AlterMoveJobHandler;
import io.barnabas.broker.handler.cluster.DescribeClusterHandler;
import io.barnabas.broker.handler.cluster.DescribeMoveJobHandler;
import io.barnabas.broker.handler.cluster.DescribeQuorumHandler;
import io.barnabas.broker.handler.cluster.RemoveRaftVoterHandler;
import io.barnabas.broker.handler.cluster.SchemaTopicHandler;
import io.barnabas.broker.handler.cluster.UnregisterBrokerHandler;
import io.barnabas.broker.handler.cluster.UnregisterControllerHandler;
import io.barnabas.broker.handler.cluster.UpdateFeaturesHandler;
import io.barnabas.broker.handler.config.ConfigHandlers;
import io.barnabas.broker.handler.security.SecurityHandlers;
import io.barnabas.broker.handler.topic.AlterPartitionReassignmentsHandler;
import io.barnabas.broker.handler.topic.CreatePartitionsHandler;
import io.barnabas.broker.handler.topic.CreateTopicsHandler;
import io.barnabas.broker.handler.topic.DeleteTopicsHandler;
import io.barnabas.broker.handler.topic.DescribeTopicPartitionsHandler;
import io.barnabas.broker.handler.topic.ElectLeadersHandler;
import io.barnabas.broker.handler.topic.ListPartitionReassignmentsHandler;
import io.barnabas.broker.handler.topic.MetadataHandler;
import io.barnabas.broker.request.Authorizer;
import io.barnabas.broker.request.Handler;
import io.barnabas.broker.request.HandlerInvoker;
import io.barnabas.broker.request.HandlerRegistry;

/** Collects the handlers of the parts, and adds those that only read the metadata or call the controller. */
final class BrokerHandlers {
    private BrokerHandlers() {}

    /** The handlers for the broker's listeners. */
    static HandlerRegistry forClients(BrokerContext context, BrokerParts parts, Authorizer authorizer) {
        var config = context.config();
        var cluster = parts.replicas().cluster();
        var timer = context.environment().timer();
        var clock = context.environment().clock();
        var forwarding = new Forwarding(context.controller(), cluster, timer);
        context.telemetry().declareFixed(forwarding::listMetrics);
        var handlers = new ArrayList<Handler<?>>();
        var unlisted = new ArrayList<Handler<?>>();
        var shared = new HandlerContext(
                forwarding, parts.autoTopics(), parts.transactions().verifier());
        for (var part : parts.all()) {
            handlers.addAll(part.handlers(shared));
            unlisted.addAll(part.unlistedHandlers(shared));
        }
        handlers.add(new MetadataHandler(cluster, parts.autoTopics(), timer));
        handlers.add(
                new ApiVersionsHandler(() -> handlers, new Features(cluster::image, config.kraftVersion()), cluster));
        handlers.addAll(SecurityHandlers.ofBroker(config, forwarding, cluster, clock, authorizer));
        handlers.add(new CreateTopicsHandler(forwarding::forward));
        handlers.add(new DeleteTopicsHandler(forwarding::forward, cluster, config.booleanValue("delete.topic.enable")));
        handlers.add(new CreatePartitionsHandler(forwarding::forward));
        handlers.add(new ElectLeadersHandler(forwarding::forward));
        handlers.add(new AlterPartitionReassignmentsHandler(forwarding::forward));
        handlers.add(new ListPartitionReassignmentsHandler(cluster));
        handlers.add(new DescribeQuorumHandler(forwarding::forward));
        handlers.add(new UpdateFeaturesHandler(forwarding::forward));
        handlers.add(new DescribeClusterHandler(cluster));
        handlers.add(new UnregisterBrokerHandler(forwarding::forward));
        handlers.add(new UnregisterControllerHandler(forwarding::forward));
        handlers.add(new AlterMirrorHandler(forwarding::forward));
        handlers.add(new SchemaTopicHandler(forwarding::forward));
        handlers.add(new AddRaftVoterHandler(forwarding::forward));
        handlers.add(new RemoveRaftVoterHandler(forwarding::forward));
        handlers.addAll(ConfigHandlers.ofBroker(
                context.nodeConfig(),
                context.environment().tlsChanges(),
                cluster,
                forwarding::forward,
                forwarding::forward));
        handlers.add(new DescribeTopicPartitionsHandler(cluster, config.intValue("max.request.partition.size.limit")));
        unlisted.add(new AlterMoveJobHandler(forwarding::forward));
        unlisted.add(new DescribeMoveJobHandler(forwarding::forward));
        var all = new ArrayList<>(handlers);
        all.addAll(unlisted);
        return new HandlerRegistry(
                all, authorizer, parts.faults().map(FaultsPart::invoker).orElse(HandlerInvoker.DIRECT));
    }
}
