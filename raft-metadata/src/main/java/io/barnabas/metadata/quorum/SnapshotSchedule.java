package io.barnabas.metadata.quorum;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/**
 * Decides when to take a snapshot: after a number of bytes, or with the first batch after a time. There is no timer,
 * because a log without new batches does not grow. Only the apply thread uses this class, except for
 * {@link #replaceAllFiles}.
 */
final class SnapshotSchedule {
    /** The log keeps the entries since the last snapshot but one, and a segment ends only after a truncation. */
    private static final int SNAPSHOTS_TO_REPLACE_ALL = 3;

    private final AtomicInteger demanded = new AtomicInteger();
    private final long afterBytes;
    private final long intervalMs;
    private final BooleanSupplier askForSnapshot;
    private long bytes;
    private long startedNanos = System.nanoTime();

    /** @param askForSnapshot must not block; returns false if the disk has no space for a snapshot */
    SnapshotSchedule(long afterBytes, long intervalMs, BooleanSupplier askForSnapshot) {
        this.afterBytes = afterBytes;
        this.intervalMs = intervalMs;
        this.askForSnapshot = askForSnapshot;
    }

    /**
     * A snapshot stays due until it begins. JRaft begins none while it writes or fetches another, or if these are the
     * first batches after the last one. The next batches then ask again.
     */
    void applied(long batchBytes) {
        bytes += batchBytes;
        boolean isDue = demanded.get() > 0 || bytes >= afterBytes || intervalMs > 0 && elapsedMs() >= intervalMs;
        if (isDue && !askForSnapshot.getAsBoolean()) {
            restart();
        }
    }

    /** Asks for a snapshot now and with the next batches, until no file is left that exists now. */
    void replaceAllFiles() {
        demanded.set(SNAPSHOTS_TO_REPLACE_ALL + 1);
        askForSnapshot.getAsBoolean();
    }

    /** Starts to count again, when a snapshot begins or has been loaded. */
    void restart() {
        demanded.updateAndGet(left -> Math.max(0, left - 1));
        bytes = 0;
        startedNanos = System.nanoTime();
    }

    private long elapsedMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startedNanos);
    }
}
