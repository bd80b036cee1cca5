package io.barnabas.storage.log;

import java.time.Instant;
import java.util.concurrent.TimeUnit;

import io.barnabas.protocol.stall.StallCause;

/**
 * What keeps retention or compaction from work that is due in a log.
 *
 * @param offset where the work has to stop. While this moves, the work is slow but not stuck
 * @param sentence the cause, for an operator
 */
public record Obstacle(StallCause cause, long offset, String sentence) {
    /** The default of {@code message.timestamp.after.max.ms}. Less than this is an ordinary difference of clocks. */
    private static final long CLOCK_DIFFERENCE_MS = TimeUnit.HOURS.toMillis(1);

    public static boolean isInFuture(long timestampMs, long nowMs) {
        return timestampMs > nowMs + CLOCK_DIFFERENCE_MS;
    }

    /** For a record in the segment or upload that ends at an offset. */
    public static Obstacle futureTimestamp(long endOffset, long timestampMs) {
        return new Obstacle(
                StallCause.FUTURE_TIMESTAMP,
                endOffset,
                "A record before offset " + endOffset + " has the timestamp " + Instant.ofEpochMilli(timestampMs)
                        + ", which lies in the future.");
    }

    public static Obstacle uncommitted(long highWatermark) {
        return new Obstacle(
                StallCause.UNCOMMITTED,
                highWatermark,
                "The records from offset " + highWatermark + " on are not known to be committed.");
    }

    public static Obstacle notUploaded(long offset) {
        return new Obstacle(
                StallCause.NOT_UPLOADED,
                offset,
                "The records from offset " + offset + " on wait for their upload to the object store.");
    }

    public static Obstacle error(long offset, String message) {
        return new Obstacle(StallCause.ERROR, offset, "It has failed: " + message + ".");
    }
}
