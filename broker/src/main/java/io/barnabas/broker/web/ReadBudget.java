package io.barnabas.broker.web;

import java.util.concurrent.TimeUnit;

/** Counts the bytes and the time that one HTTP request uses to read records. */
final class ReadBudget {
    /**
     * The limits of a request.
     *
     * @param bytes how much it may read, counted after decompression
     * @param ms how long it may read
     * @param fetchBytes how much one Fetch response may contain, unless its first batch is larger
     */
    record Limits(long bytes, long ms, int fetchBytes) {
        static final Limits OF_A_PAGE = new Limits(256 << 20, 3_000, 1 << 20);
        static final Limits OF_TRANSACTIONS = new Limits(64 << 20, 1_000, 256 << 10);
    }

    private final Limits limits;
    private final long beganNanos = System.nanoTime();
    private long usedBytes;

    ReadBudget(Limits limits) {
        this.limits = limits;
    }

    int fetchBytes() {
        return limits.fetchBytes();
    }

    void use(long bytes) {
        usedBytes += bytes;
    }

    long usedBytes() {
        return usedBytes;
    }

    boolean isSpent() {
        return reachedLimit() != null;
    }

    /** Returns "bytes" or "time"; null while the request is within both limits. */
    String reachedLimit() {
        if (usedBytes >= limits.bytes()) {
            return "bytes";
        }
        return System.nanoTime() - beganNanos >= TimeUnit.MILLISECONDS.toNanos(limits.ms()) ? "time" : null;
    }
}
