package io.barnabas.broker.telemetry;

import java.util.Map;
import java.util.TreeMap;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads declared metrics as a bean does, also those that the page lacks. A histogram gives its sum, a rate its count. */
public final class DeclaredValues implements MetricSink {
    private final Map<String, Double> values = new TreeMap<>();

    private DeclaredValues() {}

    /** By type, name and the values of the tags, with spaces between them. */
    public static Map<String, Double> of(MetricSource source) {
        var sink = new DeclaredValues();
        source.list(sink);
        return sink.values;
    }

    public static Map<String, Double> of(Telemetry telemetry) {
        return of(sink -> telemetry.declared().forEach(source -> source.list(sink)));
    }

    @Override
    public void add(KafkaMetric metric, DoubleSupplier value, String... tagValues) {
        var words = Stream.concat(Stream.of(metric.bean().type(), metric.name()), Stream.of(tagValues));
        values.put(words.filter(word -> !word.isEmpty()).collect(Collectors.joining(" ")), value.getAsDouble());
    }

    @Override
    public void histogram(KafkaMetric metric, TimeHistogram times, String... tagValues) {
        add(metric, () -> times.sumMs() * metric.kind().scale(), tagValues);
    }

    @Override
    public void text(KafkaMetric metric, Supplier<String> value, String... tagValues) {
        add(metric, () -> Double.NaN, tagValues);
    }

    @Override
    public boolean isPage() {
        return false;
    }
}
