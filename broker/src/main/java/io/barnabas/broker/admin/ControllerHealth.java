package io.barnabas.broker.admin;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.telemetry.Telemetry;
import io.barnabas.protocol.heap.HeapShare;
import io.barnabas.protocol.message.NodeReportResponse;
import io.barnabas.protocol.message.NodeReportResponse.MetadataDisk;
import io.barnabas.protocol.message.NodeReportResponse.NodeHealth;
import io.barnabas.storage.file.Disk;
import io.barnabas.storage.runtime.Clock;

/** What a controller tells the doctor about its node. Clients cannot reach it, so a broker passes this on. */
public final class ControllerHealth {
    private final BrokerConfig config;
    private final Telemetry telemetry;
    private final Disk disk;
    private final Executor thread;
    private final long beganNanos = Clock.SYSTEM.nanoTime();

    /** @param thread asks the disk, which must not delay a vote */
    public ControllerHealth(BrokerConfig config, Telemetry telemetry, Disk disk, Executor thread) {
        this.config = config;
        this.telemetry = telemetry;
        this.disk = disk;
        this.thread = thread;
    }

    public CompletionStage<NodeReportResponse> read() {
        return CompletableFuture.supplyAsync(
                () -> new NodeReportResponse()
                        .elapsedMs(TimeUnit.NANOSECONDS.toMillis(Clock.SYSTEM.nanoTime() - beganNanos))
                        .health(withoutTopics(telemetry.health())
                                .heapBytes(HeapShare.heapBytes())
                                .metadataDisk(metadataDisk())),
                thread);
    }

    /** The node may also have a broker that is not registered, and whoever asks may not be allowed to see its topics. */
    private static NodeHealth withoutTopics(NodeHealth health) {
        if (health.damage() != null) {
            health.damage(health.damage().stream()
                    .filter(damage -> damage.topicName().equals(DamageReports.METADATA_TOPIC))
                    .toList());
        }
        return health.topicsWithoutBackup(List.of())
                .stalledLogs(List.of())
                .uncleanElections(List.of())
                .setAside(List.of());
    }

    private MetadataDisk metadataDisk() {
        var directory = config.metadataLogDir();
        var report = new MetadataDisk().path(directory.toAbsolutePath().toString());
        try {
            return report.usableBytes(disk.usableBytes(directory)).totalBytes(disk.totalBytes(directory));
        } catch (IOException e) {
            // The doctor reports a disk without a size as not checked.
            return report;
        }
    }
}
