package io.barnabas.broker.telemetry;

import java.util.List;

import io.barnabas.broker.telemetry.KafkaMetric.Kind;

/**
 * A domain and a type of Kafka's MBeans, which declares their metrics. Kafka has two styles: a gauge, meter, histogram
 * or timer is a bean of its own, with the key {@code name}; an attribute shares its bean with those that have the same
 * tags.
 *
 * @param tags the keys after the type and the name, in Kafka's order, on which the rules of exporters depend
 */
public record BeanType(String domain, String type, List<String> tags) {
    public static final BeanType KAFKA_SERVER = server("KafkaServer");
    public static final BeanType REPLICA_MANAGER = server("ReplicaManager");
    public static final BeanType REPLICA_FETCHERS = server("ReplicaFetcherManager", "clientId");
    public static final BeanType APP_INFO = server("app-info", "id");
    public static final BeanType RAFT = server("raft-metrics");
    public static final BeanType CONTROLLER = of("kafka.controller", "KafkaController");
    /** All threads serve all listeners, so a listener has one bean, as if it had one network thread. */
    public static final BeanType LISTENER = server("socket-server-metrics", "listener", "networkProcessor=0");

    /** Each tag is a key, or {@code key=value} for a constant that only the bean has. */
    public static BeanType of(String domain, String type, String... tags) {
        return new BeanType(domain, type, List.of(tags));
    }

    public static BeanType server(String type, String... tags) {
        return of("kafka.server", type, tags);
    }

    /** The same type with other tags. */
    public BeanType by(String... otherTags) {
        return of(domain, type, otherTags);
    }

    public KafkaMetric intGauge(String name, String help) {
        return gauge(name, Integer.class, help);
    }

    public KafkaMetric longGauge(String name, String help) {
        return gauge(name, Long.class, help);
    }

    /** A gauge with the type of Kafka's value: Byte, Short, Integer, Long, Double or String. */
    public KafkaMetric gauge(String name, Class<?> valueType, String help) {
        return new KafkaMetric(this, name, Kind.GAUGE, valueType, "", help);
    }

    /**
     * Its value is a count that only grows; the bean derives the rates. If the name ends in "Percent", it counts
     * nanoseconds, and its rates are shares of time.
     *
     * @param eventType Kafka's word for what is counted
     */
    public KafkaMetric meter(String name, String eventType, String help) {
        return new KafkaMetric(this, name, Kind.METER, Long.class, eventType, help);
    }

    /** Durations, shown in milliseconds. */
    public KafkaMetric histogram(String name, String help) {
        return ofDoubles(name, Kind.HISTOGRAM, help);
    }

    /** The values of {@link TimeHistogram#recordSize}. */
    public KafkaMetric sizeHistogram(String name, String help) {
        return ofDoubles(name, Kind.SIZE_HISTOGRAM, help);
    }

    /** A histogram of durations that is also a meter. */
    public KafkaMetric timer(String name, String help) {
        return new KafkaMetric(this, name, Kind.TIMER, Double.class, "calls", help);
    }

    public KafkaMetric attribute(String name, String help) {
        return ofDoubles(name, Kind.ATTRIBUTE, help);
    }

    /** An attribute with one of the types of {@link #gauge}. */
    public KafkaMetric attribute(String name, Class<?> valueType, String help) {
        return new KafkaMetric(this, name, Kind.ATTRIBUTE, valueType, "", help);
    }

    /** An attribute whose value only grows. */
    public KafkaMetric total(String name, String help) {
        return ofDoubles(name, Kind.TOTAL, help);
    }

    /** An attribute that is given a growing count, and shows its {@link Rate}. */
    public KafkaMetric rate(String name, String help) {
        return ofDoubles(name, Kind.RATE, help);
    }

    private KafkaMetric ofDoubles(String name, Kind kind, String help) {
        return new KafkaMetric(this, name, kind, Double.class, "", help);
    }
}
