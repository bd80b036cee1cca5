package io.barnabas.broker.telemetry;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.DoubleSupplier;
import java.util.function.DoubleUnaryOperator;
import java.util.function.Supplier;

import io.prometheus.client.Collector;
import io.prometheus.client.Collector.MetricFamilySamples;
import io.prometheus.client.Collector.MetricFamilySamples.Sample;

/** Turns the series of {@link KafkaMetric}s into the Prometheus families of one scrape. For one thread. */
final class PageSink implements MetricSink {
    /** The quantiles that Kafka has, as the JMX exporter writes them. */
    private static final List<String> QUANTILES = List.of("0.50", "0.75", "0.95", "0.98", "0.99", "0.999");

    private final Map<KafkaMetric, String> names = new HashMap<>();
    private final Map<String, MetricFamilySamples> families = new LinkedHashMap<>();
    private final Windows previous;
    private final Windows current;

    /** What a scrape leaves for the next, which computes rates and quantiles from the difference. */
    record Windows(long atNanos, Map<MetricSeries, Rate> rates, Map<MetricSeries, RecentTimes> times) {
        Windows(long atNanos) {
            this(atNanos, new HashMap<>(), new HashMap<>());
        }
    }

    /** @param current empty; it gets the windows of the series that still exist */
    PageSink(Windows previous, Windows current) {
        this.previous = previous;
        this.current = current;
    }

    List<MetricFamilySamples> families() {
        return List.copyOf(families.values());
    }

    @Override
    public void add(KafkaMetric metric, DoubleSupplier supplier, String... tagValues) {
        if (!metric.isOnPage()) {
            return;
        }
        var series = new MetricSeries(metric, List.of(tagValues));
        double value = supplier.getAsDouble();
        switch (metric.kind()) {
            case HISTOGRAM, SIZE_HISTOGRAM, TIMER -> summary(series, value, 0, share -> 0);
            case RATE -> {
                var rate = previous.rates().computeIfAbsent(series, key -> new Rate(previous.atNanos()));
                current.rates().put(series, rate);
                sample(metric, "", series.tags(false), rate.of((long) value, current.atNanos()));
            }
            case GAUGE, METER, ATTRIBUTE, TOTAL -> sample(metric, "", series.tags(false), value);
        }
    }

    @Override
    public void histogram(KafkaMetric metric, TimeHistogram values, String... tagValues) {
        if (metric.isOnPage()) {
            var series = new MetricSeries(metric, List.of(tagValues));
            var recent = previous.times().computeIfAbsent(series, key -> new RecentTimes());
            current.times().put(series, recent);
            recent.update(values, current.atNanos());
            summary(series, (double) values.count(), values.sumMs(), share -> values.clamp(recent.quantileMs(share)));
        }
    }

    @Override
    public void text(KafkaMetric metric, Supplier<String> value, String... tagValues) {
        // Prometheus has only numbers.
    }

    @Override
    public boolean isPage() {
        return true;
    }

    private void summary(MetricSeries series, double count, double sum, DoubleUnaryOperator quantiles) {
        var metric = series.metric();
        double scale = metric.kind().scale();
        for (var quantile : QUANTILES) {
            var tags = series.tags(false);
            tags.put("quantile", quantile);
            sample(metric, "", tags, scale * quantiles.applyAsDouble(Double.parseDouble(quantile)));
        }
        sample(metric, "_count", series.tags(false), count);
        sample(metric, "_sum", series.tags(false), scale * sum);
    }

    private void sample(KafkaMetric metric, String suffix, Map<String, String> tags, double value) {
        var name = names.computeIfAbsent(metric, KafkaMetric::prometheusName);
        var family = families.computeIfAbsent(
                name, key -> new MetricFamilySamples(name, typeOf(metric), metric.help(), new ArrayList<>()));
        var labels = tags.keySet().stream().map(tag -> tag.replace('-', '_')).toList();
        family.samples.add(new Sample(name.concat(suffix), labels, List.copyOf(tags.values()), value));
    }

    private static Collector.Type typeOf(KafkaMetric metric) {
        return switch (metric.kind()) {
            case GAUGE, ATTRIBUTE, RATE -> Collector.Type.GAUGE;
            case HISTOGRAM, SIZE_HISTOGRAM, TIMER -> Collector.Type.SUMMARY;
            // Prometheus demands this ending of a counter.
            case METER, TOTAL ->
                metric.prometheusName().endsWith("_total") ? Collector.Type.COUNTER : Collector.Type.UNKNOWN;
        };
    }
}
