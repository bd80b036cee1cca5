package io.barnabas.broker.telemetry;

import java.util.Locale;

/**
 * A metric that Kafka has too, as a {@link BeanType} declares it. Its MBean and its name on /metrics both derive from
 * this.
 *
 * @param name the key {@code name} of the bean, or the name of the attribute
 * @param eventType empty unless it is a meter or a timer
 * @param isOnPage whether /metrics has it
 */
public record KafkaMetric(
        BeanType bean, String name, Kind kind, Class<?> valueType, String eventType, String help, boolean isOnPage) {
    private static final String PER_SECOND = "PerSec";

    /** The methods of {@link BeanType} explain these. */
    public enum Kind {
        GAUGE,
        METER,
        HISTOGRAM,
        SIZE_HISTOGRAM,
        TIMER,
        ATTRIBUTE,
        TOTAL,
        RATE;

        boolean isAttribute() {
            return this == ATTRIBUTE || this == TOTAL || this == RATE;
        }

        /** What the milliseconds of a {@link TimeHistogram} are multiplied by. */
        double scale() {
            return this == SIZE_HISTOGRAM ? 1_000 : 1;
        }
    }

    KafkaMetric(BeanType bean, String name, Kind kind, Class<?> valueType, String eventType, String help) {
        this(bean, name, kind, valueType, eventType, help, valueType != String.class);
    }

    /** For a metric that /metrics has in another form, or that would only make it longer. */
    public KafkaMetric onlyInJmx() {
        return new KafkaMetric(bean, name, kind, valueType, eventType, help, false);
    }

    /** The name that the JMX exporter gives it with its example rules for Kafka. */
    public String prometheusName() {
        var last = name;
        if (kind == Kind.METER) {
            last = name.endsWith(PER_SECOND)
                    ? name.substring(0, name.length() - PER_SECOND.length()) + "_total"
                    : name + "_count";
        }
        return String.join("_", bean.domain(), bean.type(), last)
                .replace('.', '_')
                .replace('-', '_')
                .toLowerCase(Locale.ROOT);
    }
}
