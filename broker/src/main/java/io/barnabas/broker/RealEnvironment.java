package io.barnabas.broker;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;

import io.barnabas.broker.admin.IdleThreads;
import io.barnabas.broker.client.connection.HostPort;
import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.config.Listener;
import io.barnabas.broker.config.ThreadCounts;
import io.barnabas.broker.config.TlsChangeCheck;
import io.barnabas.broker.job.IoJobExecutor;
import io.barnabas.broker.network.ConnectionLimits;
import io.barnabas.broker.network.Descriptors;
import io.barnabas.broker.network.IoThreads;
import io.barnabas.broker.network.LoopProbe;
import io.barnabas.broker.network.NetworkServer;
import io.barnabas.broker.network.peer.PeerConnections;
import io.barnabas.broker.network.peer.PeerSettings;
import io.barnabas.broker.network.peer.SourceConnections;
import io.barnabas.broker.pattern.PatternQueue;
import io.barnabas.broker.pattern.PatternThread;
import io.barnabas.broker.peer.Peers;
import io.barnabas.broker.peer.SourceAccess;
import io.barnabas.broker.request.FailureLog;
import io.barnabas.broker.request.HandlerRegistry;
import io.barnabas.broker.telemetry.Telemetry;
import io.barnabas.broker.time.ClusterClock;
import io.barnabas.broker.time.Timer;
import io.barnabas.broker.time.WheelTimer;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.heap.HeapShare;
import io.barnabas.storage.file.Disk;
import io.barnabas.storage.file.PageCacheId;
import io.barnabas.storage.file.RealDisk;
import io.barnabas.storage.runtime.Clock;
import io.barnabas.storage.runtime.DaemonThreads;
import io.barnabas.storage.runtime.Threads;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The threads, sockets and disks of this machine. */
final class RealEnvironment implements BrokerEnvironment {
    private static final Logger LOG = LoggerFactory.getLogger(RealEnvironment.class);
    /** The same on all brokers, so that one quota at the source covers them. */
    private static final String MIRROR_CLIENT_ID = "barnabas-mirror";

    private final ThreadCounts threadCounts;
    private final int registryDescriptors;
    private final Telemetry telemetry;
    private final ConnectionLimits limits;
    private final Disk disk = new RealDisk();
    private final ClusterClock clock = new ClusterClock(Clock.SYSTEM);
    private final WheelTimer timer = new WheelTimer();
    private final StartedParts diskThreads = new StartedParts();
    private final PatternQueue patterns =
            new PatternQueue(diskThreads.add(new PatternThread()), Clock.SYSTEM::nanoTime);
    private final Executor readThreads;
    private final IoThreads ioThreads;
    private final LoopProbe probe;
    private final NetworkServer network;
    private final TlsChangeCheck tlsChanges;
    private final BoundListeners listeners;
    private final PeerSettings peerSettings;
    private final StartedParts peers = new StartedParts();

    RealEnvironment(BrokerConfig config, ConnectionLimits limits, Telemetry telemetry, NodeSecurity security) {
        tlsChanges = security.tlsChanges();
        this.telemetry = telemetry;
        this.limits = limits;
        registryDescriptors = HttpShares.registryDescriptors(config);
        threadCounts = ThreadCounts.of(config, Runtime.getRuntime().availableProcessors(), HeapShare.heapBytes());
        LOG.info(
                "Network threads: {}. Threads for each log directory: up to {} that write, and as many that read",
                threadCounts.network(),
                threadCounts.disk());
        readThreads = diskThreads("read");
        ioThreads = new IoThreads("io", threadCounts.network(), limits);
        probe = new LoopProbe(ioThreads);
        limits.interBrokerListener(
                config.interBrokerListenerName(), config.brokerListeners().size() == 1);
        network = new NetworkServer(ioThreads, BoundListeners.settings(config), limits, security.guards());
        listeners = new BoundListeners(config, config.brokerListeners(), network);
        if (config.messageMaxBytes() > limits.maxRequestBytes()
                && config.socketRequestMaxBytes() > limits.maxRequestBytes()) {
            LOG.warn(
                    "message.max.bytes and socket.request.max.bytes allow records of {} bytes, but this broker has memory"
                            + " for requests of at most {}. Set -Xmx in KAFKA_HEAP_OPTS to three times the size of the largest record.",
                    Math.min(config.messageMaxBytes(), config.socketRequestMaxBytes()),
                    limits.maxRequestBytes());
        }
        peerSettings = PeerSettings.of("broker-" + config.nodeId(), Build.read().version())
                .securedBy(security.toBrokers())
                .with(BoundListeners.buffersToBrokers(config));
    }

    /** Binds the ports; clients are not served yet. */
    void bind() throws IOException {
        listeners.bind();
    }

    BoundListeners listeners() {
        return listeners;
    }

    @Override
    public IoJobExecutor ioThreads() {
        return ioThreads;
    }

    @Override
    public Executor diskThreads(String name) {
        return diskThreads.add(new DaemonThreads(name, threadCounts.disk()));
    }

    @Override
    public Executor readThreads() {
        return readThreads;
    }

    @Override
    public Threads threads() {
        return DaemonThreads::new;
    }

    @Override
    public PatternQueue patterns() {
        return patterns;
    }

    @Override
    public ClusterClock clock() {
        return clock;
    }

    @Override
    public Uuid newId() {
        return Uuid.random();
    }

    @Override
    public Timer timer() {
        return timer;
    }

    @Override
    public Optional<String> pageCacheId(Path directory) {
        return PageCacheId.of(directory);
    }

    @Override
    public Disk disk() {
        return disk;
    }

    @Override
    public List<Listener> advertisedListeners() {
        return listeners.advertised();
    }

    @Override
    public Peers connectTo(String clusterId, IntFunction<HostPort> addresses) {
        return peers.add(new PeerConnections(ioThreads, limits, peerSettings.inCluster(clusterId), addresses));
    }

    @Override
    public Peers connectToSource(SourceAccess access, IntFunction<HostPort> addresses) {
        var settings = PeerSettings.of(MIRROR_CLIENT_ID, peerSettings.softwareVersion())
                .with(peerSettings.buffers());
        return new SourceConnections(ioThreads, limits, settings, access, addresses);
    }

    @Override
    public void serve(HandlerRegistry handlers, int logFilesToOpen) {
        limits.connectionsByDescriptors(Descriptors.forConnections(logFilesToOpen + registryDescriptors));
        network.serve(handlers, new FailureLog(), telemetry);
        telemetry.declareFixed(new IdleThreads(ioThreads::cpuNanos, threadCounts.network(), Clock.SYSTEM::nanoTime));
    }

    @Override
    public TlsChangeCheck tlsChanges() {
        return tlsChanges;
    }

    @Override
    public void maxConnections(int max) {
        limits.maxConnections(max);
    }

    @Override
    public void closeConnections() {
        network.closeConnections();
    }

    @Override
    public int connectionCount() {
        return limits.connectionCount();
    }

    @Override
    public Optional<String> silentThreads(long deadlineMs) {
        return network.stalledThreads().or(() -> probe.silent(deadlineMs));
    }

    @Override
    public void await(CompletionStage<Void> stage, long maxMs) throws Exception {
        stage.toCompletableFuture().get(maxMs, TimeUnit.MILLISECONDS);
    }

    @Override
    public void close() {
        peers.close();
        StartedParts.close(network);
        StartedParts.close(ioThreads);
        diskThreads.close();
        StartedParts.close(timer);
    }
}
