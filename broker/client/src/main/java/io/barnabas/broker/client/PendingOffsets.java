package io.barnabas.broker.client;

/** What to do about a committed offset that an open transaction is about to change. */
public enum PendingOffsets {
    WAIT,
    LEAVE_OUT,
    TAKE_OLD
}
