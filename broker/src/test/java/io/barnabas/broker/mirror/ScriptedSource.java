package io.barnabas.broker.mirror;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

import io.barnabas.broker.peer.Lane;
import io.barnabas.broker.peer.PeerException;
import io.barnabas.broker.peer.Peers;
import io.barnabas.broker.testing.ReusedBuffer;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.ApiVersionsResponse;
import io.barnabas.protocol.message.FetchRequest;
import io.barnabas.protocol.message.FetchResponse;
import io.barnabas.protocol.message.ListOffsetsRequest;
import io.barnabas.protocol.message.ListOffsetsResponse;
import io.barnabas.protocol.message.MetadataRequest;
import io.barnabas.protocol.message.MetadataResponse;
import io.barnabas.protocol.message.OffsetForLeaderEpochRequest;
import io.barnabas.protocol.message.OffsetForLeaderEpochResponse;
import io.barnabas.protocol.record.RecordBatch;
import io.barnabas.protocol.wire.ApiMessage;
import io.barnabas.protocol.wire.RecordBytes;

/** Two brokers with the partition t-0, which broker 0 leads. They answer like Kafka 2.8 without fetch sessions. */
final class ScriptedSource implements Peers {
    static final String CLUSTER_ID = "source";

    final List<ByteBuffer> batches = new ArrayList<>();
    /** The first offset of each leader epoch. */
    final TreeMap<Integer, Long> epochs = new TreeMap<>();

    final Set<Integer> down = new HashSet<>();
    /** The nodes whose metadata lacks the topic. */
    final Set<Integer> ignorant = new HashSet<>();

    Uuid topicId;
    long start;
    long end;
    short newestFetch = 12;
    int throttleTimeMs;
    List<Integer> brokerIds = List.of(0, 1);
    boolean mayRead = true;
    boolean servesDebugger = true;
    /** Of the next records. */
    long timestampMs = SourceBatches.TIMESTAMP_MS;
    /** A Fetch that does not wait so long gets no records, as from remote storage. */
    int readMs;
    /** What a search by timestamp answers. */
    ErrorCode searchError = ErrorCode.NONE;

    int fetches;
    int epochQuestions;
    boolean closed;

    private final SteppedTime time;

    ScriptedSource(SteppedTime time, Uuid topicId) {
        this.time = time;
        this.topicId = topicId;
        epochs.put(0, 0L);
    }

    void write(int batchCount, int recordsEach) {
        for (int i = 0; i < batchCount; i++) {
            batches.add(SourceBatches.batch(end, recordsEach, epochs.lastKey(), timestampMs));
            end += recordsEach;
        }
    }

    @Override
    @SuppressWarnings("unchecked")
    public <R extends ApiMessage> CompletionStage<R> send(int nodeId, Lane lane, ApiMessage request, long timeoutMs) {
        var answer = new CompletableFuture<R>();
        long waitMs = 1;
        if (request instanceof FetchRequest fetch) {
            if (newestFetch < 12 && fetch.topics().get(0).partitions().get(0).lastFetchedEpoch() >= 0) {
                return CompletableFuture.failedFuture(new PeerException("This version has no such field", false));
            }
            fetches++;
            boolean hasAll = fetch.topics().get(0).partitions().get(0).fetchOffset() == end;
            waitMs += hasAll && mayRead ? fetch.maxWaitMs() : Math.min(readMs, fetch.maxWaitMs());
        }
        time.schedule(waitMs, () -> {
            if (closed || down.contains(nodeId)) {
                answer.completeExceptionally(new PeerException("Node " + nodeId + " is down", false));
            } else {
                answer.complete((R) answer(nodeId, request));
            }
        });
        return answer;
    }

    @Override
    public CompletionStage<Void> fetch(
            int nodeId,
            int connection,
            FetchRequest request,
            long timeoutMs,
            Function<FetchResponse, CompletionStage<Void>> use) {
        return Peers.super.fetch(nodeId, connection, request, timeoutMs, response -> ReusedBuffer.after(response, use));
    }

    private ApiMessage answer(int nodeId, ApiMessage request) {
        if (request instanceof MetadataRequest) {
            return metadata(nodeId);
        }
        if (request instanceof FetchRequest fetch) {
            var topic = new FetchResponse.FetchableTopicResponse().topic("t").partitions(List.of(read(fetch)));
            return new FetchResponse().throttleTimeMs(throttleTimeMs).responses(List.of(topic));
        }
        if (request instanceof ListOffsetsRequest list) {
            var partition = find(list.topics().get(0).partitions().get(0).timestamp());
            if (list.replicaId() == -2 && !servesDebugger) {
                partition.errorCode(ErrorCode.INVALID_REQUEST.code());
            }
            var topic = new ListOffsetsResponse.ListOffsetsTopicResponse().name("t");
            return new ListOffsetsResponse().topics(List.of(topic.partitions(List.of(partition))));
        }
        if (request instanceof OffsetForLeaderEpochRequest ask) {
            epochQuestions++;
            int epoch = epochs.floorKey(ask.topics().get(0).partitions().get(0).leaderEpoch());
            var partition = new OffsetForLeaderEpochResponse.EpochEndOffset().leaderEpoch(epoch);
            var topic = new OffsetForLeaderEpochResponse.OffsetForLeaderTopicResult().topic("t");
            return new OffsetForLeaderEpochResponse()
                    .topics(List.of(topic.partitions(List.of(partition.endOffset(endOf(epoch))))));
        }
        var fetch = new ApiVersionsResponse.ApiVersion().apiKey(ApiKey.FETCH.id());
        return new ApiVersionsResponse()
                .apiKeys(List.of(
                        fetch.maxVersion(newestFetch),
                        new ApiVersionsResponse.ApiVersion()
                                .apiKey(ApiKey.OFFSET_FETCH.id())
                                .maxVersion((short) 7),
                        new ApiVersionsResponse.ApiVersion()
                                .apiKey(ApiKey.METADATA.id())
                                .maxVersion((short) 11),
                        new ApiVersionsResponse.ApiVersion()
                                .apiKey(ApiKey.OFFSET_FOR_LEADER_EPOCH.id())
                                .maxVersion((short) 4)));
    }

    private ListOffsetsResponse.ListOffsetsPartitionResponse find(long timestamp) {
        var found = new ListOffsetsResponse.ListOffsetsPartitionResponse();
        if (timestamp < 0) {
            return found.offset(timestamp == -1 ? end : start);
        }
        return found.errorCode(searchError.code())
                .offset(batches.stream()
                        .map(batch -> new RecordBatch().wrap(batch, 0))
                        .filter(batch -> batch.maxTimestamp() >= timestamp)
                        .mapToLong(RecordBatch::baseOffset)
                        .findFirst()
                        .orElse(-1));
    }

    private MetadataResponse metadata(int nodeId) {
        var response = new MetadataResponse().clusterId(CLUSTER_ID);
        for (int id : brokerIds) {
            response.brokers().add(new MetadataResponse.MetadataResponseBroker().nodeId(id));
        }
        var topic = new MetadataResponse.MetadataResponseTopic().name("t");
        if (ignorant.contains(nodeId)) {
            topic.errorCode(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code());
        } else {
            var partition = new MetadataResponse.MetadataResponsePartition().leaderEpoch(epochs.lastKey());
            topic.topicId(topicId).partitions(List.of(partition));
        }
        return response.topics(List.of(topic));
    }

    private long endOf(int epoch) {
        var next = epochs.higherEntry(epoch);
        return next == null ? end : next.getValue();
    }

    private FetchResponse.PartitionData read(FetchRequest request) {
        var asked = request.topics().get(0).partitions().get(0);
        var data = new FetchResponse.PartitionData().highWatermark(end).logStartOffset(start);
        if (!mayRead) {
            return data.errorCode(ErrorCode.TOPIC_AUTHORIZATION_FAILED.code());
        }
        if (asked.currentLeaderEpoch() != epochs.lastKey()) {
            return data.errorCode(ErrorCode.FENCED_LEADER_EPOCH.code());
        }
        if (asked.lastFetchedEpoch() >= 0) {
            int epoch = epochs.floorKey(asked.lastFetchedEpoch());
            if (epoch < asked.lastFetchedEpoch() || endOf(epoch) < asked.fetchOffset()) {
                data.divergingEpoch().epoch(epoch).endOffset(endOf(epoch));
                return data;
            }
        }
        if (asked.fetchOffset() < start || asked.fetchOffset() > end) {
            return data.errorCode(ErrorCode.OFFSET_OUT_OF_RANGE.code());
        }
        var sent = new ArrayList<ByteBuffer>();
        int room = Math.min(request.maxBytes(), asked.partitionMaxBytes());
        boolean sends = throttleTimeMs == 0 && readMs <= (request.minBytes() > 0 ? request.maxWaitMs() : 0);
        for (var batch : batches) {
            if (sends && new RecordBatch().wrap(batch, 0).lastOffset() >= asked.fetchOffset()) {
                room -= batch.remaining();
                if (room < 0 && !sent.isEmpty()) {
                    break;
                }
                sent.add(batch);
            }
        }
        return data.records(RecordBytes.of(SourceBatches.join(sent)));
    }

    @Override
    public void close() {
        closed = true;
    }
}
