package io.barnabas.broker.admin;

import java.util.function.LongSupplier;

import io.barnabas.broker.telemetry.BeanType;
import io.barnabas.broker.telemetry.MetricSink;
import io.barnabas.broker.telemetry.MetricSource;
import io.barnabas.broker.telemetry.Rate;

/**
 * The share of time in which the threads {@code io-n} use no CPU, over the last 30 seconds. Apache Kafka has one metric
 * for the threads that read requests and one for those that handle them. Here the same threads do both, so both metrics
 * have the same value. A thread that waits for a disk counts as idle.
 */
public final class IdleThreads implements MetricSource {
    private static final double NANOS = 1e9;
    private static final String HELP =
            "Share of time in which the threads for connections and requests use no CPU, from 0 to 1";

    private final LongSupplier cpuNanos;
    private final int threads;
    private final LongSupplier clock;
    private final Rate cpuRate;
    private final long startedNanos;

    /**
     * @param cpuNanos the CPU time that all threads have used
     * @param clock a monotonic clock, in nanoseconds
     */
    public IdleThreads(LongSupplier cpuNanos, int threads, LongSupplier clock) {
        this.cpuNanos = cpuNanos;
        this.threads = threads;
        this.clock = clock;
        startedNanos = clock.getAsLong();
        cpuRate = new Rate(startedNanos);
    }

    @Override
    public void list(MetricSink sink) {
        var network = BeanType.of("kafka.network", "SocketServer");
        var handlers = BeanType.server("KafkaRequestHandlerPool");
        var average = network.gauge("NetworkProcessorAvgIdlePercent", Double.class, HELP);
        if (sink.isPage()) {
            double idle = idleShare();
            sink.add(average, () -> idle);
            // The exporter's example rules set the word "percent" apart.
            sink.add(network.gauge("NetworkProcessorAvgIdle_Percent", Double.class, HELP), () -> idle);
            sink.add(handlers.gauge("RequestHandlerAvgIdle_Percent", Double.class, HELP), () -> idle);
            return;
        }
        var processor = BeanType.of("kafka.network", "Processor", "networkProcessor=0");
        sink.add(average, this::idleShare);
        sink.add(processor.gauge("IdlePercent", Double.class, HELP), this::idleShare);
        sink.add(handlers.meter("RequestHandlerAvgIdlePercent", "percent", HELP), this::idleNanos);
        sink.add(handlers.meter("BrokerRequestHandlerAvgIdlePercent", "percent", HELP), this::idleNanos);
    }

    private synchronized double idleShare() {
        return Math.max(0, 1 - cpuRate.of(cpuNanos.getAsLong(), clock.getAsLong()) / NANOS / threads);
    }

    /** Meters are sampled regularly, so this also keeps the window of {@link #idleShare} short. */
    private synchronized long idleNanos() {
        long usedNanos = cpuNanos.getAsLong();
        long nowNanos = clock.getAsLong();
        cpuRate.of(usedNanos, nowNanos);
        return Math.max(0, nowNanos - startedNanos - usedNanos / threads);
    }
}
