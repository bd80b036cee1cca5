package io.barnabas.broker;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

import io.barnabas.broker.admin.AdminEndpoints;
import io.barnabas.broker.admin.CatchUp;
import io.barnabas.broker.admin.ElectionMetrics;
import io.barnabas.broker.admin.Health;
import io.barnabas.broker.admin.NodeStatus;
import io.barnabas.broker.admin.RecentIncidents;
import io.barnabas.broker.balance.DiskReporter;
import io.barnabas.broker.client.connection.HostPort;
import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.config.Listener;
import io.barnabas.broker.config.StartupTopic;
import io.barnabas.broker.controlplane.Cluster;
import io.barnabas.broker.controlplane.NodeConfig;
import io.barnabas.broker.controlplane.channel.AutoTopics;
import io.barnabas.broker.controlplane.channel.ControllerChannel;
import io.barnabas.broker.controlplane.lifecycle.BrokerLifecycle;
import io.barnabas.broker.controlplane.lifecycle.ClockComparison;
import io.barnabas.broker.controlplane.lifecycle.FullDisks;
import io.barnabas.broker.controlplane.lifecycle.IntactLogs;
import io.barnabas.broker.controlplane.lifecycle.LogEndReporter;
import io.barnabas.broker.controlplane.lifecycle.MissingReplicas;
import io.barnabas.broker.controlplane.lifecycle.RefusedBrokerException;
import io.barnabas.broker.controlplane.lifecycle.Registration;
import io.barnabas.broker.controlplane.lifecycle.SettingsReport;
import io.barnabas.broker.controlplane.publisher.ChangeLogger;
import io.barnabas.broker.controlplane.publisher.Cordons;
import io.barnabas.broker.controlplane.publisher.MetadataPublisher;
import io.barnabas.broker.controlplane.publisher.PartitionReconciler;
import io.barnabas.broker.controlplane.publisher.StateChangeLog;
import io.barnabas.broker.controlplane.quorum.NodeIdentity;
import io.barnabas.broker.fault.ActiveRules;
import io.barnabas.broker.groupview.GroupPages;
import io.barnabas.broker.history.HistoryAbandonment;
import io.barnabas.broker.history.HistoryCheck;
import io.barnabas.broker.history.PositionWriter;
import io.barnabas.broker.http.HttpAuthentication;
import io.barnabas.broker.http.HttpRoutes;
import io.barnabas.broker.http.auth.HttpUser;
import io.barnabas.broker.partition.Partitions;
import io.barnabas.broker.registry.endpoint.RegistryEndpoint;
import io.barnabas.broker.registry.store.RegistryStore;
import io.barnabas.broker.request.Authorizer;
import io.barnabas.broker.request.ClientObserver;
import io.barnabas.broker.request.HandlerRegistry;
import io.barnabas.broker.telemetry.PoolGauges;
import io.barnabas.broker.telemetry.Telemetry;
import io.barnabas.broker.web.Site;
import io.barnabas.broker.web.WebPageEntrance;
import io.barnabas.metadata.controller.CommittedMetadata;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.metadata.quorum.MetadataDamage;
import io.barnabas.protocol.Uuid;
import io.barnabas.storage.dir.LogDirectory;
import io.barnabas.storage.runtime.StateBudget;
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
    private static final long TOPICS_WAIT_MS = 60_000;

    /** What even a busy controller manages in a controlled shutdown. */
    private static final int ELECTIONS_PER_MS = 5;

    private final BrokerConfig config;
    private final NodeConfig nodeConfig;
    private final BrokerEnvironment environment;
    private final Telemetry telemetry;
    private final Authorizer authorizer;
    private final StateBudget stateBudget = new StateBudget();
    private final StartedParts started = new StartedParts();
    private volatile boolean serving;

    private RecoveringLogs recovering;
    private NodeIdentity identity;
    /** Whether the operator has given up the metadata that the logs have followed. */
    private boolean abandons;

    private Supplier<List<MetadataDamage>> metadataDamage = List::of;

    // Set by join().
    private LogStore logs;
    private volatile BrokerLifecycle lifecycle;
    private SettingsReport settingsReport;
    private BrokerParts parts;
    private FullDisks fullDisks;
    private DiskReporter diskReporter;
    private MissingReplicas missing;
    private StartupTopics startupTopics;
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

    /** Has this broker report the damage of its node's controller with its own. Call this before {@link #join}. */
    void reportDamageOf(ControlPlane controllers) {
        metadataDamage = controllers::damage;
    }

    StateBudget stateBudget() {
        return stateBudget;
    }

    /**
     * Starts to open the logs in the background. Logs that need the metadata for their recovery wait for {@link #join}.
     *
     * @param onFatalDiskFailure called when the last log directory, or the one with the cluster metadata, has failed
     */
    public void openLogs(NodeIdentity identity, Runnable onFatalDiskFailure) {
        this.identity = identity;
        if (config.isController()
                && config.quorumVoters().size() <= 1
                && config.quorumBootstrapServers().size() <= 1) {
            // The recovery lets producers expire before the metadata can tell whether there are other nodes.
            environment.clock().useMachine();
        }
        recovering = new RecoveringLogs(
                config, nodeConfig, identity.clusterId(), environment, stateBudget, onFatalDiskFailure);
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
        try {
            abandons = new HistoryCheck(config, environment.disk(), metadata.image()).abandons();
        } catch (RefusedBrokerException e) {
            return CompletableFuture.failedFuture(e);
        }
        logs = recovering.await(metadata::image);
        return abandons
                ? HistoryAbandonment.ask(config.nodeId(), logs, metadata, controller)
                        .thenComposeAsync(done -> register(metadata, controller), environment.readThreads())
                : register(metadata, controller);
    }

    private CompletionStage<Void> register(CommittedMetadata metadata, ControllerChannel controller) {
        logs.beginWriting();
        var timer = environment.timer();
        var clock = environment.clock();
        var readers = environment.readThreads();
        var peers = environment.connectTo(identity.clusterId(), broker -> addressOf(broker, metadata.image()));
        started.add(new ClockComparison(config.nodeId(), clock, metadata::image, controller, peers, timer))
                .start();
        PoolGauges.register(telemetry, stateBudget);
        var context = new BrokerContext(
                config,
                nodeConfig,
                environment,
                telemetry,
                stateBudget,
                metadata::image,
                metadataDamage,
                controller,
                peers,
                () -> lifecycle.epoch(),
                () -> lifecycle.isUnfenced());
        var incarnationId = environment.newId();
        missing = MissingReplicas.among(metadata.image(), config.nodeId(), logs);
        if (missing.lacksTrustedRecords()) {
            logs.noteLostRecords();
        }
        var intact = new IntactLogs(logs, metadata.image().cluster().broker(config.nodeId()), abandons);
        var registration = Registration.of(config, identity, incarnationId, environment.advertisedListeners())
                .previousBrokerEpoch(intact.previousBrokerEpoch());
        lifecycle = new BrokerLifecycle(
                controller,
                () -> settingsReport.offset(metadata.image()),
                timer,
                clock,
                registration,
                config.longValue("broker.heartbeat.interval.ms"),
                config.intValue("initial.broker.registration.timeout.ms"),
                () -> offlineIds(identity),
                () -> ids(logs.cordoned()));
        parts = new BrokerParts(context, identity.clusterId(), logs, started);
        startupTopics = new StartupTopics(config, parts.autoTopics(), cluster());
        settingsReport = new SettingsReport(cluster(), lifecycle);
        fullDisks = new FullDisks(
                config.nodeId(),
                lifecycle::epoch,
                logs,
                parts.damage().repairs()::unrepaired,
                controller,
                timer,
                config.longValue("broker.heartbeat.interval.ms"),
                started.add(environment.threads().pool("disk-reports", 1)));
        diskReporter = started.add(new DiskReporter(
                config,
                lifecycle::epoch,
                logs,
                parts.tier()::capacity,
                parts.tier()::ledReplica,
                controller,
                timer,
                environment.clock(),
                readers));
        handlers = BrokerHandlers.forClients(context, parts, authorizer);
        logs.checkSpace();
        missing.markOffline(logs, partitions());
        var position = started.add(new PositionWriter(logs, readers));
        var logEnds = started.add(new LogEndReporter(registration, partitions(), intact, controller, timer, readers));
        metadata.listen(started.add(metadataPublisher(incarnationId, position, logEnds)));
        started.add(() -> environment.await(
                lifecycle.stop(), SHUTDOWN_WAIT_MS + partitions().all().size() / ELECTIONS_PER_MS));
        started.add(() -> environment.await(handOver(), 2 * SHUTDOWN_WAIT_MS));
        return lifecycle.start().thenCompose(cluster()::applied);
    }

    /** The address at which other brokers connect to a broker; null if it is unknown. */
    private HostPort addressOf(int brokerId, MetadataImage image) {
        var broker = image.cluster().broker(brokerId);
        var listener = broker == null ? null : broker.listeners().get(config.interBrokerListenerName());
        return listener == null ? null : new HostPort(listener.host(), listener.port());
    }

    /**
     * Lists the parts that receive metadata changes. The order matters: for example, clients must not see a new topic
     * before they can write to it.
     */
    private MetadataPublisher metadataPublisher(Uuid incarnationId, PositionWriter position, LogEndReporter logEnds) {
        var incidents = new RecentIncidents(config.nodeId(), environment.clock());
        telemetry.healthSource(incidents::addTo);
        return new MetadataPublisher(List.of(
                position::apply,
                new Cordons(config.nodeId(), nodeConfig, logs, lifecycle::sendHeartbeat)::apply,
                parts.replicas().plannedMoves()::apply,
                new PartitionReconciler(config.nodeId(), incarnationId, partitions(), nodeConfig, parts.tier()::manager)
                        ::apply,
                parts.tier()::apply,
                parts.replicas().throttles(),
                parts.groups().coordinator()::apply,
                parts.share()::apply,
                parts.autoTopics()::apply,
                cluster()::apply,
                startupTopics::apply,
                parts.mirror()::apply,
                change -> parts.registry().ifPresent(registry -> registry.apply(change)),
                lifecycle::apply,
                logEnds::apply,
                diskReporter::apply,
                new ChangeLogger()::apply,
                new StateChangeLog(config.nodeId())::apply,
                new ElectionMetrics(telemetry)::apply,
                incidents::apply,
                parts.replicas()::configureCompaction,
                change ->
                        environment.maxConnections(nodeConfig.at(change.after()).intValue("max.connections")),
                settingsReport::apply));
    }

    /** Starts to accept clients. Precondition: the stage of {@link #join} is complete. */
    public void serve() {
        var cluster = cluster();
        missing.report(cluster.image(), logs);
        AutoTopics.warnings(config, cluster.image()).forEach(LOG::warn);
        if (cluster.image().topics().size() > 0 || abandons) {
            partitions().putAsideStrays();
        } else if (!logs.logs().isEmpty()) {
            LOG.warn(
                    "The cluster metadata has no topics, but there are {} partitions in {}. They are ignored. Do they belong"
                            + " to another cluster?",
                    logs.logs().size(),
                    config.logDirs());
        }
        // Report a failed directory at once, so that the controller elects other leaders for its partitions.
        logs.whenDirectoryFails(() -> environment.readThreads().execute(lifecycle::sendHeartbeat));
        parts.replicas().hungDisks().whenChanged(fullDisks::reportSoon);
        fullDisks.watch();
        parts.damage().repairs().whenUnrepairedChange(fullDisks::reportSoon);
        diskReporter.start();
        parts.all().forEach(BrokerPart::serve);
        try {
            environment.await(startupTopics.create(logs), TOPICS_WAIT_MS);
        } catch (Exception e) {
            LOG.warn("The broker starts although it is still creating the topics of {}", StartupTopic.KEY, e);
        }
        environment.serve(handlers, logs.maxOpenFiles() - logs.openFiles());
        serving = true;
    }

    /** Precondition: {@link #serve} has returned. */
    Optional<String> missingStartupTopics() {
        return startupTopics.missing();
    }

    List<Listener> advertisedListeners() {
        return environment.advertisedListeners();
    }

    /** The replicas of this broker; null until {@link #join} has created them. */
    public Partitions partitions() {
        return parts == null ? null : parts.replicas().partitions();
    }

    /** The logs of this broker; null until {@link #join} has opened them. */
    LogStore logs() {
        return logs;
    }

    /** Precondition: {@link #join} was called. */
    ClientObserver clientObserver() {
        return parts.clients().observer();
    }

    /** Precondition: the schema registry is on, and {@link #join} was called. */
    void addRegistryRoutes(HttpRoutes table, HttpAuthentication<HttpUser> login) {
        parts.registry().orElseThrow().addRoutes(table, login, identity.clusterId());
    }

    /** Lets the Kafka listeners pass requests to the registry's routes. */
    void onRegistryServing(RegistryEndpoint endpoint) {
        parts.registry().orElseThrow().onEndpointServing(endpoint);
    }

    /** The state of the schema registry; empty if that is off. Precondition: {@link #join} was called. */
    public Optional<RegistryStore> registryStore() {
        return parts.registry().map(RegistryPart::store);
    }

    /** Precondition: {@link #join} was called. */
    public boolean isLoadingSchemas() {
        return parts.registry().filter(RegistryPart::isLoading).isPresent();
    }

    /** Precondition: {@link #join} was called. */
    public Optional<ActiveRules> faultRules() {
        return parts.faults().map(FaultsPart::rules);
    }

    /** Share state and dead letters. Precondition: {@link #join} was called. */
    SharePart share() {
        return parts.share();
    }

    /** The metadata that this broker shows to clients. Precondition: {@link #join} was called. */
    Cluster cluster() {
        return parts.replicas().cluster();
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

    /** Precondition: {@link #serve} has returned. */
    void registerMetrics() {
        AdminEndpoints.gauges(telemetry, partitions(), environment::connectionCount, () -> serving);
        parts.all().forEach(BrokerPart::registerMetrics);
    }

    /** Answers the admin endpoints from now on. Precondition: {@link #serve} has returned. */
    void reportTo(NodeStatus status, ControlPlane controllers) {
        var health = new Health(
                deadlineMs -> environment.silentThreads(deadlineMs).or(() -> controllers.silentThreads(deadlineMs)),
                logs,
                logs.offline(),
                partitions(),
                parts.replicas().cluster(),
                lifecycle,
                () -> serving,
                this::isLoadingSchemas,
                parts.tier()::trouble,
                controllers::hungDisk,
                !config.isSecured());
        var pages = new WebPageEntrance(
                config.isSecured(), () -> Site.ofBroker(config, environment.advertisedListeners(), cluster()::image));
        var catchUp = new CatchUp(config.nodeId(), !config.isSecured());
        status.started(
                health::healthz,
                health::readyz,
                () -> catchUp.insyncz(health.readyz(), cluster().image(), lifecycle.epoch()),
                endpoint -> {
                    pages.addTo(endpoint);
                    if (!config.isSecured()) {
                        new GroupPages(parts.groups().coordinator()).addTo(endpoint);
                    }
                });
    }

    /** A directory that could not be opened does not know its id, although the broker has registered it. */
    private List<Uuid> offlineIds(NodeIdentity identity) {
        if (logs.offline().isEmpty()) {
            return List.of();
        }
        var online =
                ids(logs.directories().stream().filter(LogDirectory::isOnline).toList());
        return identity.logDirIds().stream().filter(id -> !online.contains(id)).toList();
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
        return handOver().thenCompose(drained -> lifecycle.stop());
    }

    private CompletionStage<Void> handOver() {
        var drained = partitions().handOver();
        var deadline = environment.timer().schedule(SHUTDOWN_WAIT_MS, () -> {
            LOG.warn(
                    "The followers have not caught up within {} ms. The broker stops anyway, so records with acks=1 may be lost",
                    SHUTDOWN_WAIT_MS);
            drained.complete(null);
        });
        return drained.thenRun(deadline::cancel);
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
        started.close();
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
