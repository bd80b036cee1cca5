package io.barnabas.broker.partition;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.barnabas.storage.log.LogView;

/**
 * Guesses which records of a partition the page cache has: those that were written a moment ago, and those that were
 * found there a moment ago. Only readers tell it anything, so writes cost nothing. Any thread; an update may get lost,
 * which does not matter for a guess.
 */
public final class PageCacheGuess {
    /** Records that are further from the end may have been evicted by the writes after them. */
    private static final int FRESH_BYTES = 16 << 20;
    /** Linux keeps written pages dirty for about this time. */
    private static final long FRESH_NS = TimeUnit.SECONDS.toNanos(30);

    private static final long FOUND_NS = TimeUnit.SECONDS.toNanos(10);
    /** For as many consumers at different places. */
    private static final int MAX_FOUND = 8;

    /** The high watermark at two times. The records from there on were committed later. */
    private record Marks(long olderOffset, long olderNs, long newerOffset, long newerNs) {}

    private record Found(long fromOffset, long toOffset, long atNs) {}

    private volatile Marks marks;
    private volatile List<Found> found = List.of();

    /** Whether a read at this offset is unlikely to wait for the disk. Call this for each read, also for empty ones. */
    public boolean expectsHit(LogView view, long offset, long nowNs) {
        if (offset >= freshFrom(view.highWatermark(), nowNs)
                && (offset >= view.logEndOffset() || view.isNearEnd(offset, FRESH_BYTES))) {
            return true;
        }
        var known = found;
        for (int i = 0; i < known.size(); i++) {
            var one = known.get(i);
            if (offset >= one.fromOffset && offset < one.toOffset && nowNs - one.atNs < FOUND_NS) {
                return true;
            }
        }
        return false;
    }

    private long freshFrom(long highWatermark, long nowNs) {
        var now = marks;
        if (now == null || nowNs - now.newerNs >= FRESH_NS) {
            marks = now = new Marks(highWatermark, nowNs, highWatermark, nowNs);
        } else if (nowNs - now.newerNs >= FRESH_NS / 2 || nowNs - now.olderNs >= FRESH_NS) {
            marks = now = new Marks(now.newerOffset, now.newerNs, highWatermark, nowNs);
        }
        return Math.min(now.olderOffset, highWatermark);
    }

    /** The page cache has the records from one offset up to another. */
    public void found(long fromOffset, long toOffset, long nowNs) {
        var next = new ArrayList<Found>();
        next.add(new Found(fromOffset, toOffset, nowNs));
        for (var one : found) {
            if (next.size() < MAX_FOUND && nowNs - one.atNs < FOUND_NS) {
                next.add(one);
            }
        }
        found = next;
    }
}
