package io.barnabas.broker.telemetry;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import javax.management.MBeanAttributeInfo;

/** The attributes that Kafka declares for each kind of metric. Agents choose what they read by these types. */
final class BeanAttributes {
    private static final List<MBeanAttributeInfo> GAUGE = typed(Object.class, "Value");
    private static final List<MBeanAttributeInfo> COUNT = typed(long.class, "Count");
    private static final List<MBeanAttributeInfo> METER = joined(List.of(
            COUNT,
            typed(double.class, "MeanRate", "OneMinuteRate", "FiveMinuteRate", "FifteenMinuteRate"),
            typed(String.class, "EventType"),
            typed(TimeUnit.class, "RateUnit")));
    private static final List<MBeanAttributeInfo> HISTOGRAM = joined(List.of(
            COUNT,
            typed(double.class, "Min", "Max", "Mean", "StdDev", "50thPercentile", "75thPercentile"),
            typed(double.class, "95thPercentile", "98thPercentile", "99thPercentile", "999thPercentile")));
    private static final List<MBeanAttributeInfo> TIMER =
            joined(List.of(METER, HISTOGRAM, typed(TimeUnit.class, "LatencyUnit")));

    private BeanAttributes() {}

    static List<MBeanAttributeInfo> of(KafkaMetric metric) {
        return switch (metric.kind()) {
            case GAUGE -> GAUGE;
            case METER -> METER;
            case HISTOGRAM, SIZE_HISTOGRAM -> HISTOGRAM;
            case TIMER -> TIMER;
            // Kafka declares even its texts as double, except in this one bean.
            case ATTRIBUTE, TOTAL, RATE ->
                List.of(readOnly(
                        metric.bean().equals(BeanType.APP_INFO) ? metric.valueType() : double.class,
                        metric.name(),
                        metric.help()));
        };
    }

    private static List<MBeanAttributeInfo> typed(Class<?> type, String... names) {
        return Stream.of(names).map(name -> readOnly(type, name, name)).toList();
    }

    private static MBeanAttributeInfo readOnly(Class<?> type, String name, String description) {
        return new MBeanAttributeInfo(name, type.getName(), description, true, false, false);
    }

    private static List<MBeanAttributeInfo> joined(List<List<MBeanAttributeInfo>> parts) {
        return parts.stream().flatMap(List::stream).distinct().toList();
    }
}
