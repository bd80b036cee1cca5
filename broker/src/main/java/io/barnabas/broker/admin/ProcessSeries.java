package io.barnabas.broker.admin;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.controlplane.quorum.SupportedFeatures;
import io.barnabas.broker.telemetry.BeanType;
import io.barnabas.broker.telemetry.KafkaMetric;
import io.barnabas.broker.telemetry.MetricSink;
import io.barnabas.broker.telemetry.MetricSource;

/** Kafka's metrics about a node as a whole: its cluster, its version, and the I/O of its process. */
public record ProcessSeries(BrokerConfig config, String clusterId, String release, String commit, long startedMs)
        implements MetricSource {
    /** Only Linux has it. Its lines look like "read_bytes: 4096". */
    private static final Path IO = Path.of("/proc/self/io");

    private static final List<String> IO_FIELDS =
            List.of("read_bytes", "write_bytes", "cancelled_write_bytes", "rchar", "wchar", "syscr", "syscw");
    private static final BeanType FEATURE = BeanType.server("node-metrics", "feature-name");
    private static final KafkaMetric MIN_LEVEL =
            FEATURE.attribute("minimum-supported-level", Short.class, "Lowest level that this node supports");
    private static final KafkaMetric MAX_LEVEL =
            FEATURE.attribute("maximum-supported-level", Short.class, "Highest level that this node supports");

    @Override
    public Object version() {
        return clusterId;
    }

    @Override
    public void list(MetricSink sink) {
        // /metrics has one name for all roles.
        if (sink.isPage() || config.isBroker()) {
            listServer(sink, BeanType.KAFKA_SERVER);
        }
        if (sink.isPage()) {
            return;
        }
        if (config.isController()) {
            listServer(sink, BeanType.server("ControllerServer"));
        }
        var id = Integer.toString(config.nodeId());
        listBuild(sink, BeanType.APP_INFO, List.of("Version", "CommitId", "StartTimeMs"), id);
        for (var tag : List.of("", id)) {
            listBuild(sink, BeanType.APP_INFO.by("client-id"), List.of("version", "commit-id", "start-time-ms"), tag);
        }
        for (var range : SupportedFeatures.ALL) {
            var feature = range.name().replace('.', '-');
            sink.add(MIN_LEVEL, range::lowest, feature);
            sink.add(MAX_LEVEL, range::highest, feature);
        }
    }

    private void listBuild(MetricSink sink, BeanType bean, List<String> names, String tag) {
        sink.text(bean.attribute(names.get(0), String.class, "Version of Barnabas"), this::release, tag);
        sink.text(bean.attribute(names.get(1), String.class, "Git commit of the build"), this::commit, tag);
        sink.add(bean.attribute(names.get(2), Long.class, "When the node started"), this::startedMs, tag);
    }

    private void listServer(MetricSink sink, BeanType server) {
        sink.text(server.gauge("ClusterId", String.class, "Id of the cluster"), this::clusterId);
        if (Files.isReadable(IO)) {
            for (var field : IO_FIELDS) {
                var name = "linux-disk-" + field.replace('_', '-');
                sink.add(server.longGauge(name, "The count " + field + " in " + IO), () -> readIo(field + ": "));
            }
        }
    }

    /** -1 if it is unknown, as in Kafka. */
    private static long readIo(String prefix) {
        try {
            return Files.readAllLines(IO).stream()
                    .filter(line -> line.startsWith(prefix))
                    .mapToLong(line -> Long.parseLong(line.substring(prefix.length())))
                    .findFirst()
                    .orElse(-1);
        } catch (IOException e) {
            return -1;
        }
    }
}
