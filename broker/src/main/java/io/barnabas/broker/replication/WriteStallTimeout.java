package io.barnabas.broker.replication;

import java.util.concurrent.TimeUnit;

import io.barnabas.storage.runtime.Clock;

/**
 * How long the partitions of a fetcher wait for the writes of others. A disk that has stalled one write usually stalls
 * the next ones, too, and the others must not pay the whole wait for each. Its {@link ReplicaFetcher} guards it.
 */
final class WriteStallTimeout {
    /** A write that takes this long has stalled. An fsync is shorter, even that of a busy hard disk. */
    static final int STALL_MS = 200;

    private static final int AFTER_STALL_MS = 20;
    private static final long MEMORY_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Clock clock;
    private boolean hasSeenStall;
    private long stallNanos;

    WriteStallTimeout(Clock clock) {
        this.clock = clock;
    }

    /** The wait for the writes of a response that arrives now. */
    int waitMs() {
        hasSeenStall = hasSeenStall && clock.nanoTime() - stallNanos < MEMORY_NANOS;
        return hasSeenStall ? AFTER_STALL_MS : STALL_MS;
    }

    /** Notes that a response is still not written after this time. */
    void unwrittenAfter(long ms) {
        if (ms >= STALL_MS) {
            hasSeenStall = true;
            stallNanos = clock.nanoTime();
        }
    }
}
