package io.barnabas.broker.telemetry;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import io.prometheus.client.Collector;
import io.prometheus.client.Collector.MetricFamilySamples.Sample;
import io.prometheus.client.hotspot.BufferPoolsExports;
import io.prometheus.client.hotspot.ClassLoadingExports;
import io.prometheus.client.hotspot.GarbageCollectorExports;
import io.prometheus.client.hotspot.MemoryPoolsExports;
import io.prometheus.client.hotspot.StandardExports;
import io.prometheus.client.hotspot.ThreadExports;

/**
 * The metrics of the process: CPU, memory, garbage collectors, threads, file descriptors. They come from
 * Prometheus's Java client, like those of the JMX exporter.
 */
final class ProcessFamilies extends Collector {
    /** Dashboards query some values by the names of another version of the exporter, or of our first release. */
    private static final Map<String, String> SECOND_NAMES = Map.of(
            "jvm_memory_bytes_used", "jvm_memory_used_bytes",
            "jvm_memory_bytes_committed", "jvm_memory_committed_bytes",
            "jvm_memory_bytes_max", "jvm_memory_max_bytes",
            "jvm_classes_currently_loaded", "jvm_classes_loaded",
            "jvm_gc_collection_seconds_count", "jvm_gc_collections_total",
            "jvm_gc_collection_seconds_sum", "jvm_gc_collection_seconds_total");

    @Override
    public List<MetricFamilySamples> collect() {
        var families = new ArrayList<MetricFamilySamples>();
        for (var collector : Jvm.COLLECTORS) {
            families.addAll(collector.collect());
        }
        families.addAll(underSecondNames(families));
        return families;
    }

    private static List<MetricFamilySamples> underSecondNames(List<MetricFamilySamples> families) {
        var copies = new ArrayList<MetricFamilySamples>();
        for (var family : families) {
            for (var name : family.getNames()) {
                var second = SECOND_NAMES.get(name);
                if (second != null) {
                    var samples = family.samples.stream()
                            .filter(sample -> sample.name.equals(name))
                            .map(sample -> new Sample(second, sample.labelNames, sample.labelValues, sample.value))
                            .toList();
                    var type = second.endsWith("_total") ? Type.COUNTER : Type.GAUGE;
                    copies.add(new MetricFamilySamples(second, type, "The same as " + name, samples));
                }
            }
        }
        return copies;
    }

    /** Loaded at the first scrape, because the management classes of the JVM would delay the start. */
    private static final class Jvm {
        static final List<Collector> COLLECTORS = List.of(
                new StandardExports(),
                new MemoryPoolsExports(),
                new BufferPoolsExports(),
                new GarbageCollectorExports(),
                new ThreadExports(),
                new ClassLoadingExports());
    }
}
