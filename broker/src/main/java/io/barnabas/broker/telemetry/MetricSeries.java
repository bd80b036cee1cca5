package io.barnabas.broker.telemetry;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** A metric with a value for each of its tags that is not constant. */
record MetricSeries(KafkaMetric metric, List<String> tagValues) implements Comparable<MetricSeries> {

    /** The tags in Kafka's order. As in Kafka, one with an empty value is left out. */
    Map<String, String> tags(boolean withConstants) {
        var tags = new LinkedHashMap<String, String>();
        var values = tagValues.iterator();
        for (var tag : metric.bean().tags()) {
            int equals = tag.indexOf('=');
            if (equals < 0) {
                tags.put(tag, values.next());
            } else if (withConstants) {
                tags.put(tag.substring(0, equals), tag.substring(equals + 1));
            }
        }
        tags.values().removeIf(String::isEmpty);
        return tags;
    }

    /** Keeps a hash map fast if clients choose names with equal hash codes. Few series share their tags. */
    @Override
    public int compareTo(MetricSeries other) {
        return Arrays.compare(tagValues.toArray(String[]::new), other.tagValues.toArray(String[]::new));
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof MetricSeries that
                && tagValues.equals(that.tagValues)
                && Objects.equals(metric, that.metric);
    }

    /** Cheaper than that of a record, which would hash the whole declaration for each series of each listing. */
    @Override
    public int hashCode() {
        return 31 * metric.name().hashCode() + tagValues.hashCode();
    }
}
