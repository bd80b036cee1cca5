package io.barnabas.broker;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Stream;

import io.barnabas.broker.admin.AdminEndpoints;
import io.barnabas.broker.admin.ElectionMetrics;
import io.barnabas.broker.admin.Health;
import io.barnabas.broker.admin.LogMetrics;
import io.barnabas.broker.admin.NodeStatus;
import io.barnabas.broker.admin.ReplicationMetrics;
import io.barnabas.broker.client.HostPort;
import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.controlplane.Cluster;
import io.barnabas.broker.controlplane.NodeConfig;
import io.barnabas.broker.controlplane.channel.AutoTopics;
import io.barnabas.broker.controlplane.channel.ControllerChannel;
import io.barnabas.broker.controlplane.channel.ProducerIds;
import io.barnabas.broker.controlplane.lifecycle.BrokerLifecycle;
import io.barnabas.broker.controlplane.lifecycle.DirectoryAssignments;
import io.barnabas.broker.controlplane.lifecycle.FullDisks;
import io.barnabas.broker.controlplane.lifecycle.MissingReplicas;
import io.barnabas.broker.controlplane.lifecycle.RefusedBrokerException;
import io.barnabas.broker.controlplane.lifecycle.Registration;
import io.barnabas.broker.controlplane.publisher.ChangeLogger;
import io.barnabas.broker.controlplane.publisher.Compaction;
import io.barnabas.broker.controlplane.publisher.Cordons;
import io.barnabas.broker.controlplane.publisher.MetadataPublisher;
import io.barnabas.broker.controlplane.publisher.PartitionReconciler;
import io.barnabas.broker.controlplane.publisher.ReplicationQuotas;
import io.barnabas.broker.controlplane.quorum.NodeIdentity;
import io.barnabas.broker.groups.GroupCoordinator;
import io.barnabas.broker.groupview.GroupFamilies;
import io.barnabas.broker.groupview.GroupPages;
import io.barnabas.broker.groupview.Lags;
import io.barnabas.broker.groupview.LeaderWatermarks;
import io.barnabas.broker.history.Abandonment;
import io.barnabas.broker.history.HistoryCheck;
import io.barnabas.broker.history.PositionWriter;
import io.barnabas.broker.partition.Maintenance;
import io.barnabas.broker.partition.Moves;
import io.barnabas.broker.partition.Partitions;
import io.barnabas.broker.partition.Workers;
import io.barnabas.broker.peer.Peers;
import io.barnabas.broker.replication.IntendedLeader;
import io.barnabas.broker.replication.ReplicaFetchSettings;
import io.barnabas.broker.replication.ReplicaFetchers;
import io.barnabas.broker.replication.ReplicationThrottle;
import io.barnabas.broker.request.Authorizer;
import io.barnabas.broker.request.HandlerRegistry;
import io.barnabas.broker.telemetry.Telemetry;
import io.barnabas.broker.transactions.ClusterMarkerWriter;
import io.barnabas.broker.transactions.ClusterTransactionPartitions;
import io.barnabas.broker.transactions.HangingTransactions;
import io.barnabas.broker.transactions.LocalMarkerWriter;
import io.barnabas.broker.transactions.PartitionVerifier;
import io.barnabas.broker.transactions.TransactionCoordinator;
import io.barnabas.broker.transactions.TransactionFamilies;
import io.barnabas.broker.web.Site;
import io.barnabas.broker.web.WebPageEntrance;
import io.barnabas.metadata.controller.CommittedMetadata;
import io.barnabas.metadata.image.MetadataChange;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.AllocateProducerIdsRequest;
import io.barnabas.storage.dir.LogDirectory;
import io.barnabas.storage.store.LogStore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The broker part of a node: logs, partitions, coordinators, and the handlers for clients. Its threads, disks and
 * listeners come from a {@link BrokerEnvironment}. The methods are called in this order, by the thread that starts the
 * node: {@link #openLogs}, {@link #join}, {@link #serve}, {@link #close}. Only {@code close} may be called earlier.
 */
public final class BrokerServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerServer.class);
    private static final long SHUTDOWN_WAIT_MS = 5_000;
    private static final long FLUSH_CHECK_MS = 1_000;

    private final BrokerConfig config;
    private final NodeConfig nodeConfig;
    private final BrokerEnvironment environment;
    private final Telemetry telemetry;
    private final Authorizer authorizer;
    private final StartedParts parts = new StartedParts();
    private volatile boolean serving;

    private RecoveringLogs recovering;
    private NodeIdentity identity;

    // Set by join().
    private LogStore logs;
    private Peers peers;
    private Partitions partitions;
    private Compaction compaction;
    private Cluster cluster;
    private volatile BrokerLifecycle lifecycle;
    private DirectoryAssignments assignments;
    private FullDisks fullDisks;
    private Moves moves;
    private ReplicaFetchers replication;
    /** Limits how fast followers copy from this broker. */
    private ReplicationThrottle leaderThrottle;

    private GroupCoordinator groups;
    private MissingReplicas missing;
    private TransactionCoordinator transactions;
    private PartitionVerifier verifier;
    private HangingTransactions hangingTransactions;
    private HandlerRegistry handlers;

    /**
     * @param environment closed by this object
     * @param authorizer decides what clients may do
     */
    public BrokerServer(
            BrokerConfig config, BrokerEnvironment environment, Telemetry telemetry, Authorizer authorizer) {
        this.config = config;
        this.nodeConfig = new NodeConfig(config);
        this.environment = environment;
        this.telemetry = telemetry;
        this.authorizer = authorizer;
    }

    /**
     * Starts to open the logs in the background. Logs that need the metadata for their recovery wait for {@link #join}.
     *
     * @param onFatalDiskFailure called when the last log directory, or the one with the cluster metadata, has failed
     */
    public void openLogs(NodeIdentity identity, Runnable onFatalDiskFailure) {
        this.identity = identity;
        recovering = new RecoveringLogs(config, nodeConfig, identity.clusterId(), environment, onFatalDiskFailure);
    }

    /**
     * Creates all parts as soon as the logs are open, and registers this broker with the controller. The stage completes
     * once the controller has unfenced the broker, and its partitions have caught up with the metadata. It fails with
     * {@link RefusedBrokerException} if the controller refuses to register this broker, or if the metadata has
     * another history than the logs.
     *
     * @param metadata the committed metadata that this node follows. The metadata on its disk must be loaded already
     */
    public CompletionStage<Void> join(CommittedMetadata metadata, ControllerChannel controller) {
        boolean abandons;
        try {
            abandons = new HistoryCheck(config, environment.disk(), metadata.image()).abandons();
        } catch (RefusedBrokerException e) {
            return CompletableFuture.failedFuture(e);
        }
        logs = recovering.await(metadata::image);
        return abandons
                ? Abandonment.ask(config.nodeId(), logs, metadata, controller)
                        .thenComposeAsync(done -> register(metadata, controller), environment.readThreads())
                : register(metadata, controller);
    }

    private CompletionStage<Void> register(CommittedMetadata metadata, ControllerChannel controller) {
        logs.beginWriting();
        var timer = environment.timer();
        var clock = environment.clock();
        var readers = environment.readThreads();
        var workers = new Workers(
                environment.workerCount(), environment.ioThreads(), environment.flushThreads(), logs::newGroupCommit);
        peers = environment.connectTo(identity.clusterId(), broker -> addressOf(broker, metadata.image()));
        leaderThrottle = new ReplicationThrottle(clock);
        replication = parts.add(new ReplicaFetchers(
                ReplicaFetchSettings.of(config, () -> lifecycle.epoch()),
                new IntendedLeader(peers, metadata::image),
                broker -> activeEpochOf(broker, metadata.image()),
                request -> controller.ask(request).thenApply(ControllerChannel.Answer::response),
                timer,
                clock,
                telemetry));
        partitions = new Partitions(workers, logs, telemetry, replication);
        replication.watch(partitions);
        cluster = new Cluster(config.nodeId(), identity.clusterId(), workers::settled, partitions::isOffline);
        var incarnationId = environment.newId();
        lifecycle = new BrokerLifecycle(
                controller,
                () -> metadata.image().index(),
                timer,
                clock,
                Registration.of(config, identity, incarnationId, environment.advertisedListeners())
                        .previousBrokerEpoch(logs.lastBrokerEpoch()),
                config.longValue("broker.heartbeat.interval.ms"),
                config.intValue("initial.broker.registration.timeout.ms"),
                () -> ids(logs.offline()),
                () -> ids(logs.cordoned()));
        groups = GroupCoordinator.start(nodeConfig, cluster, partitions, readers, timer, clock, environment::newId);
        var producerIds = new ProducerIds(() -> controller
                .ask(new AllocateProducerIdsRequest().brokerId(config.nodeId()).brokerEpoch(lifecycle.epoch()))
                .thenApply(answer -> ProducerIds.Block.of(answer.response())));
        var markers = new LocalMarkerWriter(partitions, GroupCoordinator.TOPIC, groups::endTransaction);
        transactions = TransactionCoordinator.start(
                config,
                cluster,
                metadata::image,
                partitions,
                new ClusterMarkerWriter(cluster, peers, markers),
                producerIds::take,
                readers,
                timer,
                clock);
        assignments = new DirectoryAssignments(
                config.nodeId(), lifecycle::epoch, metadata::image, controller, timer, readers);
        fullDisks = new FullDisks(
                config.nodeId(),
                lifecycle::epoch,
                logs,
                controller,
                timer,
                config.longValue("broker.heartbeat.interval.ms"),
                readers);

        moves = parts.add(new Moves(logs, partitions, moveThreads(), assignments::report));
        compaction = config.booleanValue("log.cleaner.enable")
                ? parts.add(new Compaction(logs, partitions, nodeConfig))
                : null;
        parts.add(new Maintenance(logs, partitions, maintenancePeriods(), timer, environment.threads()));
        verifier = new PartitionVerifier(
                new ClusterTransactionPartitions(cluster, peers, transactions),
                config.booleanValue("transaction.partition.verification.enable"));
        handlers = BrokerHandlers.forClients(
                config,
                nodeConfig,
                logs,
                partitions,
                leaderThrottle,
                moves,
                cluster,
                controller,
                producerIds,
                groups,
                markers,
                transactions,
                verifier,
                environment,
                telemetry,
                authorizer);
        logs.checkSpace();
        missing = MissingReplicas.among(metadata.image(), config.nodeId(), logs);
        missing.markOffline(logs, partitions);
        var position = parts.add(new PositionWriter(logs, readers));
        metadata.listen(parts.add(metadataPublisher(incarnationId, position)));
        parts.add(() -> environment.await(lifecycle.stop(), SHUTDOWN_WAIT_MS));
        return lifecycle.start().thenCompose(cluster::applied);
    }

    /** The address at which other brokers connect to a broker; null if it is unknown. */
    private HostPort addressOf(int brokerId, MetadataImage image) {
        var broker = image.cluster().broker(brokerId);
        var listener = broker == null ? null : broker.listeners().get(config.interBrokerListenerName());
        return listener == null ? null : new HostPort(listener.host(), listener.port());
    }

    private static long activeEpochOf(int brokerId, MetadataImage image) {
        return image.cluster().isActive(brokerId)
                ? image.cluster().broker(brokerId).epoch()
                : -1;
    }

    /**
     * Lists the parts that receive metadata changes. The order matters: for example, clients must not see a new topic
     * before they can write to it.
     */
    private MetadataPublisher metadataPublisher(Uuid incarnationId, PositionWriter position) {
        var followers = new ArrayList<Consumer<MetadataChange>>();
        followers.add(position::apply);
        followers.add(new Cordons(nodeConfig, logs, lifecycle::sendHeartbeat)::apply);
        followers.add(new PartitionReconciler(config.nodeId(), incarnationId, partitions, nodeConfig)::apply);
        followers.add(
                new ReplicationQuotas(config.nodeId(), nodeConfig, leaderThrottle, replication.throttle())::apply);
        followers.add(groups::apply);
        followers.add(change ->
                moves.limit(nodeConfig.at(change.after()).longValue("replica.alter.log.dirs.io.max.bytes.per.second")));
        followers.add(cluster::apply);
        followers.add(lifecycle::apply);
        followers.add(new ChangeLogger()::apply);
        followers.add(new ElectionMetrics(telemetry)::apply);
        if (compaction != null) {
            followers.add(compaction::apply);
        }
        followers.add(change ->
                environment.maxConnections(nodeConfig.at(change.after()).intValue("max.connections")));
        return new MetadataPublisher(followers);
    }

    /** Starts to accept clients. Precondition: the stage of {@link #join} is complete. */
    public void serve() {
        missing.report(cluster.image(), logs);
        AutoTopics.warnings(config, cluster.image()).forEach(LOG::warn);
        if (cluster.image().topics().size() > 0) {
            partitions.putAsideStrays();
        } else if (!logs.logs().isEmpty()) {
            LOG.warn(
                    "The cluster metadata has no topics, but there are {} partitions in {}. They are ignored. Do they belong"
                            + " to another cluster?",
                    logs.logs().size(),
                    config.logDirs());
        }
        partitions.onNewLog(assignments::reportNew);
        // Report a failed directory at once, so that the controller elects other leaders for its partitions.
        logs.whenDirectoryFails(() -> environment.readThreads().execute(lifecycle::sendHeartbeat));
        fullDisks.watch();
        assignments.reportDifferences(logs);
        moves.resume();
        environment.serve(handlers, logs.maxOpenFiles() - logs.openFiles());
        serving = true;
        hangingTransactions = new HangingTransactions(
                partitions,
                environment.timer(),
                environment.readThreads(),
                config.intValue("transaction.max.timeout.ms"),
                address());
        hangingTransactions.start();
    }

    /** The address of this broker, for the commands that the log suggests. */
    private String address() {
        var listener = environment.advertisedListeners().get(0);
        return new HostPort(listener.host(), listener.port()).toString();
    }

    /** The replicas of this broker, for tests. Precondition: {@link #join} was called. */
    public Partitions partitions() {
        return partitions;
    }

    /**
     * Makes the stage of {@link #join} fail if it waits for the controller. Any thread.
     *
     * @return whether the logs are in use, so that this object must be closed to mark them as clean
     */
    boolean abortJoin() {
        var registering = lifecycle;
        if (registering != null) {
            registering.abortStart();
        }
        return registering != null;
    }

    /** Answers the admin endpoints from now on. Precondition: {@link #serve} has returned. */
    void reportTo(NodeStatus status) {
        var health = new Health(
                environment::silentThreads, logs, logs.offline(), partitions, cluster, lifecycle, () -> serving);
        AdminEndpoints.gauges(telemetry, partitions, environment::connectionCount, () -> serving);
        telemetry.gauge(
                "kafka_server_replicamanager_partitionswithlatetransactionscount",
                "Partitions with a hanging transaction",
                hangingTransactions::partitionCount);
        ReplicationMetrics.register(telemetry, partitions, cluster, replication::maxLag);
        LogMetrics.register(telemetry, logs, partitions, compaction);
        telemetry.source(new GroupFamilies(groups, environment.clock()::nanoTime));
        telemetry.source(new TransactionFamilies(transactions, verifier));
        int maxLagSeries = config.intValue("group.lag.max.series");
        if (maxLagSeries > 0) {
            telemetry.source(new Lags(
                    groups,
                    partitions,
                    new LeaderWatermarks(cluster, peers),
                    maxLagSeries,
                    environment.clock()::nowMs));
        }
        var pages = new WebPageEntrance(
                new GroupPages(groups), () -> Site.ofBroker(config, environment.advertisedListeners()));
        status.started(health::healthz, health::readyz, pages);
    }

    private Maintenance.Periods maintenancePeriods() {
        return new Maintenance.Periods(
                config.longValue("log.initial.task.delay.ms"),
                config.retentionCheckIntervalMs(),
                config.intValue("producer.id.expiration.check.interval.ms"),
                shortest(FLUSH_CHECK_MS, "log.flush.scheduler.interval.ms"),
                shortest(
                        Long.MAX_VALUE,
                        "log.flush.offset.checkpoint.interval.ms",
                        "log.flush.start.offset.checkpoint.interval.ms"));
    }

    /** Returns the smallest value of these keys, but at most {@code atMostMs}. Values of 0 or less are ignored. */
    private long shortest(long atMostMs, String... keys) {
        return Stream.of(keys)
                .mapToLong(config::longValue)
                .filter(periodMs -> periodMs > 0)
                .reduce(atMostMs, Math::min);
    }

    private int moveThreads() {
        var wanted = (Integer) config.value("num.replica.alter.log.dirs.threads");
        return wanted == null ? config.logDirs().size() : Math.max(1, wanted);
    }

    private static List<Uuid> ids(List<LogDirectory> directories) {
        return directories.stream()
                .flatMap(directory -> directory.id().stream())
                .toList();
    }

    /**
     * Asks the controller for a controlled shutdown. The stage completes once other brokers lead the partitions of this
     * one, as far as possible. {@link #close} also does this, and waits for it.
     */
    public CompletionStage<Void> leave() {
        return lifecycle.stop();
    }

    /**
     * Asks the controller for a controlled shutdown, ends the connections and threads, and closes the logs. When this
     * method returns, the logs are marked as cleanly closed.
     */
    @Override
    public void close() {
        boolean served = serving;
        if (served) {
            LOG.info("[BrokerServer id={}] shutting down", config.nodeId());
        }
        serving = false;
        parts.close();
        if (lifecycle != null) {
            logs.brokerEpoch(lifecycle.epoch());
        }
        StartedParts.close(environment);
        if (recovering != null) {
            StartedParts.close(recovering);
        }
        if (served) {
            LOG.info("[BrokerServer id={}] shut down completed", config.nodeId());
        }
    }
}
