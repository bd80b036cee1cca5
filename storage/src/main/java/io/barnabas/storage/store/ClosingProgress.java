package io.barnabas.storage.store;

import java.util.concurrent.TimeUnit;

import io.barnabas.storage.dir.LogDirectory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs how many logs of a directory are closed, at most once a second, so that an operator can tell a long stop from
 * one that hangs. Thread-safe.
 */
final class ClosingProgress {
    private static final Logger LOG = LoggerFactory.getLogger(ClosingProgress.class);
    private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final LogDirectory directory;
    private final int partitions;
    private int closed;
    private long toldNanos;

    ClosingProgress(LogDirectory directory, int partitions) {
        this.directory = directory;
        this.partitions = partitions;
        this.toldNanos = directory.clock().nanoTime();
    }

    synchronized void partitionDone() {
        closed++;
        long nowNanos = directory.clock().nanoTime();
        if (nowNanos - toldNanos >= PERIOD_NANOS) {
            toldNanos = nowNanos;
            LOG.info("Closing {}: {} of {} partitions are on the disk", directory, closed, partitions);
        }
    }
}
