package io.barnabas.broker.network.loop;

import java.util.concurrent.TimeUnit;

import io.barnabas.broker.job.IoJob;

/** How much time an {@link IoLoop} gives to jobs in one turn. */
final class TurnBudget {
    /** Two thread switches cost a few percent of it. */
    static final long NANOS = TimeUnit.MILLISECONDS.toNanos(1);
    /** A request with keys has a short job for each partition, and each hand-off would wake another thread. */
    private static final long FOR_SHORT_JOBS_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private TurnBudget() {}

    static boolean allows(long jobNanos, long spentNanos) {
        return jobNanos <= (jobNanos <= IoJob.SHORT_NANOS ? FOR_SHORT_JOBS_NANOS : NANOS) - spentNanos;
    }
}
