package io.barnabas.broker.request;

/**
 * Determines when a request may start, relative to earlier requests of its connection. Responses are always sent in the
 * order of the requests.
 */
public enum Ordering {
    /** The request starts when all earlier requests have been answered, as in Kafka. */
    ONE_AT_A_TIME,
    /**
     * The request may start while earlier requests are in progress, if they are also {@code OVERLAPPING}. This is for
     * appends, because they wait for disks. Such a request is handled even if its client has disconnected.
     */
    OVERLAPPING
}
