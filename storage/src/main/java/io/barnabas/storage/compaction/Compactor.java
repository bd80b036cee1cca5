package io.barnabas.storage.compaction;

import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.record.CorruptRecordsException;
import io.barnabas.storage.dir.LogDirectory;
import io.barnabas.storage.dir.SuspectLogs;
import io.barnabas.storage.file.StorageException;
import io.barnabas.storage.file.Throttle;
import io.barnabas.storage.log.LogView;
import io.barnabas.storage.log.PartitionLog;
import io.barnabas.storage.log.WaitingBytes;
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
    private static final long RETRY_WITHOUT_SPACE_MS = TimeUnit.MINUTES.toMillis(1);
    /** Retention or DeleteRecords may have removed the damage by then. */
    private static final long RETRY_AFTER_ERROR_MS = TimeUnit.HOURS.toMillis(1);

    private final LogStore store;
    private final Supplier<? extends Collection<PartitionLog>> logs;
    private final OwnerThreads owners;
    private final Function<PartitionLog, RemovalLimit> limits;
    private final Clock clock;
    private final Throttle throttle;
    private final Set<TopicPartition> busy = ConcurrentHashMap.newKeySet();
    /** The logs whose last compaction has failed. */
    private final Map<PartitionLog, CompactionFailure> failures = new ConcurrentHashMap<>();
    /** What waits in the logs that were not compacted since they were loaded. */
    private final Map<PartitionLog, List<WaitingBytes>> samples = new ConcurrentHashMap<>();

    /** The offsets up to which somebody wants logs compacted, however few of their bytes are dirty. */
    private final Map<PartitionLog, Long> orders = new ConcurrentHashMap<>();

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
        for (var failed : failures.entrySet()) {
            var log = failed.getKey();
            if (!failed.getValue().lacksSpace() && log.directory() == directory && !log.isGone()) {
                count++;
                bytes += cleanableBytes(log);
            }
        }
        return new UncleanableLogs(count, bytes);
    }

    /** Empty unless the last compaction of the log has failed. */
    public Optional<CompactionFailure> failure(PartitionLog log) {
        return Optional.ofNullable(failures.get(log));
    }

    /** Lets the next compaction of a log begin at once, because its damage has been repaired. */
    public void forgetFailure(PartitionLog log) {
        failures.remove(log);
    }

    /**
     * Lets a log be compacted up to an offset, also in its active segment. The caller repeats this until it is done. An order
     * waits for an earlier one, so that a log which cannot be compacted does not get a segment for each.
     *
     * @param endOffset at most the end of the log
     * @param rolled runs on the log's owner, once the next call of {@link #compactDirtiest} may find the work
     * @return whether this is a new order
     */
    public boolean order(PartitionLog log, long endOffset, Runnable rolled) {
        long earlier = orders.getOrDefault(log, -1L);
        boolean isNew = earlier <= Math.max(log.cleanedOffset(), log.view().localStartOffset()) && earlier < endOffset;
        if (isNew) {
            orders.put(log, endOffset);
        }
        long rollBelow = isNew ? endOffset : Math.min(earlier, endOffset);
        owners.execute(log, () -> {
            if (log.view().active().baseOffset() < rollBelow
                    && log.view().active().sizeBytes() > 0) {
                roll(log, log.view());
            }
            rolled.run();
        });
        return isNew;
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
            plan.log().directory().rewritten().remove(plan.log().partition());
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
            failures.remove(plan.log());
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
        boolean lacksSpace = !(cause.getCause() instanceof IOException failure)
                || log.directory().isFullOrOutOfDescriptors(failure);
        failures.put(
                log, new CompactionFailure(lacksSpace, cause.getMessage(), clock.nowMs() + RETRY_WITHOUT_SPACE_MS));
        LOG.warn(
                "{} cannot be compacted{}; the next attempt is in a minute: {}",
                log.partition(),
                lacksSpace ? " for lack of space" : "",
                cause.getMessage());
    }

    private void leaveAlone(PartitionLog log, Throwable cause) {
        if (cause instanceof CorruptRecordsException) {
            log.suspect(cause instanceof DamagedSegmentException in ? in.segmentOffset() : SuspectLogs.NO_OFFSET);
        } else if (cause instanceof OversizedBatchException in) {
            // A damaged length looks the same.
            log.suspect(in.segmentOffset());
        }
        var message = cause.getMessage() == null ? cause.toString() : cause.getMessage();
        failures.put(log, new CompactionFailure(false, message, clock.nowMs() + RETRY_AFTER_ERROR_MS));
        if (cause instanceof CorruptRecordsException) {
            LOG.warn("{} cannot be compacted: {}. The next attempt follows its repair, or is in an hour", log, message);
            return;
        }
        LOG.error("{} cannot be compacted: {}. It grows, and the next attempt is in an hour", log, message, cause);
    }

    private synchronized Optional<Choice> choose() {
        if (stopping) {
            return Optional.empty();
        }
        failures.keySet().removeIf(log -> log.isGone() || !log.config().compact());
        samples.keySet().removeIf(log -> log.isGone() || log.remains().isCounted());
        orders.entrySet()
                .removeIf(order -> order.getKey().isGone()
                        || !order.getKey().config().compact()
                        || order.getKey().cleanedOffset() >= order.getValue());
        long nowMs = clock.nowMs();
        lastRunMs = nowMs;
        CompactionNeed best = null;
        double dirtiest = 0;
        long maxDelayMs = 0;
        for (var log : logs.get()) {
            var need = isCandidate(log, nowMs) ? need(log, clock.expiryMs()) : null;
            if (need == null) {
                continue;
            }
            maxDelayMs = Math.max(maxDelayMs, need.plan().delayMs());
            if (need.plan().cleanableBytes() > 0) {
                dirtiest = Math.max(dirtiest, need.plan().dirtyRatio());
            }
            if (!need.isDue() && !isOrdered(need.plan())) {
                // Retention may have deleted the records that could not be compacted.
                failures.remove(log);
            } else if (best == null || need.ratio() > best.ratio()) {
                best = need;
            }
        }
        maxDirtyRatio = dirtiest;
        if (best == null
                || !best.plan()
                        .log()
                        .directory()
                        .rewritten()
                        .add(best.plan().log().partition())) {
            return Optional.empty();
        }
        busy.add(best.plan().log().partition());
        return Optional.of(new Choice(best.plan(), maxDelayMs));
    }

    private boolean isOrdered(CompactionPlan plan) {
        return plan.mayRun()
                && plan.cleanableBytes() > 0
                && plan.firstDirtyOffset() < orders.getOrDefault(plan.log(), -1L);
    }

    private boolean isCandidate(PartitionLog log, long nowMs) {
        var failure = failures.get(log);
        return log.config().compact()
                && !log.isGone()
                && !log.isMoving()
                && log.view().damage().isEmpty()
                && log.directory().isOnline()
                && (failure == null || nowMs >= failure.retryMs())
                && !busy.contains(log.partition());
    }

    private CompactionNeed need(PartitionLog log, long nowMs) {
        try {
            var plan = CompactionPlan.of(log, nowMs);
            var limit = limits.apply(log);
            var need = CompactionNeed.of(plan, waiting(plan, limit), limit, nowMs);
            if (need.callsForRoll(nowMs)) {
                owners.execute(log, () -> roll(log, plan.view()));
            }
            return need;
        } catch (IOException e) {
            LOG.debug("Cannot check whether {} needs a compaction; the next run tries again", log, e);
            return null;
        } catch (RuntimeException e) {
            leaveAlone(log, e);
            return null;
        }
    }

    private void roll(PartitionLog log, LogView seen) {
        try {
            if (!log.isGone() && !log.isMoving() && !log.hasUnwritten() && log.view() == seen) {
                log.skipTo(seen.logEndOffset(), clock.nowMs());
            }
        } catch (StorageException e) {
            LOG.debug("Cannot roll {}; the next run tries again", log, e);
        }
    }

    private List<WaitingBytes> waiting(CompactionPlan plan, RemovalLimit limit) throws IOException {
        var log = plan.log();
        var remains = log.remains();
        if (remains.isCounted()) {
            return remains.waiting();
        }
        if (!samples.containsKey(log) && plan.cleanBytes() > 0 && limit.isLevelWith(plan.firstDirtyOffset())) {
            samples.put(log, WaitingSample.of(plan));
        }
        return samples.getOrDefault(log, List.of());
    }
}
