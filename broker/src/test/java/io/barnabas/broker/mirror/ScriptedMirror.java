package io.barnabas.broker.mirror;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

import io.barnabas.broker.controlplane.Cluster;
import io.barnabas.broker.controlplane.channel.ControllerChannel;
import io.barnabas.broker.partition.Leadership;
import io.barnabas.broker.partition.Partition;
import io.barnabas.broker.partition.WriteMode;
import io.barnabas.broker.testing.HandRunPartitions;
import io.barnabas.metadata.controller.mirror.MirrorChange;
import io.barnabas.metadata.controller.mirror.MirrorStates;
import io.barnabas.metadata.image.MetadataChange;
import io.barnabas.metadata.image.MirrorRecords;
import io.barnabas.metadata.image.MirroredTopic;
import io.barnabas.protocol.TopicIdPartition;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.DescribeMirrorResponse.LedPartition;
import io.barnabas.protocol.message.StopMirrorRequest;
import io.barnabas.protocol.message.StopMirrorResponse;
import io.barnabas.protocol.metadata.PartitionRecord;
import io.barnabas.protocol.metadata.TopicRecord;
import io.barnabas.protocol.mirror.MirrorFence;
import io.barnabas.protocol.mirror.MirrorTopicState;
import io.barnabas.protocol.wire.ApiMessage;
import io.barnabas.storage.log.LogConfig;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** One leader with a real log copies from a {@link ScriptedSource}, on simulated time. */
abstract class ScriptedMirror {
    static final TopicIdPartition ID = new TopicIdPartition(new Uuid(1, 2), "t", 0);
    static final int FIRST_EPOCH = 1_000_000;

    final SteppedTime time = new SteppedTime();
    final ScriptedSource source = new ScriptedSource(time, ID.topicId());
    private final Cluster cluster = Cluster.withoutReplicas(1, "target");
    final List<StopMirrorRequest> stops = new ArrayList<>();
    private HandRunPartitions partitions;
    MirrorManager mirrors;

    MirroredTopic topic = topicWith(ID.topicId());
    List<Integer> replicas = List.of(1);
    LogConfig config = LogConfig.DEFAULTS;
    long rateBytes;
    boolean confirmsGaps = true;

    @BeforeEach
    void open(@TempDir Path directory) {
        partitions = new HandRunPartitions(directory);
        mirrors = newManager();
    }

    private MirrorManager newManager() {
        return new MirrorManager(new MirrorContext(
                cluster,
                partitions.partitions(),
                (context, request) -> decide((StopMirrorRequest) request),
                (mirror, addresses) -> source,
                time,
                time,
                30_000));
    }

    private CompletionStage<ControllerChannel.Answer> decide(StopMirrorRequest request) {
        if (request.reason().isEmpty()) {
            var change = new MirrorChange(cluster.image(), time.nowMs());
            MirrorStates.noteGap(change, topic, request);
            publish(change.records());
            if (confirmsGaps) {
                return CompletableFuture.completedFuture(new ControllerChannel.Answer(
                        new StopMirrorResponse(), cluster.image().index()));
            }
        } else {
            stops.add(request);
        }
        return CompletableFuture.failedFuture(new IllegalStateException("No controller is active"));
    }

    /** Keeps only the log and the metadata. */
    void restart() {
        mirrors.close();
        source.closed = false;
        mirrors = newManager();
        change(MirrorRecords::touch);
    }

    @AfterEach
    void close() {
        mirrors.close();
        partitions.close();
    }

    static MirroredTopic topicWith(Uuid sourceId) {
        var state = MirrorTopicState.COPYING;
        return new MirroredTopic(
                "t", ID.topicId(), sourceId, state, "", MirrorFence.NONE, false, FIRST_EPOCH, 0, List.of(), List.of());
    }

    void start() {
        publish(List.of(
                new TopicRecord().name("t").topicId(ID.topicId()),
                new PartitionRecord()
                        .partitionId(0)
                        .topicId(ID.topicId())
                        .leader(1)
                        .replicas(replicas)
                        .isr(replicas)));
        lead(FIRST_EPOCH, WriteMode.MIRRORED);
        change(records -> {
            records.source("a:1,b:2", ScriptedSource.CLUSTER_ID, false, "", rateBytes, 1);
            records.put(topic);
        });
    }

    void lead(int epoch, WriteMode mode) {
        var leadership = new Leadership(1, epoch, true, replicas, replicas, epoch).ofCopy(mode, FIRST_EPOCH);
        partitions.partitions().createOrUpdate(ID, leadership, config, 1);
        partitions.runAll();
    }

    void change(Consumer<MirrorRecords> edit) {
        var records = new MirrorRecords(cluster.image().mirror());
        edit.accept(records);
        publish(records.records());
    }

    void publish(List<? extends ApiMessage> records) {
        var change = MetadataChange.of(cluster.image(), records, cluster.image().index() + 1);
        cluster.apply(change);
        mirrors.apply(change);
    }

    void pass(long ms) {
        time.pass(ms, partitions::runAll);
    }

    Partition partition() {
        return partitions.partitions().find(ID.topicPartition());
    }

    LedPartition led() {
        return mirrors.describe(false).topics().get(0).led().get(0);
    }
}
