package io.barnabas.broker.handler.data;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;

import io.barnabas.broker.controlplane.Cluster;
import io.barnabas.broker.job.CompletableFutures;
import io.barnabas.broker.partition.Partition;
import io.barnabas.broker.partition.PartitionReads;
import io.barnabas.broker.partition.Partitions;
import io.barnabas.broker.partition.WriteMode;
import io.barnabas.broker.request.AbstractHandler;
import io.barnabas.broker.request.Access;
import io.barnabas.broker.request.Cost;
import io.barnabas.broker.request.Ordering;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.broker.request.ResourceType;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.ListOffsetsRequest;
import io.barnabas.protocol.message.ListOffsetsRequest.ListOffsetsPartition;
import io.barnabas.protocol.message.ListOffsetsRequest.ListOffsetsTopic;
import io.barnabas.protocol.message.ListOffsetsResponse;
import io.barnabas.protocol.message.ListOffsetsResponse.ListOffsetsPartitionResponse;
import io.barnabas.protocol.message.ListOffsetsResponse.ListOffsetsTopicResponse;
import io.barnabas.protocol.record.CorruptRecordsException;
import io.barnabas.protocol.tier.TierPointer;
import io.barnabas.protocol.wire.ApiMessage;
import io.barnabas.storage.file.StorageException;
import io.barnabas.storage.log.PartitionLog;
import io.barnabas.storage.log.TimestampOffset;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * API 2 · ListOffsets · v1–11.
 *
 * <p>Negative timestamps ask for special offsets: -1 the end, -2 the start, -3 (v7) the record with the largest
 * timestamp, -4 (v8) the start of the local log, -5 (v9) the end of the tiered log, -6 (v11) the first offset that is
 * not tiered yet. A search in the object store holds no thread.
 *
 * <p>For a moment after its election, a leader may not know the high watermark. It then responds with
 * OFFSET_NOT_AVAILABLE, or below v5 with LEADER_NOT_AVAILABLE (KIP-207).
 */
public final class ListOffsetsHandler extends AbstractHandler<ListOffsetsRequest> {
    private static final Logger LOG = LoggerFactory.getLogger(ListOffsetsHandler.class);
    private static final long LATEST = -1;
    private static final long EARLIEST = -2;
    private static final long MAX_TIMESTAMP = -3;
    private static final long EARLIEST_LOCAL = -4;
    private static final long LATEST_TIERED = -5;
    private static final long EARLIEST_PENDING_UPLOAD = -6;
    private static final int CONSUMER = -1;
    private static final int DEBUGGING_CONSUMER = -2;
    private static final byte READ_COMMITTED = 1;
    private static final short FIRST_EPOCH_VERSION = 4;
    private static final short FIRST_NOT_AVAILABLE_VERSION = 5;

    private final Partitions partitions;
    private final Cluster cluster;
    private final Executor readers;

    /** @param readers runs lookups by timestamp, because they read from the disk */
    public ListOffsetsHandler(Partitions partitions, Cluster cluster, Executor readers) {
        super(ApiKey.LIST_OFFSETS, Access.PER_RESOURCE.repeatable(), Cost.PER_ENTRY, Ordering.ONE_AT_A_TIME);
        this.partitions = partitions;
        this.cluster = cluster;
        this.readers = readers;
    }

    @Override
    public CompletionStage<ListOffsetsResponse> handle(RequestContext context, ListOffsetsRequest request) {
        return readsRecords(request)
                ? CompletableFuture.completedFuture(request).thenComposeAsync(same -> answer(context, request), readers)
                : answer(context, request);
    }

    private static boolean readsRecords(ListOffsetsRequest request) {
        for (var topic : request.topics()) {
            for (var partition : topic.partitions()) {
                if (partition.timestamp() >= 0 || partition.timestamp() == MAX_TIMESTAMP) {
                    return true;
                }
            }
        }
        return false;
    }

    private CompletionStage<ListOffsetsResponse> answer(RequestContext context, ListOffsetsRequest request) {
        var twice = duplicates(request);
        var refused = new HashSet<TopicPartition>();
        var response = new ListOffsetsResponse();
        var hidden = new ArrayList<ListOffsetsTopicResponse>();
        var searches = new ArrayList<CompletableFuture<Runnable>>();
        for (var topic : request.topics()) {
            if (!context.allows(AclOperation.DESCRIBE, ResourceType.TOPIC, topic.name())) {
                hidden.add(failed(topic, ErrorCode.TOPIC_AUTHORIZATION_FAILED));
                continue;
            }
            var answered = new ListOffsetsTopicResponse().name(topic.name());
            for (var partition : topic.partitions()) {
                var name = new TopicPartition(topic.name(), partition.partitionIndex());
                if (!twice.contains(name)) {
                    add(answered.partitions(), list(context.apiVersion(), request, name, partition), searches);
                } else if (refused.add(name)) {
                    answered.partitions().add(failed(partition, ErrorCode.INVALID_REQUEST));
                }
            }
            response.topics().add(answered);
        }
        response.topics().addAll(hidden);
        return CompletableFutures.inOrder(searches).thenApply(results -> {
            results.forEach(Runnable::run);
            return response;
        });
    }

    /** A search that goes on keeps its place. It yields the step that fills this in, once all have ended. */
    private static void add(
            List<ListOffsetsPartitionResponse> answers,
            CompletableFuture<ListOffsetsPartitionResponse> answer,
            List<CompletableFuture<Runnable>> searches) {
        int place = answers.size();
        var known = answer.getNow(null);
        answers.add(known);
        if (known == null) {
            searches.add(answer.thenApply(found -> () -> answers.set(place, found)));
        }
    }

    private static Set<TopicPartition> duplicates(ListOffsetsRequest request) {
        var seen = new HashSet<TopicPartition>();
        var twice = new HashSet<TopicPartition>();
        for (var topic : request.topics()) {
            for (var partition : topic.partitions()) {
                var name = new TopicPartition(topic.name(), partition.partitionIndex());
                if (!seen.add(name)) {
                    twice.add(name);
                }
            }
        }
        return twice;
    }

    private CompletableFuture<ListOffsetsPartitionResponse> list(
            short version, ListOffsetsRequest request, TopicPartition name, ListOffsetsPartition asked) {
        Partition partition = partitions.find(name);
        var refusal = supported(asked.timestamp(), version)
                ? refusal(request, name, partition, asked)
                : ErrorCode.UNSUPPORTED_VERSION;
        if (refusal != ErrorCode.NONE) {
            return CompletableFuture.completedFuture(failed(asked, refusal));
        }
        try {
            return find(partition, request, asked.timestamp())
                    .handle((found, failure) -> failure == null
                            ? found(version, request, partition, asked, found)
                            : failed(partition, asked, CompletableFutures.unwrap(failure)))
                    .toCompletableFuture();
        } catch (StorageException | CorruptRecordsException e) {
            return CompletableFuture.completedFuture(failed(partition, asked, e));
        }
    }

    private ErrorCode refusal(
            ListOffsetsRequest request, TopicPartition name, Partition partition, ListOffsetsPartition asked) {
        if (partitions.isOffline(name)) {
            return ErrorCode.KAFKA_STORAGE_ERROR;
        }
        if (partition == null) {
            return cluster.contains(name) ? ErrorCode.NOT_LEADER_OR_FOLLOWER : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
        }
        var leadership = partition.leadership();
        ErrorCode epochCheck = leadership.check(asked.currentLeaderEpoch());
        if (epochCheck != ErrorCode.NONE) {
            return epochCheck;
        }
        return leadership.local() || request.replicaId() == DEBUGGING_CONSUMER
                ? ErrorCode.NONE
                : ErrorCode.NOT_LEADER_OR_FOLLOWER;
    }

    private static ListOffsetsPartitionResponse found(
            short version,
            ListOffsetsRequest request,
            Partition partition,
            ListOffsetsPartition asked,
            TimestampOffset found) {
        if (request.replicaId() == CONSUMER && isUnknown(partition, asked.timestamp(), found)) {
            return failed(
                    asked,
                    version >= FIRST_NOT_AVAILABLE_VERSION
                            ? ErrorCode.OFFSET_NOT_AVAILABLE
                            : ErrorCode.LEADER_NOT_AVAILABLE);
        }
        var answer =
                failed(asked, ErrorCode.NONE).timestamp(found.timestampMs()).offset(found.offset());
        if (version >= FIRST_EPOCH_VERSION) {
            answer.leaderEpoch(found.leaderEpoch());
        }
        return answer;
    }

    private static ListOffsetsPartitionResponse failed(
            Partition partition, ListOffsetsPartition asked, Throwable cause) {
        LOG.debug("The offset of {} for timestamp {} cannot be found", partition, asked.timestamp(), cause);
        if (cause instanceof CorruptRecordsException) {
            return failed(asked, PartitionReads.errorForDamage(partition));
        }
        return failed(
                asked, cause instanceof TimeoutException ? ErrorCode.REQUEST_TIMED_OUT : ErrorCode.KAFKA_STORAGE_ERROR);
    }

    private static boolean supported(long timestampMs, short version) {
        if (timestampMs >= EARLIEST) {
            return true;
        }
        if (timestampMs == MAX_TIMESTAMP) {
            return version >= 7;
        }
        if (timestampMs == EARLIEST_LOCAL) {
            return version >= 8;
        }
        if (timestampMs == LATEST_TIERED) {
            return version >= 9;
        }
        return timestampMs == EARLIEST_PENDING_UPLOAD && version >= 11;
    }

    /**
     * Whether the leader cannot respond yet, because it does not know the high watermark after its election. It can
     * always return the log start offset, and offsets of records that are certainly committed.
     */
    private static boolean isUnknown(Partition partition, long timestampMs, TimestampOffset found) {
        boolean isSearch = timestampMs >= 0 || timestampMs == MAX_TIMESTAMP;
        return (timestampMs == LATEST || isSearch && found.offset() < 0) && partition.isCommitUnknown();
    }

    private static CompletionStage<TimestampOffset> find(
            Partition partition, ListOffsetsRequest request, long timestampMs) throws StorageException {
        var view = partition.log().view();
        boolean consumer = request.replicaId() == CONSUMER;
        long limit = !consumer
                ? view.logEndOffset()
                : request.isolationLevel() == READ_COMMITTED ? view.lastStableOffset() : view.highWatermark();
        if (timestampMs < 0 && timestampMs != MAX_TIMESTAMP) {
            return CompletableFuture.completedFuture(special(partition, timestampMs, limit));
        }
        var search = timestampMs == MAX_TIMESTAMP
                ? PartitionReads.offsetOfMaxTimestamp(partition, request.timeoutMs())
                : PartitionReads.offsetForTimestamp(partition, timestampMs, request.timeoutMs());
        return search.thenApply(found -> found.offset() < limit ? found : TimestampOffset.NONE);
    }

    private static TimestampOffset special(Partition partition, long timestampMs, long limit) {
        var log = partition.log();
        if (timestampMs == LATEST) {
            // The next records of a copy have epochs of its source, and a client's position must not be above them.
            var leadership = partition.leadership();
            int epoch =
                    leadership.mode() == WriteMode.MIRRORED ? log.epochAt(limit).orElse(-1) : leadership.epoch();
            return new TimestampOffset(-1, limit, epoch);
        }
        if (timestampMs == EARLIEST) {
            return withEpoch(log, log.view().logStartOffset());
        }
        if (timestampMs == EARLIEST_LOCAL) {
            return withEpoch(log, log.view().localStartOffset());
        }
        var tier = partition.tier();
        var pointer = tier == null ? TierPointer.NONE : tier.pointer();
        if (timestampMs == LATEST_TIERED) {
            return pointer.hasRecords() ? withEpoch(log, pointer.endOffset() - 1) : TimestampOffset.NONE;
        }
        // As in Kafka, only a record that the client can read counts as pending.
        long pending = Math.max(pointer.endOffset(), log.view().logStartOffset());
        return tier != null && pending < limit ? withEpoch(log, pending) : TimestampOffset.NONE;
    }

    private static TimestampOffset withEpoch(PartitionLog log, long offset) {
        return new TimestampOffset(-1, offset, log.epochAt(offset).orElse(-1));
    }

    private static ListOffsetsPartitionResponse failed(ListOffsetsPartition asked, ErrorCode error) {
        return new ListOffsetsPartitionResponse()
                .partitionIndex(asked.partitionIndex())
                .errorCode(error.code())
                .timestamp(-1)
                .offset(-1);
    }

    @Override
    public ApiMessage failure(RequestContext context, ListOffsetsRequest request, ErrorCode error) {
        var response = new ListOffsetsResponse();
        request.topics().forEach(topic -> response.topics().add(failed(topic, error)));
        return response;
    }

    private static ListOffsetsTopicResponse failed(ListOffsetsTopic topic, ErrorCode error) {
        var failed = new ListOffsetsTopicResponse().name(topic.name());
        topic.partitions().forEach(partition -> failed.partitions().add(failed(partition, error)));
        return failed;
    }
}
