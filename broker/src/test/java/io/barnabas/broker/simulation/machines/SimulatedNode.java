package io.barnabas.broker.simulation.machines;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

import io.barnabas.broker.BrokerServer;
import io.barnabas.broker.InProcessCompaction;
import io.barnabas.broker.InProcessController;
import io.barnabas.broker.InProcessLogs;
import io.barnabas.broker.InProcessMetrics;
import io.barnabas.broker.balance.ReplicaMover;
import io.barnabas.broker.client.connection.HostPort;
import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.controlplane.channel.ActiveControllerChannel;
import io.barnabas.broker.controlplane.channel.ControllerChannel;
import io.barnabas.broker.controlplane.channel.LocalControllerChannel;
import io.barnabas.broker.controlplane.lifecycle.RefusedBrokerException;
import io.barnabas.broker.controlplane.quorum.BrokerWatch;
import io.barnabas.broker.controlplane.quorum.ControllerAddresses;
import io.barnabas.broker.controlplane.quorum.LockedOutNodes;
import io.barnabas.broker.controlplane.quorum.MetadataFeed;
import io.barnabas.broker.controlplane.quorum.MetadataFollower;
import io.barnabas.broker.controlplane.quorum.NodeIdentity;
import io.barnabas.broker.fault.ActiveRules;
import io.barnabas.broker.handler.controller.MetadataFeedHandler;
import io.barnabas.broker.job.CompletableFutures;
import io.barnabas.broker.partition.Partition;
import io.barnabas.broker.peer.Lifelines;
import io.barnabas.broker.quota.QuotaManager;
import io.barnabas.broker.registry.store.RegistryStore;
import io.barnabas.broker.security.acl.EnforcedAcls;
import io.barnabas.broker.telemetry.ScrapedGauge;
import io.barnabas.broker.telemetry.Telemetry;
import io.barnabas.metadata.MetadataNode.Lead;
import io.barnabas.metadata.controller.CommittedMetadata;
import io.barnabas.metadata.controller.Controller;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.metadata.quorum.QuorumListener;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.DescribeQuorumRequest;
import io.barnabas.storage.checkpoint.MetadataPosition;
import io.barnabas.storage.dir.LogDirectoryException;
import io.barnabas.storage.file.SimulatedDisk;
import io.barnabas.storage.log.PartitionLog;

/** A node from the start of its process to its end. Each is a broker; those with a vote are controllers, too. */
public final class SimulatedNode {
    public static final Path LOG_DIR = Path.of("/data");

    private static final long TICK_MS = 100;

    private final SimulatedProcess process;
    private final SimulatedDisk disk;
    /** Null on a node without a vote. */
    private Controller controller;

    private final BrokerServer broker;
    private final EnforcedAcls acls;
    private final Telemetry telemetry = new Telemetry();
    private final CommittedMetadata metadata = new CommittedMetadata();
    private Lead lead = new Lead(Lead.NOBODY, -1);
    private boolean joined;
    private boolean diskIsGone;
    private boolean isRefused;
    private boolean isInspected;
    private boolean hasFailingDisk;
    private boolean hasMetrics;
    /** Replaces the metadata of a process that has ended with another history. */
    private MetadataImage shown;

    /** Starts the process. The broker serves clients some time later. */
    SimulatedNode(
            SimulatedNetwork network,
            SimulatedQuorum quorum,
            SimulatedDisk disk,
            List<Uuid> directoryIds,
            int boot,
            BrokerConfig config) {
        this.disk = disk;
        var identity = new NodeIdentity(network.clusterId(), directoryIds, directoryIds.get(0));
        process = new SimulatedProcess(network, config.nodeId(), disk, boot);
        network.started(process);
        acls = EnforcedAcls.of(config, telemetry, process.clock());
        metadata.listen(acls::apply);
        var quotas = QuotaManager.of(config, telemetry, process.clock());
        metadata.listen(quotas::apply);
        process.enforce(quotas);
        broker = new BrokerServer(config, process, telemetry, acls.authorizer());
        broker.openLogs(identity, () -> diskIsGone = true);
        var channel = config.isController() ? vote(config, identity, quorum) : follow(config);
        channel.learnVotersFrom(() -> controllers(config));
        awaitController(channel);
        tick();
    }

    /** Starts the controller of this node. */
    private ActiveControllerChannel vote(BrokerConfig config, NodeIdentity identity, SimulatedQuorum quorum) {
        var events = process.network().events();
        var member = quorum.member(process);
        controller = new Controller(
                InProcessController.settings(
                        config, process.network().clusterId(), process.network().initialLevels()),
                metadata,
                member::propose,
                () -> TimeUnit.NANOSECONDS.toMillis(events.nanoTime()),
                bound -> events.random().nextInt(bound),
                process::newId);
        watchBrokers(config, new SimulatedLifelines(process.network(), process));
        var feed = new MetadataFeed(
                metadata,
                () -> lead,
                new LockedOutNodes(() -> metadata.image().history()),
                process.network().clusterId(),
                listener -> controllers(config),
                process.timer(),
                process::soon);
        var balance =
                new ReplicaMover(config, controller, () -> lead, process.newThread(), process.timer(), process.clock());
        metadata.listen(balance::apply);
        var handlers = InProcessController.handlers(
                config,
                identity,
                controller,
                balance,
                metadata,
                member,
                process.timer(),
                process.clock().machine(),
                new MetadataFeedHandler(feed::ask));
        process.serveController(handlers);
        try {
            member.start(new Following(feed));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new ActiveControllerChannel(
                config.nodeId(),
                () -> lead.nodeId(),
                new LocalControllerChannel(handlers, () -> metadata.image().index()),
                process.connectToControllers(),
                () -> metadata.image().history(),
                process.timer(),
                process.clock());
    }

    /** Follows the metadata of the controllers. */
    private ActiveControllerChannel follow(BrokerConfig config) {
        var follower = new MetadataFollower(
                config.nodeId(),
                process.network().clusterId(),
                process.connectToControllers(),
                new ControllerAddresses(config, controllers(config), metadata::image),
                metadata,
                process.newThread(),
                process.timer(),
                config.longValue("broker.heartbeat.interval.ms"),
                () -> true,
                failure -> {
                    throw new AssertionError("The node cannot follow its metadata", failure);
                });
        follower.start();
        return new ActiveControllerChannel(
                config.nodeId(),
                follower::leaderId,
                (context, request) -> CompletableFuture.failedFuture(
                        new ApiException(ErrorCode.NOT_CONTROLLER, "This node is not a controller.")),
                process.connectToControllers(),
                () -> metadata.image().history(),
                process.timer(),
                process.clock());
    }

    private static SortedMap<Integer, HostPort> controllers(BrokerConfig config) {
        var addresses = new TreeMap<Integer, HostPort>();
        config.quorumVoters().forEach(voter -> addresses.put(voter.id(), new HostPort(voter.host(), voter.port())));
        return addresses;
    }

    private void watchBrokers(BrokerConfig config, Lifelines lifelines) {
        var watch = new BrokerWatch(
                config.nodeId(),
                config.interBrokerListenerName(),
                lifelines,
                id -> process.network().isWhole(id, config.nodeId())
                        && process.network().process(id).isAlive(),
                process.timer(),
                process.clock(),
                controller::processEnded);
        metadata.listen(watch::apply);
        controller.watch(watch);
    }

    /** Lets the controller and the connections check their timeouts, even if there are no other events. */
    private void tick() {
        process.timer().schedule(TICK_MS, this::tick);
    }

    /** A node does not know how much of the metadata on its disk is committed. The active controller does. */
    private void awaitController(ControllerChannel channel) {
        channel.ask(new DescribeQuorumRequest()).whenComplete((answer, failure) -> {
            if (failure == null) {
                try {
                    join(channel, answer.committedIndex());
                } catch (RuntimeException e) {
                    // The stage would swallow it.
                    process.timer().schedule(0, () -> {
                        throw e;
                    });
                }
            } else {
                awaitController(channel);
            }
        });
    }

    private void join(ControllerChannel channel, long committedIndex) {
        if (metadata.image().index() < committedIndex) {
            process.timer().schedule(1, () -> join(channel, committedIndex));
            return;
        }
        acls.loaded();
        CompletionStage<Void> joining;
        try {
            joining = broker.join(metadata, channel);
        } catch (LogDirectoryException e) {
            diskIsGone = true;
            return;
        }
        joining.exceptionally(failure -> {
            isRefused = CompletableFutures.unwrap(failure) instanceof RefusedBrokerException;
            return null;
        });
        joining.thenRun(() -> {
            broker.serve();
            joined = true;
            process.network().events().log(this + " serves clients");
        });
    }

    public SimulatedProcess process() {
        return process;
    }

    public ActiveRules faultRules() {
        return broker.faultRules().orElseThrow();
    }

    /** Whether the broker has begun to serve clients. */
    public boolean isServing() {
        return joined && process.isAlive();
    }

    /** Whether the process must end, because it cannot use its disk any more, or not with this metadata. */
    public boolean mustEnd() {
        return (diskIsGone || isRefused) && process.isAlive();
    }

    /** From now on, some operations in a log directory fail. */
    void failDisk(String operation, Path logDir) {
        hasFailingDisk = true;
        disk.failWhen((attempted, path) -> !isInspected && attempted.equals(operation) && path.startsWith(logDir));
    }

    public boolean hasFailingDisk() {
        return hasFailingDisk;
    }

    /** Whether the work in the background gets on. */
    public boolean hasWorkingDisk() {
        return !hasFailingDisk && !process.isPaused() && !process.isSlow() && disk.usableBytes(LOG_DIR) > 0;
    }

    /** Runs a check that reads the logs. A disk that fails for the broker still works for it. */
    void inspect(Runnable check) {
        isInspected = true;
        check.run();
        isInspected = false;
    }

    /** @param full whether the disk has no space from now on, or again as much as anybody wants */
    public void fillDisk(boolean full) {
        disk.usableBytes(full ? 0 : Long.MAX_VALUE);
    }

    /** The committed metadata, as far as this node knows it. */
    public MetadataImage image() {
        return shown == null ? metadata.image() : shown;
    }

    /** Makes {@link #image} return other metadata. Precondition: the process has ended. */
    void forgetMetadata(MetadataImage instead) {
        shown = instead;
    }

    /** How far the disk says that this broker has followed the metadata; 0 if it does not say. */
    public long storedIndex() {
        return storedPosition().map(MetadataPosition::index).orElse(0L);
    }

    Optional<MetadataPosition> storedPosition() {
        try {
            return MetadataPosition.read(disk, LOG_DIR);
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** The replicas on this node; none before it has joined the cluster. */
    public Collection<Partition> partitions() {
        return broker.partitions() == null ? List.of() : broker.partitions().all();
    }

    /** The replica of a partition on this node; null if there is none. */
    public Partition partition(TopicPartition partition) {
        return broker.partitions() == null ? null : broker.partitions().find(partition);
    }

    public Optional<PartitionLog> log(TopicPartition partition) {
        return InProcessLogs.find(broker, partition);
    }

    /** Precondition: the node serves, and has a registry. */
    public RegistryStore registryStore() {
        return broker.registryStore().orElseThrow();
    }

    public boolean isLoadingSchemas() {
        return broker.isLoadingSchemas();
    }

    /** Compacts the logs that need it, unless the process cannot run now. */
    void compact() {
        if (isServing() && !process.isPaused()) {
            process.run(() -> InProcessCompaction.run(broker));
        }
    }

    public double gauge(String name) {
        if (!hasMetrics) {
            hasMetrics = true;
            InProcessMetrics.register(broker);
        }
        return ScrapedGauge.of(telemetry, name);
    }

    /** Runs the waiting tasks of the controller. Called after each event of this process. */
    public void runController() {
        if (controller != null) {
            controller.runWaiting();
        }
    }

    /** Leaves the cluster; the stage completes when the process may end with {@link #close}. */
    public CompletionStage<Void> leave() {
        return broker.leave();
    }

    /** Ends the process cleanly. */
    void close() {
        broker.close();
    }

    @Override
    public String toString() {
        return process.network().nameOf(process.nodeId());
    }

    private final class Following implements QuorumListener {
        private final MetadataFeed feed;

        private Following(MetadataFeed feed) {
            this.feed = feed;
        }

        private void lead(int nodeId, long term) {
            lead = new Lead(nodeId, term);
            feed.leadChanged();
        }

        @Override
        public void onCommitted(long index, long term, byte[] recordBatch) {
            metadata.apply(index, recordBatch);
        }

        @Override
        public void onLeaderStart(long term) {
            lead(process.nodeId(), term);
            controller.leaderStarted(term);
        }

        @Override
        public void onLeaderStop() {
            lead(Lead.NOBODY, lead.term());
            controller.leaderStopped();
        }

        @Override
        public void onFollowing(int leader, long term) {
            lead(leader, term);
        }

        @Override
        public Iterator<byte[]> saveSnapshot() {
            throw new UnsupportedOperationException();
        }

        @Override
        public void loadSnapshot(Iterator<byte[]> pieces) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void onFatal(Throwable failure) {
            throw new AssertionError("The node cannot follow its metadata", failure);
        }
    }
}
