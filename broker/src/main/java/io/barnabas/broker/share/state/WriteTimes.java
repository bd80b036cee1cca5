package io.barnabas.broker.share.state;

import java.util.concurrent.TimeUnit;

/** Counts writes, and knows how long those of the last 30 to 60 seconds took. Any thread. */
final class WriteTimes {
    private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final double NANOS_PER_MS = 1e6;

    private long total;
    private Period current = new Period(Long.MIN_VALUE);
    private Period previous = new Period(Long.MIN_VALUE);

    /** Both are 0 if there was no write. */
    record Recent(double meanMs, double longestMs) {}

    private static final class Period {
        private final long number;
        private long count;
        private long sumNanos;
        private long longestNanos;

        Period(long number) {
            this.number = number;
        }
    }

    synchronized void add(long beganNanos, long endedNanos) {
        advance(endedNanos);
        total++;
        current.count++;
        current.sumNanos += endedNanos - beganNanos;
        current.longestNanos = Math.max(current.longestNanos, endedNanos - beganNanos);
    }

    synchronized long total() {
        return total;
    }

    synchronized Recent recent(long nowNanos) {
        advance(nowNanos);
        return new Recent(
                (current.sumNanos + previous.sumNanos) / NANOS_PER_MS / Math.max(1, current.count + previous.count),
                Math.max(current.longestNanos, previous.longestNanos) / NANOS_PER_MS);
    }

    private void advance(long nowNanos) {
        long number = Math.floorDiv(nowNanos, PERIOD_NANOS);
        if (number > current.number) {
            previous = number == current.number + 1 ? current : new Period(number - 1);
            current = new Period(number);
        }
    }
}
