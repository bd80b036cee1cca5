package io.barnabas.storage.dir;

import java.util.function.LongConsumer;

import io.barnabas.storage.runtime.Clock;

/** Measures the flushes in a log directory. Thread-safe. */
public final class FlushTimes {
    private final Clock clock;
    private volatile LongConsumer listener = nanos -> {};

    FlushTimes(Clock clock) {
        this.clock = clock;
    }

    /** @param startedNanos {@link Clock#nanoTime} before the flush */
    public void done(long startedNanos) {
        listener.accept(clock.nanoTime() - startedNanos);
    }

    /** @param listener gets the nanoseconds of each flush from now on */
    public void reportTo(LongConsumer listener) {
        this.listener = listener;
    }
}
