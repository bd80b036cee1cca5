package io.barnabas.broker.admin;

import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

import io.barnabas.broker.controlplane.publisher.Compaction;
import io.barnabas.broker.partition.Partition;
import io.barnabas.broker.partition.Partitions;
import io.barnabas.broker.telemetry.Family;
import io.barnabas.broker.telemetry.Telemetry;
import io.barnabas.storage.store.LogStore;

/**
 * Metrics of logs, log directories and compaction, under Kafka's names. Their values are computed only when the metrics
 * page is requested.
 */
public final class LogMetrics {
    /**
     * A broker with more partitions than this reports sizes by topic instead of by partition. Otherwise the page would
     * be megabytes long.
     */
    public static final int MAX_PARTITIONS = 5_000;

    private static final String LOG = "kafka_log_log_";
    private static final String FLUSHES = "kafka_log_logflushstats_logflushrateandtimems";
    private static final String CLEANER = "kafka_log_logcleaner_";
    private static final String CLEANER_MANAGER = "kafka_log_logcleanermanager_";

    private final Telemetry telemetry;

    private LogMetrics(Telemetry telemetry) {
        this.telemetry = telemetry;
    }

    /** @param compaction null if it is switched off */
    public static void register(Telemetry telemetry, LogStore logs, Partitions partitions, Compaction compaction) {
        var metrics = new LogMetrics(telemetry);
        metrics.directories(logs);
        telemetry.source(() -> logs(partitions));
        if (compaction != null) {
            metrics.compaction(compaction, logs);
            telemetry.source(() -> heldBack(partitions));
        }
    }

    private void directories(LogStore logs) {
        telemetry.gauge(
                "kafka_log_logmanager_offlinelogdirectorycount",
                "Log directories that have failed",
                () -> logs.offline().size());
        telemetry.gauge(
                "kafka_log_logmanager_cordonedlogdirectorycount",
                "Log directories that take no new replicas",
                () -> logs.cordoned().size());
        for (var directory : logs.directories()) {
            telemetry.gauge(
                    "kafka_log_logmanager_logdirectorycordoned",
                    "1 for a log directory that takes no new replicas",
                    () -> directory.isCordoned() ? 1 : 0,
                    "logDirectory",
                    directory.toString());
            telemetry.gauge(
                    "kafka_log_logmanager_logdirectoryoffline",
                    "1 for a log directory that has failed",
                    () -> directory.isOnline() ? 0 : 1,
                    "logDirectory",
                    directory.toString());
            telemetry.gauge(
                    "barnabas_log_directory_full",
                    "1 while records of clients are refused because the disk is full",
                    () -> directory.reserve().refusesClients() ? 1 : 0,
                    "logDirectory",
                    directory.toString());
        }
        telemetry.source(() -> flushes(logs));
    }

    private static List<Family> flushes(LogStore logs) {
        long count = 0;
        long sumNanos = 0;
        for (var directory : logs.directories()) {
            count += directory.flushTimes().count();
            sumNanos += directory.flushTimes().sumNanos();
        }
        return List.of(
                Family.untyped(FLUSHES + "_count", "Flushes of logs and of the journal")
                        .add(count),
                Family.untyped(FLUSHES + "_sum", "Total duration of the flushes in ms")
                        .add(sumNanos / (double) TimeUnit.MILLISECONDS.toNanos(1)));
    }

    private static List<Family> logs(Partitions partitions) {
        return partitions.all().size() > MAX_PARTITIONS ? ofTopics(partitions) : ofPartitions(partitions);
    }

    private static List<Family> ofPartitions(Partitions partitions) {
        var size = Family.gauge(LOG + "size", "Bytes of a partition", "topic", "partition");
        var segments = Family.gauge(LOG + "numlogsegments", "Segments of a partition", "topic", "partition");
        var start = Family.gauge(LOG + "logstartoffset", "First offset of a partition", "topic", "partition");
        var end = Family.gauge(LOG + "logendoffset", "Offset after the last record", "topic", "partition");
        for (Partition partition : partitions.all()) {
            var name = partition.name();
            var number = Integer.toString(name.partition());
            var view = partition.log().view();
            size.add(view.sizeBytes(), name.topic(), number);
            segments.add(view.segmentCount(), name.topic(), number);
            start.add(view.logStartOffset(), name.topic(), number);
            end.add(view.logEndOffset(), name.topic(), number);
        }
        return List.of(size, segments, start, end);
    }

    private static List<Family> ofTopics(Partitions partitions) {
        var size = Family.gauge(LOG + "size", "Bytes of a topic", "topic");
        var segments = Family.gauge(LOG + "numlogsegments", "Segments of a topic", "topic");
        var sizes = new TreeMap<String, Long>();
        var counts = new TreeMap<String, Integer>();
        for (Partition partition : partitions.all()) {
            var topic = partition.name().topic();
            var view = partition.log().view();
            sizes.merge(topic, view.sizeBytes(), Long::sum);
            counts.merge(topic, view.segmentCount(), Integer::sum);
        }
        sizes.forEach((topic, bytes) -> size.add(bytes, topic));
        counts.forEach((topic, count) -> segments.add(count, topic));
        return List.of(size, segments);
    }

    private static List<Family> heldBack(Partitions partitions) {
        var counts = new TreeMap<Integer, Long>();
        var records = new TreeMap<Integer, Long>();
        for (Partition partition : partitions.all()) {
            var leadership = partition.leadership();
            if (!leadership.local() || !partition.log().config().compact()) {
                continue;
            }
            var holdingBack = partition.holdingBack();
            for (int replica : leadership.replicas()) {
                if (replica != leadership.leaderId()) {
                    long held = holdingBack.contains(replica)
                            ? partition.log().remains().heldRecords()
                            : 0;
                    counts.merge(replica, held > 0 ? 1L : 0L, Long::sum);
                    records.merge(replica, held, Long::sum);
                }
            }
        }
        var ofPartitions = Family.gauge(
                "barnabas_compaction_held_back_partitions",
                "Led partitions that keep tombstones or transaction markers for a follower",
                "replica");
        var ofRecords = Family.gauge(
                "barnabas_compaction_held_back_records",
                "Tombstones and transaction markers that these partitions keep for other replicas",
                "replica");
        counts.forEach((replica, count) -> ofPartitions.add(count, replica.toString()));
        records.forEach((replica, count) -> ofRecords.add(count, replica.toString()));
        return List.of(ofPartitions, ofRecords);
    }

    private void compaction(Compaction compaction, LogStore logs) {
        var compactor = compaction.compactor();
        telemetry.gauge(
                CLEANER + "max_buffer_utilization_percent",
                "Percentage of the key map that the last compactions" + " filled",
                () -> (int) (100 * compactor.stats().bufferUtilization()));
        telemetry.gauge(
                CLEANER + "cleaner_recopy_percent",
                "Percentage of the bytes read by the last compactions that they kept",
                () -> compactor.stats().recopyPercent());
        telemetry.gauge(
                CLEANER + "max_clean_time_secs",
                "Duration of the longest of the last compactions, in" + " seconds",
                () -> (int) compactor.stats().elapsedSecs());
        telemetry.gauge(
                CLEANER + "max_compaction_delay_secs",
                "Longest delay of the last compactions beyond max.compaction.lag.ms, in seconds",
                () -> TimeUnit.MILLISECONDS.toSeconds(compactor.stats().maxDelayMs()));
        telemetry.gauge(
                CLEANER + "deadthreadcount",
                "Compaction threads that have stopped unexpectedly",
                compaction::deadThreads);
        telemetry.gauge(
                CLEANER_MANAGER + "max_dirty_percent",
                "Highest percentage of bytes in a log that are not compacted yet",
                compactor::maxDirtyPercent);
        telemetry.gauge(
                CLEANER_MANAGER + "time_since_last_run_ms",
                "Milliseconds since the broker last looked for logs to compact",
                () -> logs.clock().nowMs() - compactor.lastRunMs());
        for (var directory : logs.directories()) {
            telemetry.gauge(
                    CLEANER_MANAGER + "uncleanable_partitions_count",
                    "Logs that cannot be compacted",
                    () -> compactor.uncleanable(directory).count(),
                    "logDirectory",
                    directory.toString());
            telemetry.gauge(
                    CLEANER_MANAGER + "uncleanable_bytes",
                    "Bytes to compact in the logs that cannot be compacted",
                    () -> compactor.uncleanable(directory).bytes(),
                    "logDirectory",
                    directory.toString());
        }
    }
}
