package io.barnabas.broker.job;

/** Work that is cheapest on the I/O thread that caused it, but that may take long or wait for a disk. */
public interface IoJob extends Runnable {
    /** Up to this length, a hand-off to another thread would cost a large share of the job itself. */
    long SHORT_NANOS = 100_000;

    /** How long {@link #run} will probably take. */
    long expectedNanos();

    /** Does the work on a thread that may wait, in place of {@link #run}. Does not block. */
    void runElsewhere();

    /** Tells that {@link #run} takes far too long. Returns what to run when it has ended. Any thread; must not block. */
    Runnable stalls();
}
