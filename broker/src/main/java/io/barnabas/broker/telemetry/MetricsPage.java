package io.barnabas.broker.telemetry;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;

import io.prometheus.client.Collector;
import io.prometheus.client.Collector.MetricFamilySamples.Sample;
import io.prometheus.client.CollectorRegistry;
import io.prometheus.client.exporter.common.TextFormat;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The text of /metrics (Prometheus text format 0.0.4), collected anew for each request. Any thread. */
public final class MetricsPage {

    private static final Logger LOG = LoggerFactory.getLogger(MetricsPage.class);

    private final CollectorRegistry registry = new CollectorRegistry();
    private final Telemetry telemetry;

    /** @param clock a monotonic clock, in nanoseconds */
    public MetricsPage(Telemetry telemetry, LongSupplier clock) {
        this(telemetry, clock, PageLimit.MAX_BYTES);
    }

    /** @param maxBytes for the series, without the metrics of the process and the help texts */
    public MetricsPage(Telemetry telemetry, LongSupplier clock, long maxBytes) {
        this.telemetry = telemetry;
        registry.register(new Families(telemetry, clock, maxBytes));
        registry.register(new ProcessFamilies());
    }

    /**
     * Returns the page in UTF-8; null if another page is still being collected. Only one is collected at a time, so
     * that a thread remains free for the health checks.
     */
    public byte[] text() {
        if (!telemetry.beginCollecting()) {
            return null;
        }
        try {
            var bytes = new ByteArrayOutputStream();
            try (var out = new OutputStreamWriter(bytes, StandardCharsets.UTF_8)) {
                TextFormat.write004(out, registry.metricFamilySamples());
            }
            return bytes.toByteArray();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            telemetry.endCollecting();
        }
    }

    /** Converts the metrics in {@link Telemetry} to Prometheus families. */
    private static final class Families extends Collector {
        private static final String REQUESTS = "kafka_network_requestmetrics_";

        private final Telemetry telemetry;
        private final LongSupplier clock;
        private final long maxBytes;
        private PageSink.Windows windows;
        /** Sources that failed at the last scrape. */
        private final Set<Object> failing = Collections.newSetFromMap(new IdentityHashMap<>());

        Families(Telemetry telemetry, LongSupplier clock, long maxBytes) {
            this.maxBytes = maxBytes;
            this.telemetry = telemetry;
            this.clock = clock;
            windows = new PageSink.Windows(clock.getAsLong());
        }

        @Override
        public List<MetricFamilySamples> collect() {
            var previous = windows;
            windows = new PageSink.Windows(clock.getAsLong());
            var sink = new PageSink(previous, windows);
            telemetry.declared().forEach(source -> read(source, () -> source.list(sink)));
            var families = new ArrayList<>(sink.families());
            requests(families);
            var series = new LinkedHashMap<String, MetricFamilySamples>();
            telemetry.counters().forEach((key, adder) -> add(series, Type.COUNTER, key, adder.sum()));
            telemetry.gauges().forEach((key, gauge) -> add(series, Type.GAUGE, key, gauge.getAsDouble()));
            families.addAll(series.values());
            for (var source : telemetry.sources()) {
                read(source, () -> source.get().forEach(found -> families.add(family(found))));
            }
            families.removeIf(family -> telemetry.isHidden(family.name));
            long omitted = PageLimit.cutFamilies(families, maxBytes);
            families.add(family(Family.gauge(
                            "barnabas_metrics_omitted",
                            "Series that were left out, because the response would be too large for the heap")
                    .add((double) omitted)));
            return families;
        }

        /** If a source fails, only its own families are missing from the page. */
        private void read(Object source, Runnable reading) {
            try {
                reading.run();
                failing.remove(source);
            } catch (RuntimeException e) {
                if (failing.add(source)) {
                    LOG.error(
                            "Some metrics are missing from /metrics, because they could not be read. Further"
                                    + " failures are not logged until they can be read again",
                            e);
                }
            }
        }

        private static MetricFamilySamples family(Family found) {
            var samples = new ArrayList<Sample>(found.points.size());
            for (var point : found.points) {
                samples.add(new Sample(found.name, found.labels, point.labels(), point.value()));
            }
            return family(found.name, found.isGauge ? Type.GAUGE : Type.UNKNOWN, found.help, samples);
        }

        private void requests(List<MetricFamilySamples> families) {
            var in = new ArrayList<Sample>();
            var out = new ArrayList<Sample>();
            var buckets = new ArrayList<Sample>();
            for (var request : telemetry.requests()) {
                var api = request.api();
                in.add(sample(REQUESTS + "requestbytes_total", api, request.requestSizeBytes()));
                out.add(sample(REQUESTS + "responsebytes_total", api, request.responseSizeBytes()));
                histogram(buckets, api, request.total());
            }
            families.add(family(REQUESTS + "requestbytes", Type.COUNTER, "Bytes of requests", in));
            families.add(family(REQUESTS + "responsebytes", Type.COUNTER, "Bytes of responses", out));
            // One name cannot have both quantiles and buckets, so the buckets are a family of their own.
            families.add(family(
                    REQUESTS + "totaltimems_bucket",
                    Type.UNKNOWN,
                    "Requests that took at most as many ms as the label le",
                    buckets));
        }

        private static void histogram(List<Sample> buckets, String api, TimeHistogram histogram) {
            long below = 0;
            for (var bucket = 0; bucket < TimeHistogram.BUCKETS; bucket++) {
                below += histogram.count(bucket);
                buckets.add(new Sample(
                        REQUESTS + "totaltimems_bucket",
                        List.of("request", "le"),
                        List.of(api, doubleToGoString(TimeHistogram.upperBoundMs(bucket))),
                        below));
            }
        }

        private static Sample sample(String name, String api, double value) {
            return new Sample(name, List.of("request"), List.of(api), value);
        }

        private static MetricFamilySamples family(String name, Type type, String help, List<Sample> samples) {
            return new MetricFamilySamples(name, type, help, samples);
        }

        private static void add(
                Map<String, MetricFamilySamples> families, Type type, Telemetry.Series series, double value) {
            var family = families.computeIfAbsent(
                    series.name(), name -> new MetricFamilySamples(name, type, series.help(), new ArrayList<>()));
            family.samples.add(new Sample(
                    series.name(),
                    List.copyOf(series.labels().keySet()),
                    List.copyOf(series.labels().values()),
                    value));
        }
    }
}
