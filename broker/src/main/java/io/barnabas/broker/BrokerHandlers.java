package io.barnabas.broker;

import java.util.ArrayList;

import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.controlplane.Cluster;
import io.barnabas.broker.controlplane.NodeConfig;
import io.barnabas.broker.controlplane.channel.AutoTopics;
import io.barnabas.broker.controlplane.channel.ControllerChannel;
import io.barnabas.broker.controlplane.channel.Forwarding;
import io.barnabas.broker.controlplane.channel.ProducerIds;
import io.barnabas.broker.groups.GroupCoordinator;
import io.barnabas.broker.groups.TransactionalCommits;
import io.barnabas.broker.handler.client.ApiVersionsHandler;
import io.barnabas.broker.handler.client.Features;
import io.barnabas.broker.handler.cluster.AddRaftVoterHandler;
import io.barnabas.broker.handler.cluster.DescribeClusterHandler;
import io.barnabas.broker.handler.cluster.DescribeQuorumHandler;
import io.barnabas.broker.handler.cluster.NodeReportHandler;
import io.barnabas.broker.handler.cluster.RemoveRaftVoterHandler;
import io.barnabas.broker.handler.cluster.UnregisterBrokerHandler;
import io.barnabas.broker.handler.cluster.UnregisterControllerHandler;
import io.barnabas.broker.handler.cluster.UpdateFeaturesHandler;
import io.barnabas.broker.handler.config.ConfigHandlers;
import io.barnabas.broker.handler.data.AlterReplicaLogDirsHandler;
import io.barnabas.broker.handler.data.CompactionProgressHandler;
import io.barnabas.broker.handler.data.DeleteRecordsHandler;
import io.barnabas.broker.handler.data.DescribeLogDirsHandler;
import io.barnabas.broker.handler.data.DescribeProducersHandler;
import io.barnabas.broker.handler.data.FetchHandler;
import io.barnabas.broker.handler.data.FetchSessions;
import io.barnabas.broker.handler.data.ListOffsetsHandler;
import io.barnabas.broker.handler.data.NearestReplicas;
import io.barnabas.broker.handler.data.OffsetForLeaderEpochHandler;
import io.barnabas.broker.handler.data.ProduceHandler;
import io.barnabas.broker.handler.group.GroupHandlers;
import io.barnabas.broker.handler.security.SecurityHandlers;
import io.barnabas.broker.handler.topic.AlterPartitionReassignmentsHandler;
import io.barnabas.broker.handler.topic.CreatePartitionsHandler;
import io.barnabas.broker.handler.topic.CreateTopicsHandler;
import io.barnabas.broker.handler.topic.DeleteTopicsHandler;
import io.barnabas.broker.handler.topic.DescribeTopicPartitionsHandler;
import io.barnabas.broker.handler.topic.ElectLeadersHandler;
import io.barnabas.broker.handler.topic.ListPartitionReassignmentsHandler;
import io.barnabas.broker.handler.topic.MetadataHandler;
import io.barnabas.broker.handler.transaction.TransactionHandlers;
import io.barnabas.broker.partition.Moves;
import io.barnabas.broker.partition.Partitions;
import io.barnabas.broker.replication.ReplicationThrottle;
import io.barnabas.broker.request.Authorizer;
import io.barnabas.broker.request.Handler;
import io.barnabas.broker.request.HandlerRegistry;
import io.barnabas.broker.request.UnsupportedLog;
import io.barnabas.broker.telemetry.Telemetry;
import io.barnabas.broker.transactions.MarkerWriter;
import io.barnabas.broker.transactions.PartitionVerifier;
import io.barnabas.broker.transactions.TransactionCoordinator;
import io.barnabas.storage.store.LogStore;

/** Lists the handlers. Each API has one handler, and ApiVersions advertises exactly the APIs in these lists. */
final class BrokerHandlers {
    private BrokerHandlers() {}

    /** The handlers for the broker's listeners. */
    static HandlerRegistry forClients(
            BrokerConfig config,
            NodeConfig nodeConfig,
            LogStore logs,
            Partitions partitions,
            ReplicationThrottle leaderThrottle,
            Moves moves,
            Cluster cluster,
            ControllerChannel controller,
            ProducerIds producerIds,
            GroupCoordinator groups,
            MarkerWriter markers,
            TransactionCoordinator transactions,
            PartitionVerifier verifier,
            BrokerEnvironment environment,
            Telemetry telemetry,
            Authorizer authorizer) {
        var timer = environment.timer();
        var clock = environment.clock();
        var readers = environment.readThreads();
        var forwarding = new Forwarding(controller, cluster, timer);
        var autoTopics = new AutoTopics(forwarding, config, clock);
        var sessions = new FetchSessions(
                config.intValue("max.incremental.fetch.session.cache.slots"),
                broker -> cluster.image().cluster().broker(broker) == null
                        ? 0
                        : partitions.all().size(),
                environment::newId);
        var unsupported = new UnsupportedLog(clock::nanoTime);
        var handlers = new ArrayList<Handler<?>>();
        handlers.add(new ProduceHandler(
                partitions,
                cluster,
                verifier,
                timer,
                clock,
                config.intValue("add.partitions.to.txn.retry.backoff.ms"),
                config.intValue("add.partitions.to.txn.retry.backoff.max.ms")));
        handlers.add(new FetchHandler(
                partitions,
                sessions,
                cluster,
                NearestReplicas.of(config, cluster),
                leaderThrottle,
                timer,
                clock,
                readers,
                config.fetchMaxBytes()));
        handlers.add(new ListOffsetsHandler(partitions, cluster, readers));
        handlers.add(new MetadataHandler(cluster, autoTopics, timer));
        handlers.addAll(GroupHandlers.all(
                groups, transactions, cluster, autoTopics, new TransactionalCommits(groups, partitions, verifier)));
        handlers.addAll(TransactionHandlers.all(
                transactions,
                markers,
                producerIds,
                groups,
                cluster,
                config.intValue("transaction.max.timeout.ms"),
                clock));
        handlers.add(
                new ApiVersionsHandler(() -> handlers, new Features(cluster::image, config.kraftVersion()), cluster));
        handlers.addAll(SecurityHandlers.ofBroker(unsupported));
        handlers.add(new CreateTopicsHandler(forwarding::forward));
        handlers.add(new DeleteTopicsHandler(forwarding::forward, cluster, config.booleanValue("delete.topic.enable")));
        handlers.add(new CompactionProgressHandler(partitions));
        handlers.add(new OffsetForLeaderEpochHandler(partitions, cluster));
        handlers.add(new DeleteRecordsHandler(partitions, cluster, timer));
        handlers.add(new AlterReplicaLogDirsHandler(moves, cluster));
        handlers.add(new DescribeLogDirsHandler(logs, cluster, readers));
        handlers.add(new CreatePartitionsHandler(forwarding::forward));
        handlers.add(new ElectLeadersHandler(forwarding::forward));
        handlers.add(new AlterPartitionReassignmentsHandler(forwarding::forward));
        handlers.add(new ListPartitionReassignmentsHandler(cluster));
        handlers.add(new DescribeQuorumHandler(forwarding::forward));
        handlers.add(new UpdateFeaturesHandler(forwarding::forward));
        handlers.add(new DescribeClusterHandler(cluster));
        handlers.add(new UnregisterBrokerHandler(forwarding::forward));
        handlers.add(new UnregisterControllerHandler(forwarding::forward));
        handlers.add(new AddRaftVoterHandler(forwarding::forward));
        handlers.add(new RemoveRaftVoterHandler(forwarding::forward));
        handlers.add(new DescribeProducersHandler(partitions, cluster));
        handlers.addAll(ConfigHandlers.ofBroker(nodeConfig, cluster, forwarding::forward, forwarding::forward));
        handlers.add(new DescribeTopicPartitionsHandler(cluster, config.intValue("max.request.partition.size.limit")));
        // This handler is not in the list for ApiVersions.
        var all = new ArrayList<>(handlers);
        all.add(new NodeReportHandler(
                telemetry, groups.rebalances(), () -> Build.read().version(), clock::nanoTime));
        return new HandlerRegistry(all, authorizer);
    }
}
