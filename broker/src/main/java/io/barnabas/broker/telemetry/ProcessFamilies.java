package io.barnabas.broker.telemetry;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryUsage;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

import com.sun.management.OperatingSystemMXBean;
import com.sun.management.UnixOperatingSystemMXBean;
import io.prometheus.client.Collector;
import io.prometheus.client.CounterMetricFamily;
import io.prometheus.client.GaugeMetricFamily;
import io.prometheus.client.SummaryMetricFamily;

/**
 * The metrics of the process: CPU, memory, garbage collectors, threads, file descriptors, disk. They have the same
 * names as in Prometheus's Java client, which the JMX exporter uses. Version 1 of the exporter renamed the memory
 * metrics, so these have both their old and new names.
 */
final class ProcessFamilies extends Collector {
    private static final Path PROC = Path.of("/proc/self");
    private static final int KIB = 1_024;

    @Override
    public List<MetricFamilySamples> collect() {
        var families = new ArrayList<MetricFamilySamples>();
        system(families);
        disk(families);
        memory(families);
        garbageCollections(families);
        var threads = ManagementFactory.getThreadMXBean();
        gauge(families, "jvm_threads_current", "Live threads", threads.getThreadCount());
        gauge(families, "jvm_threads_daemon", "Live daemon threads", threads.getDaemonThreadCount());
        gauge(
                families,
                "jvm_threads_peak",
                "Largest number of live threads since the start",
                threads.getPeakThreadCount());
        int classes = ManagementFactory.getClassLoadingMXBean().getLoadedClassCount();
        gauge(families, "jvm_classes_loaded", "Loaded classes", classes);
        return families;
    }

    /** The two counters repeat the summary under the names of the first release, which dashboards may query. */
    private static void garbageCollections(List<MetricFamilySamples> families) {
        var byCollector = List.of("gc");
        var summary = new SummaryMetricFamily(
                "jvm_gc_collection_seconds", "Number and duration of garbage collections", byCollector);
        var number = new CounterMetricFamily("jvm_gc_collections", "Garbage collections", byCollector);
        var duration =
                new CounterMetricFamily("jvm_gc_collection_seconds", "Duration of garbage collections", byCollector);
        for (var gc : ManagementFactory.getGarbageCollectorMXBeans()) {
            var label = List.of(gc.getName());
            long count = gc.getCollectionCount();
            double seconds = gc.getCollectionTime() / 1e3;
            summary.addMetric(label, count, seconds);
            number.addMetric(label, count);
            duration.addMetric(label, seconds);
        }
        families.addAll(List.of(summary, number, duration));
    }

    private static void system(List<MetricFamilySamples> families) {
        if (ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean os) {
            families.add(new CounterMetricFamily(
                    "process_cpu_seconds", "User and system CPU time", os.getProcessCpuTime() / 1e9));
            if (os instanceof UnixOperatingSystemMXBean unix) {
                gauge(families, "process_open_fds", "Open file descriptors", unix.getOpenFileDescriptorCount());
                gauge(families, "process_max_fds", "Limit of file descriptors", unix.getMaxFileDescriptorCount());
            }
        }
        long startMs = ManagementFactory.getRuntimeMXBean().getStartTime();
        gauge(
                families,
                "process_start_time_seconds",
                "Start time of the process, in seconds since 1970",
                startMs / 1e3);
    }

    /** Adds the metrics that only Linux reports. */
    private static void disk(List<MetricFamilySamples> families) {
        var io = numbers("io");
        if (io.containsKey("read_bytes") && io.containsKey("write_bytes")) {
            var name = "kafka_server_kafkaserver_linux_disk_";
            gauge(families, name + "read_bytes", "Bytes read from disks", io.get("read_bytes"));
            gauge(families, name + "write_bytes", "Bytes written to disks", io.get("write_bytes"));
        }
        var status = numbers("status");
        if (status.containsKey("VmRSS")) {
            gauge(families, "process_resident_memory_bytes", "Memory in use", status.get("VmRSS") * KIB);
        }
    }

    /** Reads lines such as "VmRSS: 1234 kB". */
    private static Map<String, Double> numbers(String file) {
        try (var lines = Files.lines(PROC.resolve(file))) {
            return lines.map(line -> line.split("[:\\s]+"))
                    .filter(words -> words.length > 1 && words[1].matches("\\d+"))
                    .collect(Collectors.toMap(words -> words[0], words -> Double.valueOf(words[1])));
        } catch (IOException e) {
            return Map.of();
        }
    }

    private static void memory(List<MetricFamilySamples> families) {
        var memory = ManagementFactory.getMemoryMXBean();
        var areas = Map.of("heap", memory.getHeapMemoryUsage(), "nonheap", memory.getNonHeapMemoryUsage());
        for (var pattern : List.of("jvm_memory_bytes_%s", "jvm_memory_%s_bytes")) {
            var used = new GaugeMetricFamily(pattern.formatted("used"), "Bytes in use", List.of("area"));
            var committed = new GaugeMetricFamily(pattern.formatted("committed"), "Bytes reserved", List.of("area"));
            var max = new GaugeMetricFamily(
                    pattern.formatted("max"), "Maximum size in bytes; -1 if there is no limit", List.of("area"));
            for (Map.Entry<String, MemoryUsage> area : areas.entrySet()) {
                var label = List.of(area.getKey());
                used.addMetric(label, area.getValue().getUsed());
                committed.addMetric(label, area.getValue().getCommitted());
                max.addMetric(label, area.getValue().getMax());
            }
            families.addAll(List.of(used, committed, max));
        }
    }

    private static void gauge(List<MetricFamilySamples> families, String name, String help, double value) {
        families.add(new GaugeMetricFamily(name, help, value));
    }
}
