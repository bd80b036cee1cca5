package io.barnabas.broker.request;

import java.util.concurrent.CompletableFuture;

/**
 * The response of a handler whose own work goes on in other threads. The metrics count that as local time, and only what
 * follows {@link #awaitsReplicasFrom} as remote time. Dependent stages report the same. Any thread.
 */
public final class LocalWorkFuture<T> extends CompletableFuture<T> {
    private static final long NEVER = Long.MIN_VALUE;

    private final LocalWorkFuture<?> origin;
    private volatile long awaitsFromNs = NEVER;

    public LocalWorkFuture() {
        origin = this;
    }

    private LocalWorkFuture(LocalWorkFuture<?> origin) {
        this.origin = origin;
    }

    /** The last call counts. */
    public void awaitsReplicasFrom(long nowNs) {
        awaitsFromNs = nowNs;
    }

    /** When the local work ended, for a response that was complete at the given time. */
    public long workEndedNs(long completedNs) {
        long fromNs = origin.awaitsFromNs;
        return fromNs == NEVER ? completedNs : fromNs;
    }

    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
        return new LocalWorkFuture<>(origin);
    }
}
