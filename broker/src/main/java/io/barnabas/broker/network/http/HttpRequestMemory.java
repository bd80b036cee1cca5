package io.barnabas.broker.network.http;

import java.util.concurrent.CompletableFuture;

import io.barnabas.broker.http.HttpCall;
import io.barnabas.broker.request.PrincipalSemaphore;

/** Shares the heap for a service's requests in progress among their senders. Any thread. */
public final class HttpRequestMemory {
    /** A request is kept as bytes, as text and as parts. */
    static final int HEAP_PER_BYTE = 3;

    private final HttpLimits limits;
    private final PrincipalSemaphore shares;

    /**
     * The memory of one request.
     *
     * @param granted may be failed to stop waiting
     * @param release must run once, whether or not the memory was granted
     */
    public record MemoryReservation(CompletableFuture<Void> granted, Runnable release) {}

    HttpRequestMemory(HttpLimits limits) {
        this.limits = limits;
        shares = new PrincipalSemaphore(limits::requestBytes);
    }

    public MemoryReservation reserve(String holder, HttpCall call, long requestBytes) {
        long bytes = limits.reservation(HEAP_PER_BYTE * requestBytes);
        if (bytes == 0) {
            return new MemoryReservation(CompletableFuture.completedFuture(null), () -> {});
        }
        // Reads have a share of their own, so that they never wait behind the same principal's slow writes.
        var owner = (call.isRead() ? "reads of " : "writes of ") + holder;
        var granted = shares.acquire(owner, bytes);
        return new MemoryReservation(granted, () -> {
            granted.cancel(false);
            if (!granted.isCompletedExceptionally()) {
                shares.release(owner, bytes);
            }
        });
    }
}
