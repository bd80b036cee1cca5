package io.barnabas.storage.store;

import io.barnabas.protocol.pacing.LogRateLimit;
import io.barnabas.storage.dir.LogDirectory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs how many logs of a directory are closed, at most once a second, so that an operator can tell a long stop from
 * one that hangs. Thread-safe.
 */
final class ClosingProgress {
    private static final Logger LOG = LoggerFactory.getLogger(ClosingProgress.class);
    private static final long PERIOD_MS = 1_000;

    private final LogDirectory directory;
    private final int partitions;
    private final LogRateLimit lines;
    private int closed;

    ClosingProgress(LogDirectory directory, int partitions) {
        this.directory = directory;
        this.partitions = partitions;
        lines = LogRateLimit.every(PERIOD_MS, directory.clock()::nanoTime);
        // A stop that takes less than the period needs no line.
        lines.tryTake();
    }

    synchronized void smallFilesWritten(int percent) {
        if (lines.tryTake()) {
            LOG.info("Closing {}: {} % of the indexes, epochs and snapshots are written", directory, percent);
        }
    }

    synchronized void partitionDone() {
        closed++;
        if (lines.tryTake()) {
            LOG.info("Closing {}: {} of {} partitions are on the disk", directory, closed, partitions);
        }
    }
}
