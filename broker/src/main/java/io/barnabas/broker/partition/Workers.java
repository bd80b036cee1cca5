package io.barnabas.broker.partition;

import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.Executor;
import java.util.function.Function;

import io.barnabas.broker.job.IoJobExecutor;
import io.barnabas.broker.telemetry.Telemetry;
import io.barnabas.broker.time.Timer;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.storage.dir.LogDirectory;
import io.barnabas.storage.runtime.Clock;
import io.barnabas.storage.store.LogStore;

/** One worker for each partition, and the threads that run them. Any thread. */
public final class Workers {
    private final IoJobExecutor jobs;
    private final Clock clock;
    private final MetadataBarrier settling;
    private final Map<LogDirectory, LogDirThreads> lanes = new HashMap<>();
    /** For workers that have no log yet. */
    private final LogDirThreads withoutLog;

    /**
     * A worker lasts as long as anything can post to it. So the late tasks of a deleted replica never run beside those
     * of a new one with the same name.
     */
    private final ConcurrentMap<TopicPartition, Known> known = new ConcurrentHashMap<>();

    private final ReferenceQueue<Worker> unused = new ReferenceQueue<>();

    /** @param pools creates threads that may wait for a disk, with this name */
    public Workers(
            LogStore logs,
            IoJobExecutor jobs,
            Function<String, Executor> pools,
            Timer timer,
            Clock clock,
            Telemetry telemetry) {
        this.jobs = jobs;
        this.clock = clock;
        settling = new MetadataBarrier(timer);
        for (var directory : logs.directories()) {
            var writes = new SlowWrites(directory.toString(), clock, timer, telemetry);
            lanes.put(directory, new LogDirThreads(pools.apply("disk-" + lanes.size()), writes, logs.newGroupCommit()));
        }
        // The metrics have real directories only.
        var ofAny = new SlowWrites("of a new replica", clock, timer, new Telemetry());
        withoutLog = new LogDirThreads(pools.apply("new-logs"), ofAny, logs.newGroupCommit());
    }

    /** The worker that owns, or will own, this partition. */
    public Worker ownerOf(TopicPartition partition) {
        while (true) {
            var before = known.get(partition);
            var worker = before == null ? null : before.get();
            if (worker != null) {
                return worker;
            }
            forgetUnused();
            worker = new Worker(partition, this, withoutLog);
            var entry = new Known(partition, worker, unused);
            if (before == null
                    ? known.putIfAbsent(partition, entry) == null
                    : known.replace(partition, before, entry)) {
                return worker;
            }
        }
    }

    private void forgetUnused() {
        for (Reference<?> gone = unused.poll(); gone != null; gone = unused.poll()) {
            known.remove(((Known) gone).partition, gone);
        }
    }

    /** Posts a task that applies new metadata to a replica. {@link #settled} waits for such tasks. */
    void change(TopicPartition partition, Runnable change) {
        ownerOf(partition).execute(settling.counting(change));
    }

    /** Completes once all changes that were posted before this call have run, or if the rest of them is stuck. */
    public CompletionStage<Void> settled() {
        return settling.settled();
    }

    IoJobExecutor jobs() {
        return jobs;
    }

    long nanoTime() {
        return clock.nanoTime();
    }

    LogDirThreads laneOf(LogDirectory directory) {
        return lanes.get(directory);
    }

    private static final class Known extends WeakReference<Worker> {
        private final TopicPartition partition;

        private Known(TopicPartition partition, Worker worker, ReferenceQueue<Worker> unused) {
            super(worker, unused);
            this.partition = partition;
        }
    }
}
