package io.barnabas.broker.telemetry;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

import io.barnabas.protocol.message.NodeReportResponse.TrafficSample;

/** The totals of a broker in the last quarter of an hour, so that charts do not begin empty. Thread-safe. */
public final class TrafficHistory {
    public static final int INTERVAL_S = 15;
    private static final int KEPT = 15 * 60 / INTERVAL_S;
    public static final long UNKNOWN = -1;

    private final Telemetry telemetry;
    /** The newest first. */
    private final Deque<Totals> totals = new ArrayDeque<>(0);

    private volatile LongSupplier lag = () -> UNKNOWN;

    private record Totals(long atNanos, long bytesIn, long bytesOut, List<Long> produceTimes, long lag) {}

    TrafficHistory(Telemetry telemetry) {
        this.telemetry = telemetry;
    }

    /** It may block, and is not called during a scrape. */
    public void lagFrom(LongSupplier source) {
        lag = source;
    }

    /** Call this once in each interval. */
    public void sample(long nowNanos) {
        var next = new Totals(
                nowNanos,
                telemetry.totalOfTopics(TopicTelemetry.Count.BYTES_IN),
                telemetry.totalOfTopics(TopicTelemetry.Count.BYTES_OUT),
                telemetry.produceTimes(),
                measureLag());
        synchronized (this) {
            totals.addFirst(next);
            if (totals.size() > KEPT + 1) {
                totals.removeLast();
            }
        }
    }

    private long measureLag() {
        if (!telemetry.beginCollecting()) {
            return UNKNOWN;
        }
        try {
            return lag.getAsLong();
        } finally {
            telemetry.endCollecting();
        }
    }

    /** The newest first. */
    public synchronized List<TrafficSample> report(long nowNanos) {
        var all = List.copyOf(totals);
        return IntStream.range(1, all.size())
                .mapToObj(i -> between(all.get(i), all.get(i - 1), nowNanos))
                .toList();
    }

    private static TrafficSample between(Totals earlier, Totals later, long nowNanos) {
        double seconds = Math.max(1, later.atNanos - earlier.atNanos) / 1e9;
        return new TrafficSample()
                .endMs((nowNanos - later.atNanos) / 1_000_000)
                .bytesInPerSecond((later.bytesIn - earlier.bytesIn) / seconds)
                .bytesOutPerSecond((later.bytesOut - earlier.bytesOut) / seconds)
                .requestTimes(IntStream.range(0, later.produceTimes.size())
                        .mapToObj(i -> later.produceTimes.get(i) - earlier.produceTimes.get(i))
                        .toList())
                .lag(later.lag);
    }
}
