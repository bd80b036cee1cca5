package io.barnabas.broker.telemetry;

import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

import io.barnabas.broker.telemetry.KafkaMetric.Kind;

/** Reads the attributes that one series has in its MBean. Any thread. */
final class SeriesReader {
    private static final TimeHistogram EMPTY = new TimeHistogram();

    /** What a source gave to {@link MetricSink}. The kind of the metric says which parts are read. */
    record Input(DoubleSupplier number, TimeHistogram histogram, Supplier<String> text) {
        static Input ofNumber(DoubleSupplier number) {
            return new Input(number, EMPTY, null);
        }

        static Input ofHistogram(TimeHistogram histogram) {
            return new Input(histogram::count, histogram, null);
        }

        static Input ofText(Supplier<String> text) {
            return new Input(null, EMPTY, text);
        }
    }

    private final KafkaMetric metric;
    private final LongSupplier clock;
    private volatile Input input;
    // Each is null unless the kind needs it.
    private MeterRates meter;
    private RecentTimes recent;
    private Rate rate;

    /** @param sinceNanos a time at which the series had counted nothing */
    SeriesReader(KafkaMetric metric, Input input, long sinceNanos, LongSupplier clock) {
        this.metric = metric;
        this.input = input;
        this.clock = clock;
        var kind = metric.kind();
        if (kind == Kind.METER || kind == Kind.TIMER) {
            // A share of time would be too low if it included the time before its threads started.
            meter = isShareOfTime() ? new MeterRates(count(), clock.getAsLong()) : new MeterRates(0, sinceNanos);
        }
        if (kind == Kind.HISTOGRAM || kind == Kind.SIZE_HISTOGRAM || kind == Kind.TIMER) {
            recent = new RecentTimes();
            recent.update(EMPTY, sinceNanos);
        }
        if (kind == Kind.RATE) {
            rate = new Rate(sinceNanos);
        }
    }

    KafkaMetric metric() {
        return metric;
    }

    /** A partition that was deleted and created again has the same series, but another log. */
    void rebind(Input newInput) {
        input = newInput;
    }

    boolean needsSamples() {
        return meter != null || recent != null || rate != null;
    }

    /** Keeps rates and percentiles recent, however seldom they are read. */
    synchronized void sample() {
        long nowNanos = clock.getAsLong();
        if (meter != null) {
            meter.update(count(), nowNanos);
        }
        if (recent != null) {
            recent.update(input.histogram(), nowNanos);
        }
        if (rate != null) {
            rate.of(count(), nowNanos);
        }
    }

    synchronized void readInto(Map<String, Object> values) {
        if (meter == null && recent == null) {
            values.put(metric.kind().isAttribute() ? metric.name() : "Value", value());
            return;
        }
        sample();
        values.put("Count", count());
        if (meter != null) {
            readRates(values);
        }
        if (recent != null) {
            readDistribution(values);
        }
        if (metric.kind() == Kind.TIMER) {
            values.put("LatencyUnit", TimeUnit.MILLISECONDS);
        }
    }

    private Object value() {
        var type = metric.valueType();
        if (type == String.class) {
            return input.text().get();
        }
        double number = rate == null ? input.number().getAsDouble() : rate.of(count(), clock.getAsLong());
        if (type == Integer.class) {
            return (int) number;
        } else if (type == Long.class) {
            return (long) number;
        } else if (type == Short.class) {
            return (short) number;
        } else if (type == Byte.class) {
            return (byte) number;
        }
        return number;
    }

    private void readRates(Map<String, Object> values) {
        var unit = isShareOfTime() ? TimeUnit.NANOSECONDS : TimeUnit.SECONDS;
        long nanos = unit.toNanos(1);
        values.put("MeanRate", meter.mean() * nanos);
        values.put("OneMinuteRate", meter.oneMinute() * nanos);
        values.put("FiveMinuteRate", meter.fiveMinutes() * nanos);
        values.put("FifteenMinuteRate", meter.fifteenMinutes() * nanos);
        values.put("EventType", metric.eventType());
        values.put("RateUnit", unit);
    }

    /** As in Kafka, only the percentiles are recent. */
    private void readDistribution(Map<String, Object> values) {
        var histogram = input.histogram();
        double scale = metric.kind().scale();
        values.put("Min", histogram.minMs() * scale);
        values.put("Max", histogram.maxMs() * scale);
        values.put("Mean", histogram.meanMs() * scale);
        values.put("StdDev", histogram.standardDeviationMs() * scale);
        values.put("50thPercentile", percentile(0.5));
        values.put("75thPercentile", percentile(0.75));
        values.put("95thPercentile", percentile(0.95));
        values.put("98thPercentile", percentile(0.98));
        values.put("99thPercentile", percentile(0.99));
        values.put("999thPercentile", percentile(0.999));
    }

    /** Kafka's are never NaN, which would spoil a sum over nodes. */
    private double percentile(double share) {
        double ms = recent.quantileMs(share);
        return Double.isNaN(ms)
                ? 0
                : input.histogram().clamp(ms) * metric.kind().scale();
    }

    private boolean isShareOfTime() {
        return metric.name().endsWith("Percent");
    }

    private long count() {
        return (long) input.number().getAsDouble();
    }
}
