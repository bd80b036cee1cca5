package io.barnabas.broker.share.letters;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

import io.barnabas.broker.partition.Leadership;
import io.barnabas.broker.partition.Partitions;
import io.barnabas.broker.peer.Lane;
import io.barnabas.broker.peer.Peers;
import io.barnabas.broker.time.Timer;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.ProduceRequest;
import io.barnabas.protocol.message.ProduceResponse;
import io.barnabas.protocol.wire.RecordBytes;
import io.barnabas.storage.log.AppendOrigin;
import io.barnabas.storage.log.AppendResult;

/** Appends a batch with acks=all, to a partition of this broker or of another. One attempt. Any thread. */
public final class LetterProducer {
    private static final int COMMIT_MS = 10_000;
    private static final int TRAVEL_MS = 5_000;

    private final Partitions partitions;
    private final Peers peers;
    private final Timer timer;

    public LetterProducer(Partitions partitions, Peers peers, Timer timer) {
        this.partitions = partitions;
        this.peers = peers;
        this.timer = timer;
    }

    /** Returns a stage that completes with NONE once the batch is committed, and never exceptionally. */
    CompletionStage<ErrorCode> produce(
            TopicPartition to, Uuid topicId, Leadership leader, DeadLetterRecords.Batch batch) {
        return leader.local() ? append(to, topicId, batch) : send(to, topicId, leader.leaderId(), batch);
    }

    private CompletionStage<ErrorCode> append(TopicPartition to, Uuid topicId, DeadLetterRecords.Batch batch) {
        var done = new CompletableFuture<ErrorCode>();
        var worker = partitions.ownerOf(to);
        var deadline = timer.schedule(COMMIT_MS, () -> done.complete(ErrorCode.REQUEST_TIMED_OUT));
        worker.execute(() -> {
            var partition = partitions.find(to);
            if (partition == null || !partition.id().topicId().equals(topicId)) {
                done.complete(ErrorCode.NOT_LEADER_OR_FOLLOWER);
                return;
            }
            int sizeBytes = batch.bytes().remaining();
            var result = partition.append(
                    batch.bytes(), AppendOrigin.CLIENT, true, partition.clock().nowMs(), done::complete);
            if (result instanceof AppendResult.Rejected rejected) {
                partition.telemetry().appendFailed(rejected.error(), sizeBytes);
                done.complete(rejected.error());
            } else {
                partition.telemetry().appended(batch.count(), sizeBytes);
            }
        });
        return done.whenComplete((error, failure) -> deadline.cancel());
    }

    private CompletionStage<ErrorCode> send(
            TopicPartition to, Uuid topicId, int leaderId, DeadLetterRecords.Batch batch) {
        var data =
                new ProduceRequest.PartitionProduceData().index(to.partition()).records(RecordBytes.of(batch.bytes()));
        var request = new ProduceRequest()
                .acks((short) -1)
                .timeoutMs(COMMIT_MS)
                .topicData(List.of(new ProduceRequest.TopicProduceData()
                        .name(to.topic())
                        .topicId(topicId)
                        .partitionData(List.of(data))));
        return peers.<ProduceResponse>send(leaderId, Lane.DEAD_LETTERS, request, COMMIT_MS + TRAVEL_MS)
                .thenApply(response -> ErrorCode.of(
                        response.responses().get(0).partitionResponses().get(0).errorCode()))
                .exceptionally(failure -> ErrorCode.NETWORK_EXCEPTION);
    }
}
