package io.barnabas.broker.mirror;

import java.util.ArrayDeque;

/** Measures how fast this broker copies, and when it will have caught up. One thread samples; any thread reads. */
final class CatchUpEstimate {
    static final long UNKNOWN = -1;

    private static final int SAMPLES = 10;

    private final ArrayDeque<Sample> samples = new ArrayDeque<>();
    private volatile long bytesPerSecond;
    private volatile long secondsLeft = UNKNOWN;

    private record Sample(long atMs, long copiedBytes, long lag) {}

    /** @param lag how many offsets are still to be copied, or {@link #UNKNOWN} */
    void sample(long nowMs, long copiedBytes, long lag) {
        samples.add(new Sample(nowMs, copiedBytes, lag));
        if (samples.size() > SAMPLES) {
            samples.remove();
        }
        var oldest = samples.element();
        bytesPerSecond = (copiedBytes - oldest.copiedBytes) * 1000 / Math.max(1, nowMs - oldest.atMs);
        secondsLeft = lag <= 0 ? lag : estimate(nowMs, lag);
    }

    /** Measures from the highest lag, because new partitions make it jump. */
    private long estimate(long nowMs, long lag) {
        var highest = samples.element();
        for (var sample : samples) {
            highest = sample.lag > highest.lag ? sample : highest;
        }
        return highest.lag <= lag
                ? UNKNOWN
                : (long) Math.ceil((double) lag / (highest.lag - lag) * (nowMs - highest.atMs) / 1000);
    }

    long bytesPerSecond() {
        return bytesPerSecond;
    }

    long secondsLeft() {
        return secondsLeft;
    }
}
