package io.barnabas.broker.share.letters;

import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.barnabas.broker.coordinator.share.ShareKey;

/** The dead-letter topics of share groups. Any thread; never blocks. */
public interface DeadLetters {
    /** Whether the cluster serves dead letters and the group names a topic for them. Cheap to call. */
    boolean enabledFor(String groupId);

    /**
     * Writes one letter for each offset of the ranges, which belong to a partition that this broker leads.
     *
     * @param ranges ascending; the caller must not change the list afterwards
     * @return completes on any thread, perhaps before this method returns, and never exceptionally: with true once all
     *     letters are committed, with false if some were given up, which is logged. Either way the records are to be
     *     archived. It stays open for as long as the topic is unavailable; cancelling it ends the attempts
     */
    CompletableFuture<Boolean> write(ShareKey source, List<Range> ranges);

    /**
     * Neighbouring offsets that were given up for the same reason.
     *
     * @param lastOffset inclusive
     */
    record Range(long firstOffset, long lastOffset, int deliveryCount, Cause cause) {}

    /** Why a record is not delivered again. */
    enum Cause {
        REJECTED,
        DELIVERY_LIMIT
    }
}
