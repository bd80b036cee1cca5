package io.barnabas.broker.share.partition;

/**
 * What a member says about neighbouring offsets.
 *
 * @param lastOffset inclusive
 * @param type one of the constants, which are those of the protocol
 */
public record AcknowledgedRange(long firstOffset, long lastOffset, byte type) {
    public static final byte GAP = 0;
    public static final byte ACCEPT = 1;
    public static final byte RELEASE = 2;
    public static final byte REJECT = 3;
    public static final byte RENEW = 4;
}
