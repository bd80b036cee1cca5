package io.barnabas.broker.telemetry;

/** Knows which series of some {@link KafkaMetric}s exist. */
@FunctionalInterface
public interface MetricSource {

    /**
     * Called on any thread: for each scrape of /metrics, and every second while JMX is in use. It must not block. A
     * series that is no longer listed loses its MBean.
     */
    void list(MetricSink sink);

    /** A source with many series returns an equal object as long as they stay the same, which saves JMX the listing. */
    default Object version() {
        return new Object();
    }
}
