package io.barnabas.broker.partition;

import io.barnabas.broker.time.Timer;
import io.barnabas.protocol.record.CorruptRecordsException;
import io.barnabas.storage.file.StorageException;
import io.barnabas.storage.log.PartitionLog;
import io.barnabas.storage.runtime.Threads;
import io.barnabas.storage.store.LogStore;
import io.barnabas.storage.store.QuietLogFlush;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread {@code maintenance}. It flushes rolled segments and logs that are due by {@code flush.ms}, writes
 * checkpoints, applies retention, checks the free disk space, looks for stalled logs, and expires idle producers. It only reads the views of
 * the logs; the partition's worker makes the changes.
 */
public final class Maintenance implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Maintenance.class);
    private static final int SEGMENTS_A_TURN = 16;
    private static final long CHECK_MS = 1_000;
    private static final long MAX_STALL_CHECK_MS = 300_000;

    private final LogStore logs;
    private final Partitions partitions;
    private final Timer timer;
    private final Threads.Pool thread;
    /** One for each log directory, so that a stalled disk holds up nothing else. */
    private final Threads.Pool writebackThreads;

    private boolean closed;

    public Maintenance(
            LogStore logs, Partitions partitions, StalledLogs stalled, Periods periods, Timer timer, Threads threads) {
        this.logs = logs;
        this.partitions = partitions;
        this.timer = timer;
        this.thread = threads.pool("maintenance", 1);
        this.writebackThreads = threads.pool("writeback", logs.directories().size());
        var writebacks = logs.directories().stream()
                .map(directory ->
                        new SteadyWriteback(directory.awaitingWriteback(), task -> post(writebackThreads, task), timer))
                .toList();
        every(periods.flushCheckMs(), periods.flushCheckMs(), logs::flushDue);
        every(
                CHECK_MS,
                CHECK_MS,
                logs::checkSpace,
                () -> writebacks.forEach(SteadyWriteback::ensureRunning),
                partitions::createMissing,
                this::applyLocalRetention,
                logs::deleteDue,
                logs::checkpointDeletions);
        every(QuietLogFlush.PERIOD_MS, QuietLogFlush.PERIOD_MS, new QuietLogFlush(logs));
        every(periods.checkpointMs(), periods.checkpointMs(), logs::checkpoint);
        every(periods.initialDelayMs(), periods.retentionCheckMs(), this::applyRetention);
        every(
                periods.initialDelayMs(),
                Math.min(periods.retentionCheckMs(), MAX_STALL_CHECK_MS),
                () -> stalled.check(partitions.all(), logs.clock().nowMs()));
        every(periods.producerExpiryCheckMs(), periods.producerExpiryCheckMs(), this::expireProducers);
    }

    /**
     * The periods of the tasks in ms, each at least 1.
     *
     * @param initialDelayMs {@code log.initial.task.delay.ms}: the delay before retention is applied for the first
     *     time; may be 0
     * @param retentionCheckMs {@code log.retention.check.interval.ms}
     * @param producerExpiryCheckMs {@code producer.id.expiration.check.interval.ms}
     * @param flushCheckMs how often to check which logs are due by {@code flush.ms}; at most
     *     {@code log.flush.scheduler.interval.ms}
     * @param checkpointMs at most {@code log.flush.offset.checkpoint.interval.ms} and
     *     {@code log.flush.start.offset.checkpoint.interval.ms}, since all checkpoints of a directory are written
     *     together
     */
    public record Periods(
            long initialDelayMs,
            long retentionCheckMs,
            long producerExpiryCheckMs,
            long flushCheckMs,
            long checkpointMs) {}

    /** Runs these tasks together, because each wake-up of the thread costs an idle broker CPU. */
    private void every(long initialDelayMs, long periodMs, Runnable... tasks) {
        timer.schedule(
                initialDelayMs,
                () -> post(thread, () -> {
                    for (var task : tasks) {
                        try {
                            task.run();
                        } catch (RuntimeException | Error e) {
                            LOG.error("A maintenance task failed and will be tried again", e);
                        }
                    }
                    every(periodMs, periodMs, tasks);
                }));
    }

    private synchronized void post(Threads.Pool pool, Runnable task) {
        if (!closed) {
            pool.execute(task);
        }
    }

    private void applyRetention() {
        partitions.all().forEach(this::applyRetention);
    }

    /** Segments go as soon as they are uploaded, so that a small disk keeps up with fast producers. */
    private void applyLocalRetention() {
        for (var replica : partitions.tiered()) {
            if (replica.takeRetentionDue()) {
                applyRetention(replica.partition());
                rollIfShort(replica);
            }
        }
    }

    private void rollIfShort(TieredReplica replica) {
        if (replica.shouldRoll()) {
            var unused = replica.partition().changeLog(() -> {
                if (replica.shouldRoll() && !replica.log().isGone()) {
                    replica.log()
                            .skipTo(
                                    replica.log().view().logEndOffset(),
                                    logs.clock().nowMs());
                }
                return null;
            });
        }
    }

    private void applyRetention(Partition partition) {
        try {
            var log = partition.log();
            long upTo = partition.deletableUpTo(logs.clock().expiryMs());
            var view = log.view();
            if (upTo > view.segment(0).baseOffset() && upTo >= view.segmentEndOffset(0)) {
                deleteSoon(partition, log, upTo);
            }
        } catch (StorageException | CorruptRecordsException e) {
            // One damaged log must not keep retention from the logs after it. The check for stalls warns of it.
            LOG.debug("Retention of {} was not checked: {}", partition, e.getMessage());
        }
    }

    /** Each deleted segment costs an fsync, so the other partitions of the worker get their turns in between. */
    private void deleteSoon(Partition partition, PartitionLog log, long upTo) {
        var worker = partition.worker();
        worker.execute(() -> worker.runLast(() -> delete(partition, log, upTo)));
    }

    private void delete(Partition partition, PartitionLog log, long upTo) {
        if (partition.log() != log) {
            // The replica moved to another log directory meanwhile. The segments of its new log have other boundaries.
            return;
        }
        try {
            var view = log.view();
            long end = view.segmentCount() > SEGMENTS_A_TURN
                    ? Math.min(upTo, view.segment(SEGMENTS_A_TURN).baseOffset())
                    : upTo;
            int deleted = partition.deleteSegmentsUpTo(end);
            if (deleted > 0) {
                LOG.info("Deleted {} old segments of {}", deleted, partition);
                if (end < upTo) {
                    deleteSoon(partition, log, upTo);
                }
            }
        } catch (StorageException e) {
            LOG.error("Cannot delete old segments of {}: {}", partition, e.getMessage());
        }
    }

    private void expireProducers() {
        for (Partition partition : partitions.all()) {
            partition
                    .worker()
                    .execute(() -> partition.log().expireProducers(logs.clock().nowMs()));
        }
    }

    /** Returns when the running tasks have ended, or after a minute. */
    @Override
    public void close() throws InterruptedException {
        synchronized (this) {
            closed = true;
        }
        writebackThreads.close();
        thread.close();
    }
}
