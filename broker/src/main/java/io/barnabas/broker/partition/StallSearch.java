package io.barnabas.broker.partition;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import io.barnabas.storage.compaction.CompactionObstacles;
import io.barnabas.storage.log.Obstacle;
import io.barnabas.storage.log.RetentionObstacles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One look at what holds retention and compaction back in each partition. Any thread; may wait for the disk. */
final class StallSearch {
    private static final Logger LOG = LoggerFactory.getLogger(StallSearch.class);

    private final List<LogStall> found = new ArrayList<>();
    private final long nowMs;

    private interface Check {
        Optional<Obstacle> run() throws IOException;
    }

    private StallSearch(long nowMs) {
        this.nowMs = nowMs;
    }

    /** Most of what it finds is gone a moment later. */
    static List<LogStall> in(Iterable<Partition> partitions, CompactionObstacles compaction, long nowMs) {
        var search = new StallSearch(nowMs);
        for (var partition : partitions) {
            if (!partition.isOffline() && !partition.log().isGone()) {
                search.check(partition, LogStall.Work.RETENTION, () -> search.retention(partition));
                search.check(partition, LogStall.Work.COMPACTION, () -> compaction.find(partition.log(), nowMs));
                search.check(partition, LogStall.Work.TRUNCATION, () -> partition
                        .following()
                        .refusedCut());
            }
        }
        return search.found;
    }

    private void check(Partition partition, LogStall.Work work, Check check) {
        var log = partition.log();
        var view = log.view();
        try {
            check.run().ifPresent(obstacle -> found.add(new LogStall(log.partition(), work, obstacle, nowMs)));
        } catch (IOException | RuntimeException e) {
            LOG.debug("Cannot check the {} of {}", work.id(), partition, e);
            // A log that has changed meanwhile may fail a read, and a failed disk has its own report.
            if (e instanceof RuntimeException && view.sameFiles(partition.log().view())) {
                var error = Obstacle.error(view.segmentEndOffset(0), String.valueOf(e.getMessage()));
                found.add(new LogStall(log.partition(), work, error, nowMs));
            }
        }
    }

    private Optional<Obstacle> retention(Partition partition) throws IOException {
        var log = partition.log();
        // A partition that is being copied follows the retention of its source.
        if (!log.config().delete() || partition.leadership().mode() != WriteMode.WRITABLE) {
            return Optional.empty();
        }
        var tiered = partition.tierWithPointer();
        return tiered == null
                ? RetentionObstacles.find(log, log.config().retentionMs(), nowMs)
                : tieredRetention(tiered);
    }

    private Optional<Obstacle> tieredRetention(TieredReplica replica) throws IOException {
        var view = replica.log().view();
        var config = replica.log().config();
        var pointer = replica.pointer();
        var settings = replica.settings();
        long firstEnd = view.segmentEndOffset(0);
        // The log start of the others moves without the store.
        boolean hasLocalRetention = !config.compact() && !settings.backupOnly() && !settings.copyDisabled();
        if (hasLocalRetention && pointer.endOffset() < firstEnd && replica.localRetentionEnd(nowMs) >= firstEnd) {
            return Optional.of(Obstacle.notUploaded(pointer.endOffset()));
        }
        var local = RetentionObstacles.find(
                replica.log(), hasLocalRetention ? settings.localRetentionMs() : config.retentionMs(), nowMs);
        // Only the store knows how old the upload is. This timestamp at least doubles the retention of all after it.
        boolean holdsUploads = config.expiresByTime()
                && view.logStartOffset() < view.localStartOffset()
                && Obstacle.isInFuture(pointer.maxTimestampMs() - config.retentionMs(), nowMs);
        return local.isEmpty() && holdsUploads
                ? Optional.of(Obstacle.futureTimestamp(pointer.endOffset(), pointer.maxTimestampMs()))
                : local;
    }
}
