package io.barnabas.broker.share.partition;

/**
 * Neighbouring offsets that a member has locked.
 *
 * @param lastOffset inclusive
 */
public record AcquiredRange(long firstOffset, long lastOffset, short deliveryCount) {
    public long size() {
        return lastOffset - firstOffset + 1;
    }
}
