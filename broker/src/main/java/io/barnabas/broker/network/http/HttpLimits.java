package io.barnabas.broker.network.http;

import java.util.concurrent.TimeUnit;

/**
 * The limits of one HTTP server.
 *
 * @param transferBytes the heap for large heads and responses that wait for their client
 * @param requestBytes the heap for requests in progress
 * @param graceNanos how long a request may take before its connection has to make room for a new one
 * @param servesApplications whether clients may outnumber the connections, and would not repeat a request after a
 *     reset. Then every request counts towards its principal's share, and connections end with a response if possible
 */
public record HttpLimits(
        int connections, long transferBytes, long requestBytes, long graceNanos, boolean servesApplications) {
    public static final int ADMIN_CONNECTIONS = 64;
    /** The port, a connection that waits for room, and the two descriptors of the selector. */
    public static final int OTHER_DESCRIPTORS = 4;

    /** Less than this is not counted, because it is bounded by the number of connections. */
    static final int SMALL_BYTES = 32 << 10;

    /** The limits of an admin port, where a health check must get a connection at once. */
    public static HttpLimits ofAdminPort(long heapBytes) {
        return new HttpLimits(
                ADMIN_CONNECTIONS, heapBytes * 3 / 4, heapBytes / 4, TimeUnit.MILLISECONDS.toNanos(250), false);
    }

    /** The limits of a port for applications, many of which may start at the same time. */
    public static HttpLimits ofApplications(long heapBytes, int descriptors) {
        long third = heapBytes / 3;
        long connections = Math.max(ADMIN_CONNECTIONS, Math.min(third / SMALL_BYTES, descriptors));
        return new HttpLimits((int) connections, third, third, TimeUnit.SECONDS.toNanos(5), true);
    }

    /** What a request of this size reserves of {@link #requestBytes}. A few fit at any size. */
    long reservation(long heapBytes) {
        if (!servesApplications && heapBytes <= SMALL_BYTES) {
            return 0;
        }
        // With this minimum, a principal's share of the heap is also its share of the connections.
        return Math.min(requestBytes / 4, Math.max(heapBytes, requestBytes / connections));
    }
}
