package io.barnabas.storage.store;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;

import io.barnabas.protocol.TopicPartition;
import io.barnabas.storage.dir.LogDirectory;
import io.barnabas.storage.dir.PartitionDirectory;
import io.barnabas.storage.runtime.Threads;
import io.barnabas.storage.segment.SegmentNames;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs the progress of the recovery of one log directory: one line per second, if the recovery takes longer than that.
 * The threads that recover count; the thread {@code recovery-progress-<directory>} writes the lines and ends with the
 * recovery.
 */
final class RecoveryProgress {
    private static final Logger LOG = LoggerFactory.getLogger(RecoveryProgress.class);
    private static final long PERIOD_MS = 1_000;
    /** The remaining time is estimated only after this many bytes, or after 1% of all bytes. */
    private static final long ENOUGH_BYTES = 64 << 20;

    private final LogDirectory directory;
    private final List<TopicPartition> partitions;
    private final Map<TopicPartition, Long> recoveryPoints;
    private final AtomicInteger donePartitions = new AtomicInteger();
    private final LongAdder doneBytes = new LongAdder();

    RecoveryProgress(
            LogDirectory directory, List<TopicPartition> partitions, Map<TopicPartition, Long> recoveryPoints) {
        this.directory = directory;
        this.partitions = partitions;
        this.recoveryPoints = recoveryPoints;
    }

    void partitionDone() {
        donePartitions.incrementAndGet();
    }

    void scanned(long bytes) {
        doneBytes.add(bytes);
    }

    /** Stops the progress lines when it is closed. */
    interface Lines extends AutoCloseable {
        @Override
        void close();
    }

    Lines start(Threads threads) {
        var done = new CountDownLatch(1);
        var thread = threads.pool("recovery-progress-" + directory, 1);
        thread.execute(() -> logUntil(done));
        thread.shutdown();
        return done::countDown;
    }

    private void logUntil(CountDownLatch done) {
        long startedNanos = directory.clock().nanoTime();
        long totalBytes = -1;
        try {
            while (!done.await(PERIOD_MS, TimeUnit.MILLISECONDS)) {
                if (totalBytes < 0) {
                    totalBytes = totalBytes();
                }
                LOG.info(line(
                        totalBytes,
                        TimeUnit.NANOSECONDS.toMillis(directory.clock().nanoTime() - startedNanos)));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** @param elapsedMs since the recovery began */
    String line(long totalBytes, long elapsedMs) {
        long scanned = Math.min(doneBytes.sum(), totalBytes);
        int done = donePartitions.get();
        return "Recovering " + directory + ": " + done + " of " + partitions.size() + " partitions, " + scanned + " of "
                + totalBytes + " bytes; estimated time left " + timeLeft(done, scanned, totalBytes, elapsedMs);
    }

    /** A partition takes time even if it has nothing to read, so the estimate follows whichever count lags behind. */
    private String timeLeft(int done, long scanned, long totalBytes, long elapsedMs) {
        boolean countsPartitions = done > 0 && done >= partitions.size() / 100;
        if (scanned < totalBytes ? !isEnough(scanned, totalBytes) : !countsPartitions) {
            return "unknown";
        }
        double byBytes = scanned == 0 ? 0 : (double) (totalBytes - scanned) / scanned;
        double byPartitions = countsPartitions ? (double) (partitions.size() - done) / done : 0;
        return (long) Math.ceil(Math.max(byBytes, byPartitions) * elapsedMs / 1_000) + " s";
    }

    private static boolean isEnough(long scanned, long totalBytes) {
        return scanned > 0 && (scanned >= ENOUGH_BYTES || scanned >= totalBytes / 100);
    }

    /**
     * Number of bytes that the recovery has to read, according to the file sizes. Partitions that are already recovered
     * may have become smaller.
     */
    long totalBytes() {
        long total = 0;
        for (var partition : partitions) {
            try {
                total += unflushedBytes(partition);
            } catch (IOException e) {
                LOG.debug("Cannot read how much of {} has to be recovered", partition, e);
            }
        }
        return total;
    }

    private long unflushedBytes(TopicPartition partition) throws IOException {
        var path = directory.path().resolve(PartitionDirectory.name(partition));
        var bases = new ArrayList<Long>();
        for (var name : directory.disk().list(path)) {
            SegmentNames.baseOffset(name, SegmentNames.LOG).ifPresent(bases::add);
        }
        long recoveryPoint = recoveryPoints.getOrDefault(partition, 0L);
        long total = 0;
        for (int i = 0; i < bases.size(); i++) {
            if (i + 1 == bases.size() || bases.get(i + 1) > recoveryPoint) {
                total += directory.disk().sizeBytes(path.resolve(SegmentNames.name(bases.get(i), SegmentNames.LOG)));
            }
        }
        return total;
    }
}
