package io.barnabas.broker.registry.rest;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

import io.barnabas.broker.registry.state.RegistryRecord;
import io.barnabas.broker.request.PrincipalSemaphore;

/**
 * The part that one write has of the store's queue. The size of its request is no measure, because a deletion of a few
 * bytes can store a whole schema again. One thread at a time.
 */
final class WriteReservation {
    /** The queue is a few rounds long, so that no user's write times out behind those of another. */
    private static final long QUEUE_CHARS = 1 << 20;

    private static final long MIN_CHARS = QUEUE_CHARS / 64;
    private static final long MAX_CHARS = QUEUE_CHARS / 4;

    private final PrincipalSemaphore queue;
    private final String principal;
    private long reservedChars;

    WriteReservation(PrincipalSemaphore queue, String principal) {
        this.queue = queue;
        this.principal = principal;
    }

    static PrincipalSemaphore newQueue() {
        return new PrincipalSemaphore(() -> QUEUE_CHARS);
    }

    /** Completes when the records have room. Until then, no other method may be called. */
    CompletableFuture<Void> cover(List<RegistryRecord> records) {
        long chars = records.stream()
                .mapToLong(record -> record.key().length()
                        + Objects.toString(record.value(), "").length())
                .sum();
        // Rounding up lets the next decision fit, although its id may have another digit.
        long needed = Math.min(MAX_CHARS, (chars / MIN_CHARS + 1) * MIN_CHARS);
        if (needed <= reservedChars) {
            return CompletableFuture.completedFuture(null);
        }
        release();
        reservedChars = needed;
        return queue.acquire(principal, needed);
    }

    void release() {
        if (reservedChars > 0) {
            queue.release(principal, reservedChars);
            reservedChars = 0;
        }
    }
}
