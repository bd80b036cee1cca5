package io.barnabas.broker.client.connection;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;

/** The time of this machine. */
public final class SystemClientClock implements ClientClock {
    private static final long LOOK_MS = 50;

    private final long beganMs = System.currentTimeMillis();
    private final long beganNanos = System.nanoTime();
    private final BooleanSupplier interrupted;
    private final IntConsumer idle;

    public SystemClientClock(BooleanSupplier interrupted) {
        this(interrupted, ms -> LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(ms)));
    }

    /** @param idle spends up to so many milliseconds */
    public SystemClientClock(BooleanSupplier interrupted, IntConsumer idle) {
        this.interrupted = interrupted;
        this.idle = idle;
    }

    @Override
    public long nowMs() {
        // A clock that is set forward must not shorten the time for which a source has to be quiet.
        return beganMs + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beganNanos);
    }

    @Override
    public long wallClockMs() {
        return System.currentTimeMillis();
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public void pause(long ms) {
        long end = nowMs() + ms;
        for (long left = ms; left > 0 && !isInterrupted(); left = end - nowMs()) {
            idle.accept((int) Math.min(left, LOOK_MS));
        }
    }

    @Override
    public boolean isInterrupted() {
        return interrupted.getAsBoolean() || Thread.currentThread().isInterrupted();
    }
}
