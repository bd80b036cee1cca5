package io.barnabas.broker.simulation.machines;

import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.function.IntUnaryOperator;
import java.util.stream.Stream;

import io.barnabas.broker.BrokerEnvironment;
import io.barnabas.broker.client.connection.HostPort;
import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.config.Listener;
import io.barnabas.broker.config.SecurityProtocol;
import io.barnabas.broker.job.IoJobExecutor;
import io.barnabas.broker.network.SimulatedListener;
import io.barnabas.broker.network.peer.SimulatedNameLookup;
import io.barnabas.broker.pattern.PatternQueue;
import io.barnabas.broker.peer.Peers;
import io.barnabas.broker.peer.SourceAccess;
import io.barnabas.broker.quota.QuotaManager;
import io.barnabas.broker.request.HandlerRegistry;
import io.barnabas.broker.time.ClusterClock;
import io.barnabas.broker.time.Timer;
import io.barnabas.protocol.Uuid;
import io.barnabas.storage.file.Disk;
import io.barnabas.storage.file.SimulatedDisk;
import io.barnabas.storage.remote.ObjectStore;
import io.barnabas.storage.runtime.Threads;

/**
 * A broker's process, from its start to its end. Its threads, timer and connections are events, which stop when the
 * process ends.
 */
public final class SimulatedProcess implements BrokerEnvironment {
    private static final long MAX_HANDOFF_NS = 60_000;
    private static final long MAX_DISK_NS = 3_000_000;
    private static final long MAX_SLOW_DISK_NS = 1_000_000_000;
    /** The pools that call fsync. */
    private static final Set<String> SYNCING_POOLS = Set.of("maintenance", "writeback", "disk-probe");

    private static final int PORT = 9092;
    private static final String HOST = "broker";

    private final PatternQueue patterns = new PatternQueue(this::soon, () -> clock().nanoTime());
    private final SimulatedNetwork network;
    private final EventQueue events;
    private final int nodeId;
    private final int boot;
    private final ClusterClock clock;
    private final SimulatedNameLookup names = new SimulatedNameLookup();
    private final SimulatedDisk disk;
    private final List<SimulatedPool> pools = new ArrayList<>();
    /** The events that arrived while the process was paused. */
    private final ArrayDeque<Runnable> missed = new ArrayDeque<>();

    /** The tasks that wait for a disk that hangs. */
    private final List<Runnable> stuck = new ArrayList<>();

    private final List<Runnable> whenClosed = new ArrayList<>();
    private final Map<Class<?>, Long> leastDelaysMs = new HashMap<>();

    private long maxDiskNs = MAX_DISK_NS;
    private boolean alive = true;
    private boolean paused;
    private boolean isHalted;
    private boolean hasHadSlowDisk;
    private boolean syncsHang;
    private boolean writesHang;
    private int depth;
    private QuotaManager quotas = QuotaManager.NONE;
    private boolean ran;
    /** The pool whose task runs now; null if there is none. */
    private SimulatedPool running;

    private SimulatedListener listener;
    private SimulatedListener controllerListener;

    SimulatedProcess(SimulatedNetwork network, int nodeId, SimulatedDisk disk, int boot) {
        this.boot = boot;
        this.network = network;
        this.events = network.events();
        this.nodeId = nodeId;
        this.disk = disk;
        this.clock = new ClusterClock(network.clocks().of(nodeId));
    }

    public int nodeId() {
        return nodeId;
    }

    public SimulatedNetwork network() {
        return network;
    }

    public boolean isAlive() {
        return alive;
    }

    /** Ends the process. None of its tasks run any more. */
    void die() {
        alive = false;
        listener = null;
        controllerListener = null;
    }

    /** The process ends in the middle of its task. The rest of that task finds no disk, and sends nothing. */
    void halt() {
        isHalted = true;
    }

    /** Whether the current task is one of this process. */
    public boolean isRunning() {
        return depth > 0;
    }

    public boolean isHalted() {
        return isHalted;
    }

    /** Call this before the broker serves. */
    void enforce(QuotaManager ofClients) {
        quotas = ofClients;
    }

    /** Makes the disk slower, or as fast as before. */
    public void slowDown(boolean slow) {
        maxDiskNs = slow ? MAX_SLOW_DISK_NS : MAX_DISK_NS;
    }

    boolean isSlow() {
        return maxDiskNs > MAX_DISK_NS || syncsHang;
    }

    /** Makes each fsync wait until {@link #freeDisk}, and perhaps all else that uses the disk. */
    public void hangDisk(boolean writesToo) {
        events.log(network.nameOf(nodeId) + ": the disk hangs" + (writesToo ? "" : " in fsync"));
        syncsHang = true;
        writesHang = writesToo;
    }

    boolean hasHungDisk() {
        return syncsHang;
    }

    public void freeDisk() {
        events.log(network.nameOf(nodeId) + ": the disk answers");
        syncsHang = false;
        writesHang = false;
        stuck.forEach(task -> soon(maxDiskNs, task));
        stuck.clear();
    }

    private Runnable onDisk(boolean syncs, Runnable task) {
        return () -> {
            if (syncs ? syncsHang : writesHang) {
                stuck.add(task);
            } else {
                task.run();
            }
        };
    }

    boolean findsAddressOf(int otherNodeId) {
        return names.finds(HOST + otherNodeId, network.hasNameServer());
    }

    public boolean hasHadSlowDisk() {
        return hasHadSlowDisk;
    }

    public void slowDownTo(long maxMs) {
        hasHadSlowDisk = true;
        maxDiskNs = TimeUnit.MILLISECONDS.toNanos(maxMs);
    }

    /** Makes the timers of a class wait at least so long, for a run that cannot afford days of its ticks. */
    public void stretchTimers(Class<?> owner, long leastMs) {
        leastDelaysMs.put(owner, leastMs);
    }

    /** Makes clients take all connections of the listeners that are open, or give them back. */
    void fillConnectionLimit(boolean isFull) {
        Stream.of(listener, controllerListener).filter(Objects::nonNull).forEach(each -> each.fill(isFull));
    }

    /** Stops the process as SIGSTOP does, until {@link #resume}. */
    public void pause() {
        paused = true;
    }

    public boolean isPaused() {
        return paused;
    }

    public void resume() {
        paused = false;
        for (var task = missed.poll(); task != null; task = missed.poll()) {
            run(task);
        }
    }

    /**
     * Runs a task in this process. If the process is paused, the task runs later; if it has ended, the task never runs.
     */
    public void run(Runnable task) {
        if (alive && paused) {
            missed.add(task);
        } else if (alive && !isHalted) {
            ran = true;
            depth++;
            try {
                network.run(this, task);
            } catch (RuntimeException e) {
                if (!isHalted) {
                    throw e;
                }
            } finally {
                depth--;
            }
        }
    }

    static int nodeIdOf(HostPort address) {
        return Integer.parseInt(address.host().substring(HOST.length()));
    }

    /** @param task called when the system closes the connections of the process, because it has ended */
    void whenClosed(Runnable task) {
        whenClosed.add(task);
    }

    void closeLifelines() {
        whenClosed.forEach(Runnable::run);
        whenClosed.clear();
    }

    /** Whether anything has run in this process since the last call. */
    public boolean hasRun() {
        boolean has = ran;
        ran = false;
        return has && alive && !isHalted;
    }

    /** The listener for clients and other brokers; null while the broker serves none. */
    public SimulatedListener listener() {
        return listener;
    }

    /** The listener of the controller; null while the controller does not accept requests. */
    SimulatedListener controllerListener() {
        return controllerListener;
    }

    /** Starts to accept requests to the controller. */
    void serveController(HandlerRegistry handlers) {
        controllerListener = new SimulatedListener(handlers, this::soon, events::nanoTime, QuotaManager.NONE);
    }

    /** Runs a task on another thread. */
    public void soon(Runnable task) {
        soon(MAX_HANDOFF_NS, task);
    }

    private void soon(long maxNs, Runnable task) {
        events.afterNs(events.between(0, maxNs), () -> run(task));
    }

    /** Stands for a call that blocks: the next task of the calling pool begins so much later. */
    void block(long ns) {
        if (running != null) {
            running.blockedUntilNs = Math.max(running.blockedUntilNs, events.nanoTime()) + ns;
        }
    }

    /** A new thread for a connection. */
    Executor newThread() {
        return new SerialExecutor(this::soon);
    }

    @Override
    public IoJobExecutor ioThreads() {
        return job -> soon(() -> {
            if (writesHang) {
                job.runElsewhere();
            } else {
                job.run();
            }
        });
    }

    @Override
    public Executor diskThreads(String name) {
        return task -> soon(maxDiskNs, onDisk(!name.startsWith("fetch"), task));
    }

    @Override
    public Executor readThreads() {
        return task -> soon(maxDiskNs, onDisk(false, task));
    }

    @Override
    public PatternQueue patterns() {
        return patterns;
    }

    @Override
    public Threads threads() {
        return new Threads() {
            @Override
            public int parallelism(int wanted) {
                return 1;
            }

            @Override
            public Pool pool(String name, int count) {
                if (name.equals("log-opening")) {
                    return new IdlePool();
                }
                var pool = new SimulatedPool(name);
                pools.add(pool);
                return pool;
            }
        };
    }

    /**
     * A pool that never starts its tasks. It stands for the thread that opens the logs: that thread may wait for the
     * metadata, which a simulated thread cannot do. The broker opens the logs itself when it has the metadata.
     */
    public static final class IdlePool implements Threads.Pool {
        @Override
        public void execute(Runnable task) {}

        @Override
        public void shutdown() {}

        @Override
        public void close() {}
    }

    private final class SimulatedPool implements Threads.Pool {
        private final SerialExecutor thread = new SerialExecutor(this::runWhenFree);
        private final String name;
        private long blockedUntilNs;

        private SimulatedPool(String name) {
            this.name = name;
        }

        private void runWhenFree(Runnable task) {
            long blockedNs = Math.max(0, blockedUntilNs - events.nanoTime());
            Runnable work = () -> {
                running = this;
                task.run();
                running = null;
            };
            events.afterNs(
                    blockedNs + events.between(0, maxDiskNs),
                    () -> run(SYNCING_POOLS.contains(name) ? onDisk(true, work) : work));
        }

        @Override
        public void execute(Runnable task) {
            thread.execute(task);
        }

        @Override
        public void shutdown() {}

        @Override
        public void close() {
            thread.finish();
        }
    }

    @Override
    public Timer timer() {
        return (delayMs, task) -> {
            long leastMs = leastDelaysMs.getOrDefault(task.getClass().getNestHost(), 0L);
            var event = events.afterMs(Math.max(leastMs, delayMs) + events.between(0, 5), () -> run(task));
            return event::cancel;
        };
    }

    @Override
    public ClusterClock clock() {
        return clock;
    }

    @Override
    public Uuid newId() {
        return new Uuid(events.random().nextLong(), events.random().nextLong());
    }

    @Override
    public Optional<String> pageCacheId(Path directory) {
        return pageCacheIdOf(boot);
    }

    static Optional<String> pageCacheIdOf(int boot) {
        return Optional.of("boot " + boot);
    }

    @Override
    public Disk disk() {
        return disk;
    }

    @Override
    public Optional<ObjectStore> objectStore(BrokerConfig config) {
        return Optional.ofNullable(network.store()).map(store -> store.connect(this));
    }

    @Override
    public List<Listener> advertisedListeners() {
        return List.of(new Listener("PLAINTEXT", HOST + nodeId, PORT, SecurityProtocol.PLAINTEXT));
    }

    @Override
    public Peers connectTo(String clusterId, IntFunction<HostPort> addresses) {
        return new SimulatedPeers(
                () -> network,
                this,
                broker -> addresses.apply(broker) == null ? SimulatedNetwork.NOWHERE : broker,
                SimulatedProcess::listener);
    }

    @Override
    public Peers connectToSource(SourceAccess access, IntFunction<HostPort> addresses) {
        IntUnaryOperator nodes = broker -> {
            var address = addresses.apply(broker);
            boolean isAccepted = address != null && network.source().clusterId().equals(access.clusterId());
            return isAccepted ? nodeIdOf(address) : SimulatedNetwork.NOWHERE;
        };
        return new SimulatedPeers(network::source, this, nodes, SimulatedProcess::listener);
    }

    /** Creates connections to other controllers. */
    Peers connectToControllers() {
        return new SimulatedPeers(() -> network, this, controller -> controller, SimulatedProcess::controllerListener);
    }

    @Override
    public void serve(HandlerRegistry handlers, int logFilesToOpen) {
        listener = new SimulatedListener(handlers, this::soon, events::nanoTime, quotas);
    }

    @Override
    public void maxConnections(int max) {}

    @Override
    public void closeConnections() {
        network.cutConnectionsTo(this, listener);
    }

    @Override
    public int connectionCount() {
        return 0;
    }

    @Override
    public Optional<String> silentThreads(long deadlineMs) {
        return Optional.empty();
    }

    @Override
    public void await(CompletionStage<Void> stage, long maxMs) {}

    /** Runs all tasks that were already posted, and ends the process. */
    @Override
    public void close() {
        pools.forEach(SimulatedPool::close);
        die();
    }
}
