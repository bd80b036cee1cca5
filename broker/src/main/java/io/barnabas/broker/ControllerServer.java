package io.barnabas.broker;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;

import io.barnabas.broker.admin.ControllerHealth;
import io.barnabas.broker.admin.ControllerMetrics;
import io.barnabas.broker.admin.ControllerTimes;
import io.barnabas.broker.admin.DamageReports;
import io.barnabas.broker.admin.Health;
import io.barnabas.broker.admin.NodeStatus;
import io.barnabas.broker.admin.QuorumProgress;
import io.barnabas.broker.admin.RaftTraffic;
import io.barnabas.broker.balance.ReplicaMover;
import io.barnabas.broker.client.connection.HostPort;
import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.controlplane.Cluster;
import io.barnabas.broker.controlplane.channel.ActiveControllerChannel;
import io.barnabas.broker.controlplane.channel.ControllerChannel;
import io.barnabas.broker.controlplane.channel.LocalControllerChannel;
import io.barnabas.broker.controlplane.lifecycle.ControllerLifecycle;
import io.barnabas.broker.controlplane.lifecycle.SettingsConfirmation;
import io.barnabas.broker.controlplane.quorum.ConnectedNodes;
import io.barnabas.broker.controlplane.quorum.ControllerAddresses;
import io.barnabas.broker.controlplane.quorum.FirstQuorum;
import io.barnabas.broker.controlplane.quorum.InitialVoters;
import io.barnabas.broker.controlplane.quorum.LockedOutNodes;
import io.barnabas.broker.controlplane.quorum.MetadataFeed;
import io.barnabas.broker.controlplane.quorum.MetadataFollower;
import io.barnabas.broker.controlplane.quorum.MetadataVoter;
import io.barnabas.broker.controlplane.quorum.NodeIdentity;
import io.barnabas.broker.controlplane.quorum.NodeWatches;
import io.barnabas.broker.controlplane.quorum.PeerRaftTransport;
import io.barnabas.broker.controlplane.quorum.QuorumMember;
import io.barnabas.broker.controlplane.quorum.VoterChanges;
import io.barnabas.broker.controlplane.quorum.VoterHistories;
import io.barnabas.broker.handler.cluster.AddRaftVoterHandler;
import io.barnabas.broker.handler.cluster.Observers;
import io.barnabas.broker.handler.cluster.RemoveRaftVoterHandler;
import io.barnabas.broker.handler.cluster.UpdateRaftVoterHandler;
import io.barnabas.broker.handler.controller.ChangePolicies;
import io.barnabas.broker.handler.controller.MetadataFeedHandler;
import io.barnabas.broker.handler.controller.RaftMessageHandler;
import io.barnabas.broker.network.ConnectionLimits;
import io.barnabas.broker.network.IoThreads;
import io.barnabas.broker.network.LoopProbe;
import io.barnabas.broker.network.NetworkServer;
import io.barnabas.broker.network.peer.LifelineConnections;
import io.barnabas.broker.network.peer.PeerConnections;
import io.barnabas.broker.network.peer.PeerSettings;
import io.barnabas.broker.partition.DiskWatch;
import io.barnabas.broker.request.FailureLog;
import io.barnabas.broker.request.Handler;
import io.barnabas.broker.security.principal.ForwardedPrincipals;
import io.barnabas.broker.telemetry.CheckResult;
import io.barnabas.broker.telemetry.Telemetry;
import io.barnabas.broker.time.WheelTimer;
import io.barnabas.broker.web.Site;
import io.barnabas.broker.web.WebPageEntrance;
import io.barnabas.metadata.MetadataNode;
import io.barnabas.metadata.controller.CommittedMetadata;
import io.barnabas.metadata.image.MetadataHistory;
import io.barnabas.metadata.quorum.MetadataDamage;
import io.barnabas.metadata.quorum.RaftTransport;
import io.barnabas.storage.dir.DiskState;
import io.barnabas.storage.file.RealDisk;
import io.barnabas.storage.runtime.Clock;
import io.barnabas.storage.runtime.DaemonThreads;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The controller part of a node: the controller listeners, this node's member of the metadata quorum, and the
 * controller. It has its own I/O threads, so that produce requests that wait for a disk never delay a heartbeat or a
 * vote. Used by the thread that starts and closes the node.
 */
final class ControllerServer implements ControlPlane {
    private static final Logger LOG = LoggerFactory.getLogger(ControllerServer.class);
    private static final int IO_THREADS = 1;

    private final BrokerConfig config;
    private final Telemetry telemetry;
    private final NodeSecurity security;
    private final StartedParts parts = new StartedParts();
    private final ConnectionLimits limits;
    private final IoThreads threads;
    private final LoopProbe probe;
    private final NetworkServer network;
    private final BoundListeners listeners;
    private final LockedOutNodes lockedOut = new LockedOutNodes(this::history);
    private PeerSettings peerSettings;
    private ControllerAddresses addresses;
    private MetadataNode node;
    private MetadataFollower follower;
    private ControllerChannel channel;
    private volatile DiskState diskState = DiskState.WORKING;

    ControllerServer(BrokerConfig config, ConnectionLimits limits, Telemetry telemetry, NodeSecurity security) {
        this.config = config;
        this.telemetry = telemetry;
        this.security = security;
        this.limits = limits;
        threads = parts.add(new IoThreads("controller-io", IO_THREADS));
        probe = new LoopProbe(threads);
        network = parts.add(new NetworkServer(threads, BoundListeners.settings(config), limits, security.guards()));
        listeners = new BoundListeners(config, config.controllerListeners(), network);
    }

    @Override
    public void bind() throws IOException {
        // The broker calls a private controller directly. A port would be a way around its authentication.
        if (config.zooKeeper().isEmpty()) {
            listeners.bind();
        }
    }

    @Override
    public Map<String, Integer> ports() {
        return listeners.ports();
    }

    /**
     * Serves the controller listeners, and then starts this node's member of the quorum. The order matters, because the
     * voters elect a leader through these listeners.
     */
    @Override
    public void start(NodeIdentity identity, Runnable onFatal) throws IOException {
        peerSettings = PeerSettings.of(
                        ConnectedNodes.clientId(config.nodeId(), true),
                        Build.read().version())
                .inCluster(identity.clusterId())
                .securedBy(security.toControllers());
        var voters = MetadataVoter.voters(config);
        boolean areFixed = MetadataVoter.areFixed(config);
        var timer = parts.add(new WheelTimer());
        addresses =
                new ControllerAddresses(config, voters, () -> node.metadata().image());
        var toVoters = connect();
        var transport = areFixed && voters.size() == 1
                ? null
                : new PeerRaftTransport(
                        toVoters,
                        identity.clusterId(),
                        config.nodeId(),
                        identity.metadataDirId(),
                        areFixed ? voters.keySet() : Set.of(),
                        new VoterHistories(this::history, lockedOut, Clock.SYSTEM),
                        timer);
        var first = areFixed && transport != null
                ? new FirstQuorum(config.nodeId(), voters.keySet(), transport, toVoters, timer)
                : null;
        createVoter(identity, voters, first == null ? transport : first, onFatal);
        var cluster = Cluster.withoutReplicas(config.nodeId(), identity.clusterId());
        node.metadata().listen(security::apply);
        node.metadata().listen(cluster::apply);
        var self = new QuorumMember(config.kraftVersion(), identity.metadataDirId(), listeners.ofControllers(voters));
        var watches = parts.add(new NodeWatches(
                config, node, self, new LifelineConnections(threads, peerSettings, security.toBrokers()), timer));
        var balancing = parts.add(new DaemonThreads("auto-balance", 1));
        var balance =
                parts.add(new ReplicaMover(config, node.controller(), node::lead, balancing, timer, Clock.SYSTEM));
        balance.registerMetrics(telemetry);
        node.metadata().listen(balance::apply);
        var settings = new SettingsConfirmation(() -> node.metadata().image().index(), timer);
        node.metadata().listen(settings::apply);
        var handlers = ControllerHandlers.all(
                config,
                node.controller(),
                balance,
                new ControllerHealth(
                        config, telemetry, new RealDisk(), parts.add(new DaemonThreads("controller-health", 1)))::read,
                settings,
                parts.add(new ChangePolicies(config, timer)),
                node.quorum(),
                lockedOut,
                cluster,
                self,
                Clock.SYSTEM,
                security.authorizer(),
                new ForwardedPrincipals(security.guards().logins().builders(), timer),
                watches::connected,
                this::declareHeartbeats,
                ofQuorum(self, transport, identity.clusterId(), timer));
        var local = new LocalControllerChannel(
                handlers, () -> node.metadata().image().index());
        follower = new MetadataFollower(
                config.nodeId(),
                identity.clusterId(),
                parts.add(connect()),
                addresses,
                node.metadata(),
                parts.add(new DaemonThreads("metadata-follower", 1)),
                timer,
                config.longValue("broker.heartbeat.interval.ms"),
                this::needsFeed,
                failure -> onFatal.run());
        var active = new ActiveControllerChannel(
                config.nodeId(), this::activeId, local, parts.add(connect()), this::history, timer, Clock.SYSTEM);
        active.learnVotersFrom(() -> addresses(self));
        channel = transport == null ? local : active;
        network.serve(handlers, new FailureLog(), telemetry);
        node.start();
        telemetry.declare(QuorumProgress.of(node, config.nodeId(), Clock.SYSTEM::nanoTime));
        if (!config.isBroker()) {
            DamageReports.registerOfController(telemetry, this::damage, Clock.SYSTEM);
        }
        if (transport != null || hasOwnDisk()) {
            watchDisk(timer);
        }
        security.started();
        if (first != null) {
            var log = node.quorum().describe();
            first.start(log.lastIndex() > 0 || log.committedIndex() > 0, this::workWithoutVote);
        }
        if (!areFixed || !node.voters().equals(List.copyOf(voters.keySet()))) {
            followWithoutVote();
        }
        watches.follow(() -> addresses(self));
        active.giveUpWhen(watches::isMajorityGone);
        if (node.leaderId() != config.nodeId()) {
            active.awaitMetadata(cluster, addresses);
        }
        security.loaded();
        if (transport != null) {
            var lifecycle = new ControllerLifecycle(
                    config.nodeId(),
                    self,
                    areFixed,
                    config.booleanValue("controller.quorum.auto.join.enable"),
                    node::voters,
                    channel,
                    timer);
            node.metadata().listen(lifecycle::apply);
            lifecycle.start();
        }
        telemetry.onFirstUse(() -> ControllerMetrics.register(
                telemetry, config.nodeId(), node.metadata()::image, node.quorum()::describe));
    }

    private void createVoter(
            NodeIdentity identity, SortedMap<Integer, HostPort> voters, RaftTransport transport, Runnable onFatal)
            throws IOException {
        var traffic = new RaftTraffic();
        var times = new ControllerTimes(Clock.SYSTEM::nanoTime);
        node = parts.add(
                MetadataVoter.create(config, identity.clusterId(), voters, traffic.counting(transport), onFatal));
        node.controller().reportTo(times);
        telemetry.declare(traffic);
        telemetry.declare(times);
    }

    private void watchDisk(WheelTimer timer) {
        var watch = parts.add(new DiskWatch(
                config.metadataLogDir(),
                new RealDisk(),
                DaemonThreads::new,
                timer,
                config.longValue("broker.session.timeout.ms")));
        if (hasOwnDisk()) {
            watch.reportTo(telemetry);
        }
        watch.start(state -> {
            diskState = state;
            if (awaitsDisk()) {
                follower.start();
            }
        });
    }

    private boolean hasOwnDisk() {
        return !config.isBroker() || !config.logDirs().contains(config.metadataLogDir());
    }

    /** Such a voter learns nothing from the quorum, not even that its broker has given way. So it uses the feed. */
    private boolean awaitsDisk() {
        return diskState != DiskState.WORKING && node.leaderId() != config.nodeId();
    }

    private int activeId() {
        int fromFeed = follower.leaderId();
        return isWithoutLeader() || (awaitsDisk() && fromFeed != MetadataNode.Lead.NOBODY) ? fromFeed : node.leaderId();
    }

    @Override
    public Optional<String> hungDisk() {
        return hasOwnDisk() && diskState == DiskState.HUNG
                ? Optional.of("The disk of the metadata directory " + config.metadataLogDir() + " hangs.")
                : Optional.empty();
    }

    private void declareHeartbeats(Observers observers) {
        telemetry.declare(sink -> observers.listMetrics(sink, node.leaderId() == config.nodeId(), node.voters()));
    }

    private Handler<?>[] ofQuorum(QuorumMember self, PeerRaftTransport transport, String clusterId, WheelTimer timer) {
        var feed = new MetadataFeed(
                node.metadata(),
                node::lead,
                lockedOut,
                clusterId,
                listener -> addresses.ofVoters(self, node.voters(), listener),
                timer,
                parts.add(new DaemonThreads("metadata-feed", 1)));
        node.onLead(feed::leadChanged);
        var changes = new VoterChanges(
                node,
                config.nodeId(),
                clusterId,
                config.kraftVersion(),
                config.controllerListenerNames().get(0),
                () -> addresses(self),
                config::securityProtocol,
                timer);
        var handlers = new ArrayList<Handler<?>>();
        handlers.add(new MetadataFeedHandler(feed::ask));
        handlers.add(new AddRaftVoterHandler(changes::add));
        handlers.add(new RemoveRaftVoterHandler(changes::remove));
        handlers.add(new UpdateRaftVoterHandler(changes::update));
        if (transport != null) {
            handlers.add(new RaftMessageHandler(transport::receive));
        }
        return handlers.toArray(Handler[]::new);
    }

    /** The addresses at which other nodes connect to the controllers. */
    private SortedMap<Integer, HostPort> addresses(QuorumMember self) {
        return addresses.ofVoters(
                self, node.voters(), config.controllerListenerNames().get(0));
    }

    private MetadataHistory history() {
        return node.metadata().image().history();
    }

    private boolean isWithoutLeader() {
        return node.leaderId() == MetadataNode.Lead.NOBODY;
    }

    /**
     * The feed also has the addresses of the voters. Fixed voters do not register theirs, so a node that no longer has
     * controller.quorum.voters learns them in no other way.
     */
    private boolean needsFeed() {
        int leader = node.leaderId();
        return leader == MetadataNode.Lead.NOBODY
                || awaitsDisk()
                || leader != config.nodeId() && addresses.apply(leader) == null;
    }

    /** This node was added to controller.quorum.voters of a cluster that existed already. */
    private void workWithoutVote() {
        try {
            // Without controller.quorum.voters and this file, it would begin a quorum of its own.
            InitialVoters.write(config, List.of());
        } catch (IOException e) {
            LOG.error(
                    "Format this node again with --no-initial-controllers before you remove controller.quorum.voters",
                    e);
        }
        followWithoutVote();
    }

    /**
     * The leader replicates the metadata log to voters only. A controller that is not a voter therefore fetches the
     * metadata as brokers do, until it becomes a voter.
     */
    private void followWithoutVote() {
        Runnable startIfNeeded = () -> {
            if (needsFeed()) {
                follower.start();
            }
        };
        node.onLead(startIfNeeded);
        startIfNeeded.run();
    }

    private PeerConnections connect() {
        return new PeerConnections(threads, limits, peerSettings, addresses);
    }

    @Override
    public Optional<String> silentThreads(long deadlineMs) {
        return network.stalledThreads()
                .or(() -> probe.silent(deadlineMs))
                .map(reason -> "The controller listeners are not served. " + reason);
    }

    /** Answers the admin endpoints of a node without a broker. Precondition: {@link #start} has returned. */
    void reportTo(NodeStatus status) {
        var pages = new WebPageEntrance(config.isSecured(), () -> Site.ofController(config, node.metadata()::image));
        status.started(
                () -> silentThreads(Health.PROBE_MS).map(CheckResult::fail).orElseGet(() -> CheckResult.pass("ok")),
                () -> isWithoutLeader() && follower.leaderId() == MetadataNode.Lead.NOBODY
                        ? CheckResult.fail("No controller is active.")
                        : hungDisk().map(CheckResult::fail).orElseGet(() -> CheckResult.pass("ready")),
                pages::addTo);
    }

    @Override
    public CommittedMetadata metadata() {
        return node.metadata();
    }

    @Override
    public List<MetadataDamage> damage() {
        return node.quorum().damage();
    }

    @Override
    public ControllerChannel channel() {
        return channel;
    }

    @Override
    public void close() {
        parts.close();
    }
}
