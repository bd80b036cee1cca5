package io.barnabas.broker.telemetry;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

import io.barnabas.protocol.ErrorCode;
import io.prometheus.client.Collector;
import io.prometheus.client.Collector.MetricFamilySamples.Sample;
import io.prometheus.client.CollectorRegistry;
import io.prometheus.client.exporter.common.TextFormat;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The text of /metrics (Prometheus text format 0.0.4), collected anew for each request. Any thread. */
final class MetricsPage {

    private static final Logger LOG = LoggerFactory.getLogger(MetricsPage.class);

    private final CollectorRegistry registry = new CollectorRegistry();
    private final Telemetry telemetry;

    /** @param clock a monotonic clock, in nanoseconds */
    MetricsPage(Telemetry telemetry, LongSupplier clock) {
        this(telemetry, clock, PageLimit.MAX_BYTES);
    }

    /** @param maxBytes for the series, without the metrics of the process and the help texts */
    MetricsPage(Telemetry telemetry, LongSupplier clock, long maxBytes) {
        this.telemetry = telemetry;
        registry.register(new Families(telemetry, clock, maxBytes));
        registry.register(new ProcessFamilies());
    }

    /**
     * Returns the page in UTF-8; null if another page is still being collected. Only one is collected at a time, so
     * that a thread remains free for the health checks.
     */
    byte[] text() {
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
        /** The quantiles that Kafka has, as the JMX exporter writes them. */
        private static final List<String> QUANTILES = List.of("0.50", "0.75", "0.95", "0.98", "0.99", "0.999");

        private final Telemetry telemetry;
        private final LongSupplier clock;
        private final long maxBytes;
        /** The recent durations of requests, by API. */
        private final Map<String, RecentTimes> recent = new HashMap<>();
        /** Sources that failed at the last scrape. */
        private final Set<Supplier<List<Family>>> failing = Collections.newSetFromMap(new IdentityHashMap<>());

        Families(Telemetry telemetry, LongSupplier clock, long maxBytes) {
            this.maxBytes = maxBytes;
            this.telemetry = telemetry;
            this.clock = clock;
        }

        @Override
        public List<MetricFamilySamples> collect() {
            var families = new ArrayList<MetricFamilySamples>();
            requests(families);
            topics(families);
            var series = new LinkedHashMap<String, MetricFamilySamples>();
            telemetry.counters().forEach((key, adder) -> add(series, Type.COUNTER, key, adder.sum()));
            telemetry.gauges().forEach((key, gauge) -> add(series, Type.GAUGE, key, gauge.getAsDouble()));
            families.addAll(series.values());
            for (var source : telemetry.sources()) {
                found(source).forEach(found -> families.add(family(found)));
            }
            long omitted = PageLimit.cutFamilies(families, maxBytes);
            families.add(family(Family.gauge(
                            "barnabas_metrics_omitted",
                            "Series that were left out, because the page would be too large for the heap")
                    .add((double) omitted)));
            return families;
        }

        /** The families of one source. If a source fails, only its own families are missing from the page. */
        private List<Family> found(Supplier<List<Family>> source) {
            try {
                var found = source.get();
                failing.remove(source);
                return found;
            } catch (RuntimeException e) {
                if (failing.add(source)) {
                    LOG.error(
                            "Some metrics are missing from /metrics, because they could not be read. Further"
                                    + " failures are not logged until they can be read again",
                            e);
                }
                return List.of();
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
            var byVersion = new ArrayList<Sample>();
            var errors = new ArrayList<Sample>();
            var in = new ArrayList<Sample>();
            var out = new ArrayList<Sample>();
            var times = new ArrayList<Sample>();
            var buckets = new ArrayList<Sample>();
            for (var request : telemetry.requests()) {
                var api = request.api();
                request.requestsByVersion()
                        .forEach((version, count) -> byVersion.add(new Sample(
                                REQUESTS + "requests_total",
                                List.of("request", "version"),
                                List.of(api, version.toString()),
                                count)));
                request.errorsByCode()
                        .forEach((code, count) -> errors.add(new Sample(
                                REQUESTS + "errors_total",
                                List.of("request", "error"),
                                List.of(api, ErrorCode.of(code.shortValue()).name()),
                                count)));
                in.add(sample(REQUESTS + "requestbytes_total", api, request.requestSizeBytes()));
                out.add(sample(REQUESTS + "responsebytes_total", api, request.responseSizeBytes()));
                quantiles(times, api, request.total());
                histogram(times, buckets, api, request.total());
            }
            families.add(family(REQUESTS + "requests", Type.COUNTER, "Requests answered", byVersion));
            families.add(family(
                    REQUESTS + "errors", Type.COUNTER, "Error codes in responses; NONE means no" + " error", errors));
            families.add(family(REQUESTS + "requestbytes", Type.COUNTER, "Bytes of requests", in));
            families.add(family(REQUESTS + "responsebytes", Type.COUNTER, "Bytes of responses", out));
            families.add(family(
                    REQUESTS + "totaltimems",
                    Type.SUMMARY,
                    "Milliseconds from reading a request's last byte until its response is passed to the socket",
                    times));
            // One name cannot have both quantiles and buckets, so the buckets are a family of their own.
            families.add(family(
                    REQUESTS + "totaltimems_bucket",
                    Type.UNKNOWN,
                    "Requests that took at most as many ms as the label le",
                    buckets));
        }

        private void quantiles(List<Sample> samples, String api, TimeHistogram histogram) {
            var times = recent.computeIfAbsent(api, name -> new RecentTimes());
            times.update(histogram, clock.getAsLong());
            for (var quantile : QUANTILES) {
                samples.add(new Sample(
                        REQUESTS + "totaltimems",
                        List.of("request", "quantile"),
                        List.of(api, quantile),
                        times.quantileMs(Double.parseDouble(quantile))));
            }
        }

        private static void histogram(List<Sample> samples, List<Sample> buckets, String api, TimeHistogram histogram) {
            long below = 0;
            for (var bucket = 0; bucket < TimeHistogram.BUCKETS; bucket++) {
                below += histogram.count(bucket);
                buckets.add(new Sample(
                        REQUESTS + "totaltimems_bucket",
                        List.of("request", "le"),
                        List.of(api, doubleToGoString(TimeHistogram.upperBoundMs(bucket))),
                        below));
            }
            samples.add(sample(REQUESTS + "totaltimems_count", api, below));
            samples.add(sample(REQUESTS + "totaltimems_sum", api, histogram.sumMs()));
        }

        private void topics(List<MetricFamilySamples> families) {
            var topics = telemetry.topics();
            for (var count : TopicTelemetry.Count.values()) {
                var name = count.metricName() + "_total";
                var samples = new ArrayList<Sample>();
                var total = telemetry.deletedTopics().value(count);
                for (var topic : topics) {
                    var value = topic.value(count);
                    total += value;
                    if (value > 0 || !count.isOfShareGroups()) {
                        samples.add(new Sample(name, List.of("topic"), List.of(topic.topic()), value));
                    }
                }
                samples.add(0, new Sample(name, List.of(), List.of(), total));
                families.add(family(
                        count.metricName(),
                        Type.COUNTER,
                        "By topic, and without a label for all topics" + " together",
                        samples));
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
