package io.barnabas.storage.compaction;

import java.io.IOException;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

import io.barnabas.protocol.TopicPartition;
import io.barnabas.storage.dir.LogDirectory;
import io.barnabas.storage.file.StorageException;
import io.barnabas.storage.file.Throttle;
import io.barnabas.storage.log.PartitionLog;
import io.barnabas.storage.runtime.Clock;
import io.barnabas.storage.store.LogStore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses the dirtiest log of all compacted topics and compacts it ({@link Cleaning}). Thread-safe; any number of
 * threads may call {@link #compactDirtiest}, see {@link CompactionThreads}.
 */
public final class Compactor {
    private static final Logger LOG = LoggerFactory.getLogger(Compactor.class);
    private static final long PUT_OFF_MS = 60_000;

    private final LogStore store;
    private final Supplier<? extends Collection<PartitionLog>> logs;
    private final OwnerThreads owners;
    private final Function<PartitionLog, RemovalLimit> limits;
    private final Clock clock;
    private final Throttle throttle;
    private final Set<TopicPartition> busy = ConcurrentHashMap.newKeySet();
    /**
     * Logs whose compaction failed, because of damaged batches or an unexpected error. They are not tried again until
     * the next start.
     */
    private final Set<PartitionLog> uncleanable = ConcurrentHashMap.newKeySet();
    /** Logs that could not be compacted for lack of space, and when to try them again. */
    private final Map<PartitionLog, Long> putOffUntilMs = new ConcurrentHashMap<>();

    /** Statistics of the last compaction of each thread. */
    private final Map<Thread, CompactionStats> lastOfThreads = new ConcurrentHashMap<>();

    private volatile CompactionSettings settings;
    private volatile boolean stopping;
    private volatile double maxDirtyRatio;
    private volatile long lastRunMs;

    /** For logs without other replicas. */
    public Compactor(
            LogStore store,
            Supplier<? extends Collection<PartitionLog>> logs,
            OwnerThreads owners,
            CompactionSettings settings,
            Clock clock) {
        this(store, logs, owners, log -> RemovalLimit.UNLIMITED, settings, clock);
    }

    /**
     * @param logs supplies the logs that have an owner now
     * @param limits tells which tombstones and markers the other replicas of a log do not need
     * @param clock gives the time of day and measures durations
     */
    public Compactor(
            LogStore store,
            Supplier<? extends Collection<PartitionLog>> logs,
            OwnerThreads owners,
            Function<PartitionLog, RemovalLimit> limits,
            CompactionSettings settings,
            Clock clock) {
        this.limits = limits;
        this.store = store;
        this.logs = logs;
        this.owners = owners;
        this.settings = settings;
        this.clock = clock;
        this.throttle = new Throttle(clock::nanoTime);
        this.lastRunMs = clock.nowMs();
    }

    public CompactionSettings settings() {
        return settings;
    }

    /** Takes effect with the next log. */
    public void reconfigure(CompactionSettings newSettings) {
        settings = newSettings;
    }

    /** Statistics of the last compaction of each running thread. Any thread may call this and the following methods. */
    public CompactionStats stats() {
        lastOfThreads.keySet().removeIf(thread -> !thread.isAlive());
        return lastOfThreads.values().stream().reduce(CompactionStats.NONE, CompactionStats::and);
    }

    /** Dirty ratio of the dirtiest log, in percent, when a thread last looked for a log to compact. */
    public int maxDirtyPercent() {
        return (int) (100 * maxDirtyRatio);
    }

    /** When a thread last looked for a log to compact, in ms of the wall clock. */
    public long lastRunMs() {
        return lastRunMs;
    }

    /** Counts the logs of a log directory that cannot be compacted, and their dirty bytes. Reads the logs' segments. */
    public UncleanableLogs uncleanable(LogDirectory directory) {
        int count = 0;
        long bytes = 0;
        for (var log : uncleanable) {
            if (log.directory() == directory && !log.isGone()) {
                count++;
                bytes += cleanableBytes(log);
            }
        }
        return new UncleanableLogs(count, bytes);
    }

    private long cleanableBytes(PartitionLog log) {
        try {
            return CompactionPlan.of(log, clock.nowMs()).cleanableBytes();
        } catch (IOException | RuntimeException e) {
            LOG.debug("Cannot read the size of the dirty part of {}", log, e);
            return 0;
        }
    }

    /** Stops the running compactions early; no new one begins. */
    public void stop() {
        stopping = true;
    }

    /**
     * Compacts the log that needs it most.
     *
     * @return false if none needs it
     */
    public boolean compactDirtiest() {
        var chosen = choose();
        if (chosen.isEmpty()) {
            return false;
        }
        var plan = chosen.get().plan();
        try {
            compact(plan, chosen.get().maxDelayMs());
            return true;
        } finally {
            busy.remove(plan.log().partition());
        }
    }

    /** @param maxDelayMs the largest {@link CompactionPlan#delayMs} of all logs */
    private record Choice(CompactionPlan plan, long maxDelayMs) {}

    private void compact(CompactionPlan plan, long maxDelayMs) {
        long startedNanos = clock.nanoTime();
        var context = new CleaningContext(store, owners, settings, throttle, () -> stopping, clock.nowMs(), clock);
        try {
            var report = new Cleaning(plan, context, limits.apply(plan.log())).run();
            long elapsedNanos = clock.nanoTime() - startedNanos;
            lastOfThreads.put(
                    Thread.currentThread(),
                    new CompactionStats(
                            elapsedNanos / (double) TimeUnit.SECONDS.toNanos(1),
                            report.mapUtilization(),
                            report.bytesRead(),
                            report.bytesWritten(),
                            maxDelayMs));
            LOG.info(
                    "Compacted {} up to offset {} (from {}) in {} ms: kept {} of {} records and {} of {} bytes",
                    plan.log().partition(),
                    report.endOffset(),
                    plan.firstDirtyOffset(),
                    TimeUnit.NANOSECONDS.toMillis(elapsedNanos),
                    report.recordsKept(),
                    report.recordsRead(),
                    report.bytesWritten(),
                    report.bytesRead());
            if (report.keyless() > 0) {
                LOG.warn(
                        "Dropped {} records without a key from {}: they were written before compaction was switched on",
                        report.keyless(),
                        plan.log().partition());
            }
        } catch (CleaningStoppedException e) {
            LOG.debug("Compaction of {} was given up: {}", plan.log(), e.getMessage());
        } catch (StorageException e) {
            if (plan.log().directory().isOnline() && !plan.log().isGone()) {
                putOff(plan.log(), e);
            }
            LOG.debug("Compaction of {} failed", plan.log(), e);
        } catch (RuntimeException | Error e) {
            // This also catches errors such as OutOfMemoryError. Otherwise the thread would choose the same log again.
            leaveAlone(plan.log(), e);
        }
    }

    private void putOff(PartitionLog log, StorageException cause) {
        putOffUntilMs.put(log, clock.nowMs() + PUT_OFF_MS);
        LOG.warn(
                "{} cannot be compacted for lack of space; the next attempt is in a minute: {}",
                log.partition(),
                cause.getMessage());
    }

    private boolean isPutOff(PartitionLog log) {
        var untilMs = putOffUntilMs.get(log);
        if (untilMs == null) {
            return false;
        }
        if (clock.nowMs() < untilMs) {
            return true;
        }
        putOffUntilMs.remove(log);
        return false;
    }

    private void leaveAlone(PartitionLog log, Throwable cause) {
        uncleanable.add(log);
        LOG.error(
                "{} cannot be compacted: {}. It grows until the broker restarts and tries again. Inspect it with "
                        + "kafka-dump-log --deep-iteration",
                log,
                cause.getMessage() == null ? cause : cause.getMessage(),
                cause);
    }

    private synchronized Optional<Choice> choose() {
        if (stopping) {
            return Optional.empty();
        }
        uncleanable.removeIf(PartitionLog::isGone);
        putOffUntilMs.keySet().removeIf(PartitionLog::isGone);
        long nowMs = clock.nowMs();
        lastRunMs = nowMs;
        CompactionPlan best = null;
        double dirtiest = 0;
        long maxDelayMs = 0;
        for (var log : logs.get()) {
            var plan = isCandidate(log) ? plan(log, nowMs) : null;
            if (plan == null) {
                continue;
            }
            maxDelayMs = Math.max(maxDelayMs, plan.delayMs());
            if (plan.cleanableBytes() > 0) {
                dirtiest = Math.max(dirtiest, plan.dirtyRatio());
            }
            if (plan.isWorthwhile() && (best == null || plan.dirtyRatio() > best.dirtyRatio())) {
                best = plan;
            }
        }
        maxDirtyRatio = dirtiest;
        if (best == null) {
            return Optional.empty();
        }
        busy.add(best.log().partition());
        return Optional.of(new Choice(best, maxDelayMs));
    }

    private boolean isCandidate(PartitionLog log) {
        return log.config().compact()
                && !log.isGone()
                && !log.isMoving()
                && log.directory().isOnline()
                && !isPutOff(log)
                && !busy.contains(log.partition())
                && !uncleanable.contains(log);
    }

    private CompactionPlan plan(PartitionLog log, long nowMs) {
        try {
            return CompactionPlan.of(log, nowMs);
        } catch (IOException e) {
            LOG.debug("Cannot check whether {} needs a compaction; the next run tries again", log, e);
            return null;
        } catch (RuntimeException e) {
            leaveAlone(log, e);
            return null;
        }
    }
}
