package io.barnabas.broker.telemetry;

import java.util.function.DoubleSupplier;
import java.util.function.Supplier;

/**
 * Takes the series of a {@link MetricSource}. An MBean keeps the supplier and calls it when it is read, on any thread, so
 * a supplier must not block. The values of tags follow the order of the {@link BeanType}; an empty one leaves its tag out.
 */
public interface MetricSink {

    /** Adds a series. For a meter or a rate, the value is the count so far; for a histogram, the number of values, which are all 0 */
    void add(KafkaMetric metric, DoubleSupplier value, String... tagValues);

    /** Adds the attributes STEM-total and STEM-rate of one growing count. */
    default void totalAndRate(BeanType bean, String stem, String help, DoubleSupplier count, String... tagValues) {
        add(bean.total(stem + "-total", help), count, tagValues);
        add(bean.rate(stem + "-rate", help + " per second"), count, tagValues);
    }

    void histogram(KafkaMetric metric, TimeHistogram values, String... tagValues);

    /** Only MBeans have texts. */
    void text(KafkaMetric metric, Supplier<String> value, String... tagValues);

    /** Whether the series go to /metrics, which has sums in some places where JMX has single beans. */
    boolean isPage();
}
