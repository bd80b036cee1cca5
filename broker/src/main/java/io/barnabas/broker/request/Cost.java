package io.barnabas.broker.request;

/** How long a handler occupies its thread. This determines on which thread it runs. */
public enum Cost {
    /**
     * The time depends on the bytes of the request and not on the number of its entries, or other threads do most of
     * the work. Handled on the connection's thread.
     */
    PER_BYTE,
    /**
     * Clients send such requests all the time, mostly with few entries. Handled on the connection's thread; only large
     * requests are handled on a thread {@code request-n}.
     */
    PER_ENTRY,
    /** The request may describe or change much. Handled on a thread {@code request-n}. */
    HIGH
}
