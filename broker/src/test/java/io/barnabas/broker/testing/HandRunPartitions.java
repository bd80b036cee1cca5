package io.barnabas.broker.testing;

import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;

import io.barnabas.broker.partition.Partitions;
import io.barnabas.broker.telemetry.Telemetry;
import io.barnabas.storage.file.Disk;
import io.barnabas.storage.file.RealDisk;
import io.barnabas.storage.store.LogStore;
import io.barnabas.storage.store.LogStoreConfig;

/** Partitions on real logs with one worker. The tasks of threads wait in a queue until the test runs them. */
public final class HandRunPartitions implements AutoCloseable {
    private final LogStore logs;
    private final ArrayDeque<Runnable> threads = new ArrayDeque<>();
    private final Telemetry telemetry = new Telemetry();
    private final Partitions partitions;

    public HandRunPartitions(Path logDir) {
        this(logDir, new RealDisk());
    }

    public HandRunPartitions(Path logDir, Disk disk) {
        this(List.of(logDir), disk);
    }

    public HandRunPartitions(List<Path> logDirs, Disk disk) {
        logs = LogStore.open(LogStoreConfig.builder(logDirs, 1, "cluster").build(), disk, System::currentTimeMillis);
        partitions = new Partitions(TestWorkers.of(logs, threads::add), logs, telemetry);
    }

    public Partitions partitions() {
        return partitions;
    }

    public LogStore logs() {
        return logs;
    }

    public Telemetry telemetry() {
        return telemetry;
    }

    /** The waiting tasks, oldest first. */
    public ArrayDeque<Runnable> threads() {
        return threads;
    }

    public void runAll() {
        while (!threads.isEmpty()) {
            threads.poll().run();
        }
    }

    @Override
    public void close() {
        logs.close();
    }
}
