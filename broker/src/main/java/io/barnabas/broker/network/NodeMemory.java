package io.barnabas.broker.network;

import java.util.function.LongSupplier;

/**
 * Divides the direct memory among the kinds of connections, so that none waits for another. Producers with acks=all
 * wait for replication, so replication must not wait for their memory; and heartbeats and votes wait for neither.
 *
 * <p>There are two large pools, one for clients and one for other nodes, because a broker may receive the largest
 * record from both at once. Each kind has its own part of the rest. A fifth of the rest is left to the buffers for
 * single reads and to the allocator.
 */
record NodeMemory(ConnectionMemory clients, ConnectionMemory brokers, ConnectionMemory controller) {
    /** What a Fetch response needs besides the records of the largest request. */
    private static final int FETCH_OVERHEAD_BYTES = 1 << 20;
    /** With this much, a heap of 256 MiB takes the largest request that Kafka's defaults allow. */
    private static final int MAX_PERCENT_OF_LARGE_POOL = 41;

    /** @param requestMaxBytes {@code socket.request.max.bytes} */
    static NodeMemory divide(long directBytes, int requestMaxBytes, ClosingLog closings, LongSupplier nanoTime) {
        long largeBytes = Math.min(
                directBytes / 100 * MAX_PERCENT_OF_LARGE_POOL,
                Math.max(directBytes / 4, (long) requestMaxBytes + FETCH_OVERHEAD_BYTES));
        long percent = (directBytes - 2 * largeBytes) / 100;
        var ofClients = new MemoryPool(largeBytes);
        var ofNodes = new MemoryPool(largeBytes);
        var clients = new ConnectionMemory(
                new RequestMemory(new MemoryPool(15 * percent), ofClients),
                new MessageMemory(4 * RequestDecoder.MAX_HEAP_BYTES),
                unsent(25 * percent, ofClients, closings, nanoTime));
        return new NodeMemory(
                clients,
                ofNodes(10 * percent, ofNodes, closings, nanoTime),
                ofNodes(10 * percent, ofNodes, closings, nanoTime));
    }

    private static ConnectionMemory ofNodes(long bytes, MemoryPool large, ClosingLog closings, LongSupplier nanoTime) {
        return new ConnectionMemory(
                new RequestMemory(new MemoryPool(bytes), large),
                new MessageMemory(2 * RequestDecoder.MAX_HEAP_BYTES),
                unsent(bytes, large, closings, nanoTime));
    }

    /** Responses may also use half of what is free in a large pool, which is nearly always most of it. */
    private static UnsentResponses unsent(long ownBytes, MemoryPool large, ClosingLog closings, LongSupplier nanoTime) {
        var unsent = new UnsentResponses(() -> ownBytes + large.freeBytes() / 2, closings, nanoTime);
        large.lendFreeBytes(unsent::enforce);
        return unsent;
    }
}
