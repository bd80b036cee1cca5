package io.barnabas.storage.runtime;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;

import io.barnabas.protocol.pacing.LogRateLimit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the heap for one kind of state that clients add and that cannot be taken from them. It counts the bytes of each
 * owner, such as a principal. Nobody has a fixed share: the fuller the pool is, the fewer requests it admits.
 *
 * <ul>
 *   <li>Up to 80 %: all.
 *   <li>Up to 90 %: the growth of what exists, such as a group.
 *   <li>Up to 95 %: all but those of the owner that holds most.
 *   <li>The rest: those of owners that hold less than is free, so that several greedy ones leave room for a modest one.
 * </ul>
 *
 * <p>Any thread. Checking and counting are separate steps, so each thread may exceed the limit by one request.
 */
public final class StatePool {
    private static final Logger LOG = LoggerFactory.getLogger(StatePool.class);
    private static final long BETWEEN_LINES_MS = 60_000;
    private static final double FOR_NEW = 0.8;
    private static final double FOR_EXISTING = 0.9;
    private static final double FOR_ALL_BUT_THE_LARGEST = 0.95;

    /** A broker that leads few partitions for the moment must still have room for a large group in them. */
    private static final double SMALLEST_PART = 1.0 / 3;

    private final Kind kind;
    private final LongSupplier sizeBytes;
    private final DoubleSupplier usablePart;
    private final AtomicLong usedBytes = new AtomicLong();
    private final Map<Integer, Long> bytesByOwner = new ConcurrentHashMap<>();
    private final AtomicLong refusals = new AtomicLong();
    private final LogRateLimit warnings;

    /**
     * What a pool holds.
     *
     * @param label names the pool in metrics
     * @param content completes "no memory for further ..."
     * @param advice a sentence that says what to do
     */
    public record Kind(String label, String content, String advice) {}

    /** @param usablePart the part of the size that may be used now. The rest is kept for what a failover brings */
    public StatePool(Kind kind, LongSupplier sizeBytes, DoubleSupplier usablePart, LongSupplier nanoTime) {
        this.kind = kind;
        this.sizeBytes = sizeBytes;
        this.usablePart = usablePart;
        this.warnings = LogRateLimit.every(BETWEEN_LINES_MS, nanoTime);
    }

    /**
     * Whether an owner may add so much. A request gets at most half of what is left for it, so that small ones still fit
     * after a few large ones.
     *
     * @param isNew false if the bytes belong to something that exists
     */
    public boolean admits(int owner, long bytes, boolean isNew) {
        long needed = usedBytes.get() + 2 * bytes;
        if (bytes <= 0 || needed <= sizeBytes.getAsLong() * SMALLEST_PART * FOR_NEW) {
            return true;
        }
        long limit = limitBytes();
        if (needed <= limit * (isNew ? FOR_NEW : FOR_EXISTING)) {
            return true;
        }
        long held = bytesByOwner.getOrDefault(owner, 0L);
        return needed + held <= limit
                || (needed <= limit * FOR_ALL_BUT_THE_LARGEST
                        && bytesByOwner.values().stream().anyMatch(other -> other > held + bytes));
    }

    /**
     * Counts a refusal, and logs one a minute.
     *
     * @param name names the owner
     * @return the message for the client
     */
    public String refuse(int owner, String name) {
        refusals.incrementAndGet();
        if (warnings.tryTake()) {
            LOG.warn(
                    "Refusing further {} of {}, which holds {} bytes. All together hold {} of {} bytes, of which the"
                            + " last fifth is a reserve. {} This is logged once a minute",
                    kind.content(),
                    name,
                    bytesByOwner.getOrDefault(owner, 0L),
                    usedBytes.get(),
                    limitBytes(),
                    kind.advice());
        }
        return "The broker has no memory for further " + kind.content() + " of " + name + ". " + kind.advice();
    }

    /** Counts bytes whether or not they fit, because stored state must load. Negative bytes give back. */
    public void add(int owner, long bytes) {
        if (bytes != 0) {
            usedBytes.addAndGet(bytes);
            bytesByOwner.merge(owner, bytes, (held, more) -> held + more == 0 ? null : held + more);
        }
    }

    public String label() {
        return kind.label();
    }

    public long usedBytes() {
        return usedBytes.get();
    }

    public long limitBytes() {
        return (long) (sizeBytes.getAsLong() * Math.max(SMALLEST_PART, usablePart.getAsDouble()));
    }

    /** How often {@link #refuse} was called. */
    public long refusals() {
        return refusals.get();
    }
}
