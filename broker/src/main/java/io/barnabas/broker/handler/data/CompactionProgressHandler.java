package io.barnabas.broker.handler.data;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

import io.barnabas.broker.partition.Partitions;
import io.barnabas.broker.request.AbstractHandler;
import io.barnabas.broker.request.Access;
import io.barnabas.broker.request.Cost;
import io.barnabas.broker.request.Ordering;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.CompactionProgressRequest;
import io.barnabas.protocol.message.CompactionProgressRequest.PartitionLimit;
import io.barnabas.protocol.message.CompactionProgressResponse;
import io.barnabas.protocol.message.CompactionProgressResponse.PartitionProgress;
import io.barnabas.storage.compaction.CompactionProgress;
import io.barnabas.storage.compaction.RemovalLimit;

/**
 * API 1006 · CompactionProgress · v0, which is our own. A follower tells its leader how far it has compacted its logs,
 * and learns which tombstones and markers it may remove. ApiVersions lists the API only for other nodes.
 */
public final class CompactionProgressHandler extends AbstractHandler<CompactionProgressRequest> {
    private final Partitions partitions;

    public CompactionProgressHandler(Partitions partitions) {
        super(
                ApiKey.COMPACTION_PROGRESS,
                Access.cluster(AclOperation.CLUSTER_ACTION),
                Cost.PER_ENTRY,
                Ordering.ONE_AT_A_TIME);
        this.partitions = partitions;
    }

    @Override
    public CompletionStage<CompactionProgressResponse> handle(
            RequestContext context, CompactionProgressRequest request) {
        var response = new CompactionProgressResponse();
        request.partitions().forEach(asked -> response.partitions().add(answer(asked)));
        return CompletableFuture.completedFuture(response);
    }

    private PartitionProgress answer(PartitionLimit asked) {
        var partition = partitions.find(new TopicPartition(asked.topicName(), asked.partitionIndex()));
        if (partition == null || !partition.id().topicId().equals(asked.topicId())) {
            return refusal(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        }
        if (partition.isOffline()) {
            return refusal(ErrorCode.KAFKA_STORAGE_ERROR);
        }
        // Read before the epoch is checked, because progress in a later epoch must not count for this one.
        var progress = CompactionProgress.of(partition.log());
        var leadership = partition.leadership();
        if (leadership.local()) {
            return refusal(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        }
        if (leadership.epoch() != asked.leaderEpoch()) {
            boolean isOld = asked.leaderEpoch() < leadership.epoch();
            return refusal(isOld ? ErrorCode.FENCED_LEADER_EPOCH : ErrorCode.UNKNOWN_LEADER_EPOCH);
        }
        partition.removalLimit(
                asked.leaderEpoch(), new RemovalLimit(asked.offset(), asked.markerOffset(), asked.markerHorizonMs()));
        return new PartitionProgress().cleanedOffset(progress.cleanedOffset()).markerOffset(progress.markerOffset());
    }

    private static PartitionProgress refusal(ErrorCode error) {
        return new PartitionProgress().errorCode(error.code());
    }

    @Override
    public CompactionProgressResponse failure(
            RequestContext context, CompactionProgressRequest request, ErrorCode error) {
        return new CompactionProgressResponse().errorCode(error.code());
    }
}
