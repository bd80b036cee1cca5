package io.barnabas.broker.network;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;

import io.barnabas.broker.controlplane.Cluster;
import io.barnabas.broker.handler.data.ProduceHandler;
import io.barnabas.broker.partition.Leadership;
import io.barnabas.broker.partition.Partition;
import io.barnabas.broker.partition.Partitions;
import io.barnabas.broker.partition.Workers;
import io.barnabas.broker.request.Authorizer;
import io.barnabas.broker.request.FailureLog;
import io.barnabas.broker.request.HandlerRegistry;
import io.barnabas.broker.telemetry.Telemetry;
import io.barnabas.broker.time.WheelTimer;
import io.barnabas.protocol.TopicIdPartition;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.Uuid;
import io.barnabas.storage.file.SimulatedDisk;
import io.barnabas.storage.log.LogConfig;
import io.barnabas.storage.runtime.Clock;
import io.barnabas.storage.runtime.DaemonThreads;
import io.barnabas.storage.store.LogStore;
import io.barnabas.storage.store.LogStoreConfig;

/** The real parts that serve Produce requests, with one I/O thread and a disk whose writes a test can stall. */
final class StallingBroker {
    static final String TOPIC = "t";
    static final Path DIRECTORY = Path.of("/data");
    private static final int DISK_THREADS = 16;
    private static final long DIRECT_BYTES = 32 << 20;

    final Telemetry telemetry = new Telemetry();
    final ConnectionLimits limits =
            new ConnectionLimits(Integer.MAX_VALUE, 1 << 20, DIRECT_BYTES, Clock.SYSTEM::nanoTime);
    /** The names of the threads that have written records. */
    final Set<String> writers = ConcurrentHashMap.newKeySet();
    /** How many tasks the threads of the disk were given. */
    final AtomicInteger handOvers = new AtomicInteger();

    final AtomicInteger stalledWrites = new AtomicInteger();
    final Workers workers;
    final int port;

    private final CompletableFuture<Void> released = new CompletableFuture<>();
    private final WheelTimer timer = new WheelTimer();
    private final IoThreads threads = new IoThreads("io", 1);
    private final List<DaemonThreads> pools = new ArrayList<>();
    private final NetworkServer network =
            new NetworkServer(threads, NetworkSettings.DEFAULTS, limits, ListenerGuards.NONE);
    private final LogStore logs;
    private final Partitions partitions;
    private volatile IntPredicate stalled = partition -> false;

    StallingBroker() throws IOException {
        var disk = new SimulatedDisk();
        logs = LogStore.open(
                LogStoreConfig.builder(List.of(DIRECTORY), 1, "cluster").build(), disk, Clock.SYSTEM);
        disk.failWhen((operation, path) -> {
            if (operation.equals("write") && path.toString().endsWith(".log")) {
                writes(Integer.parseInt(path.getName(1).toString().substring(TOPIC.length() + 1)));
            }
            return false;
        });
        workers = new Workers(logs, threads, this::pool, timer, Clock.SYSTEM, telemetry);
        partitions = new Partitions(workers, logs, telemetry);
        var cluster = new Cluster(1, "cluster", workers::settled, partitions::isOffline);
        var produce = new ProduceHandler(partitions, cluster, null, timer, Clock.SYSTEM, 1, 1);
        port = network.listen("PLAINTEXT", "127.0.0.1", 0);
        network.serve(new HandlerRegistry(List.of(produce), Authorizer.ALLOW_ALL), new FailureLog(), telemetry);
    }

    private Executor pool(String name) {
        var pool = new DaemonThreads(name, DISK_THREADS);
        pools.add(pool);
        return task -> {
            handOvers.incrementAndGet();
            pool.execute(task);
        };
    }

    private void writes(int partition) {
        writers.add(Thread.currentThread().getName());
        if (stalled.test(partition)) {
            stalledWrites.incrementAndGet();
            released.join();
        }
    }

    /** Leads the first partitions in this epoch. Returns when a broker would show that to clients. */
    void lead(int count, int epoch) {
        for (int number = 0; number < count; number++) {
            partitions.createOrUpdate(
                    new TopicIdPartition(new Uuid(1, 2), TOPIC, number),
                    Leadership.ofSingleReplica(1, epoch, true),
                    LogConfig.DEFAULTS,
                    1);
        }
        workers.settled().toCompletableFuture().join();
    }

    /** Null if it does not exist yet. */
    Partition partition(int number) {
        return partitions.find(new TopicPartition(TOPIC, number));
    }

    /** Makes the writes to these partitions wait until {@link #release}. */
    void stall(IntPredicate numbers) {
        stalled = numbers;
    }

    void release() {
        released.complete(null);
    }

    void close() throws InterruptedException {
        release();
        network.close();
        threads.close();
        for (var pool : pools) {
            pool.close();
        }
        timer.close();
        logs.close();
    }
}
