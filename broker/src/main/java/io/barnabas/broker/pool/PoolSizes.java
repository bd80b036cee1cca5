package io.barnabas.broker.pool;

import io.barnabas.storage.runtime.HeapShare;

/** Divides the shares of the heap among the pools that end with their clients' connections and sessions. */
public final class PoolSizes {
    private static final int CONNECTION_BYTES = 4 << 10;

    private PoolSizes() {}

    public static long requestBytes() {
        return HeapShare.REQUESTS.bytes();
    }

    public static long fetchSessionBytes() {
        return HeapShare.SESSIONS.bytes() / 2;
    }

    public static long shareSessionBytes() {
        return HeapShare.SESSIONS.bytes() / 2;
    }

    /** How many connections of clients fit into an eighth of the heap. */
    public static int connections() {
        return (int) Math.min(Integer.MAX_VALUE, Runtime.getRuntime().maxMemory() / 8 / CONNECTION_BYTES);
    }

    /** The size of a table that may forget entries without harm. It has fewer than {@code most} below 512 MiB of heap. */
    public static int tableEntries(int most) {
        // The JVM reports a little less than -Xmx.
        long fullHeapBytes = 480L << 20;
        return (int) (most * Math.min(fullHeapBytes, Runtime.getRuntime().maxMemory()) / fullHeapBytes);
    }
}
