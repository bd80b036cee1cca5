package io.barnabas.broker.coordinator.share;

/**
 * Neighbouring offsets of a share partition that have the same stored state and delivery count.
 *
 * @param lastOffset inclusive
 * @param state one of the constants. "Acquired" is never stored
 */
public record StateBatch(long firstOffset, long lastOffset, byte state, short deliveryCount) {
    public static final byte AVAILABLE = 0;
    public static final byte ACKNOWLEDGED = 2;
    public static final byte ARCHIVING = 3;
    public static final byte ARCHIVED = 4;
}
