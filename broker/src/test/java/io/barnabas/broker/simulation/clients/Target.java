package io.barnabas.broker.simulation.clients;

import java.util.List;

import io.barnabas.broker.simulation.checkers.PartitionHistory;
import io.barnabas.protocol.TopicIdPartition;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.DeleteRecordsRequest;
import io.barnabas.protocol.message.FetchRequest;
import io.barnabas.protocol.message.ListOffsetsRequest;
import io.barnabas.protocol.message.OffsetForLeaderEpochRequest;
import io.barnabas.protocol.message.ProduceRequest;
import io.barnabas.protocol.record.RecordBatchBuilder;
import io.barnabas.protocol.wire.RecordBytes;

/** A partition that clients use. */
public record Target(String topic, Uuid topicId, int partition, PartitionHistory history, RecordFormat format) {
    /** The first version that has topic ids. */
    public static final int PRODUCE_VERSION = 13;
    /** Likewise. */
    public static final int FETCH_VERSION = 13;

    static final int LIST_VERSION = 8;
    static final int EPOCH_VERSION = 4;
    static final long EARLIEST = -2;

    static final long LATEST = -1;

    public Target(String topic, Uuid topicId, int partition, PartitionHistory history) {
        this(topic, topicId, partition, history, RecordFormat.PLAIN);
    }

    public TopicIdPartition id() {
        return new TopicIdPartition(topicId, topic, partition);
    }

    public FetchRequest fetch(int leaderEpoch, long offset, int maxBytes, boolean readsCommitted) {
        var request = new FetchRequest()
                .replicaId(-1)
                .maxBytes(1 << 20)
                .isolationLevel((byte) (readsCommitted ? 1 : 0))
                .sessionEpoch(-1);
        var fetched = new FetchRequest.FetchTopic().topicId(topicId);
        fetched.partitions()
                .add(new FetchRequest.FetchPartition()
                        .partition(partition)
                        .currentLeaderEpoch(leaderEpoch)
                        .lastFetchedEpoch(-1)
                        .logStartOffset(-1)
                        .fetchOffset(offset)
                        .partitionMaxBytes(maxBytes));
        request.topics().add(fetched);
        return request;
    }

    /** Asks where the records of an earlier epoch end. */
    OffsetForLeaderEpochRequest endOfEpoch(int leaderEpoch, int earlierEpoch) {
        var asked = new OffsetForLeaderEpochRequest.OffsetForLeaderPartition()
                .partition(partition)
                .currentLeaderEpoch(leaderEpoch)
                .leaderEpoch(earlierEpoch);
        return new OffsetForLeaderEpochRequest()
                .replicaId(-1)
                .topics(List.of(new OffsetForLeaderEpochRequest.OffsetForLeaderTopic()
                        .topic(topic)
                        .partitions(List.of(asked))));
    }

    DeleteRecordsRequest deleteRecords(long offset) {
        var request = new DeleteRecordsRequest().timeoutMs(10_000);
        request.topics()
                .add(new DeleteRecordsRequest.DeleteRecordsTopic()
                        .name(topic)
                        .partitions(List.of(new DeleteRecordsRequest.DeleteRecordsPartition()
                                .partitionIndex(partition)
                                .offset(offset))));
        return request;
    }

    ListOffsetsRequest listOffsets(int leaderEpoch, long timestampMs) {
        var request = new ListOffsetsRequest().replicaId(-1);
        request.topics()
                .add(new ListOffsetsRequest.ListOffsetsTopic()
                        .name(topic)
                        .partitions(List.of(new ListOffsetsRequest.ListOffsetsPartition()
                                .partitionIndex(partition)
                                .currentLeaderEpoch(leaderEpoch)
                                .timestamp(timestampMs))));
        return request;
    }

    /** @param producerId −1 for a producer that is not idempotent */
    public ProduceRequest produce(
            long nowMs, short acks, long producerId, short epoch, int sequence, List<String> values) {
        var batch = new RecordBatchBuilder();
        if (producerId >= 0) {
            batch.producer(producerId, epoch, sequence);
        }
        return produce(nowMs, acks, batch, values);
    }

    /** For one batch of a transaction. */
    public ProduceRequest produce(
            long nowMs, String transactionalId, long producerId, short epoch, int sequence, List<String> values) {
        var batch =
                new RecordBatchBuilder().producer(producerId, epoch, sequence).transactional();
        return produce(nowMs, (short) -1, batch, values).transactionalId(transactionalId);
    }

    private ProduceRequest produce(long nowMs, short acks, RecordBatchBuilder batch, List<String> values) {
        format.append(batch, nowMs, values);
        return produce(acks, batch);
    }

    public ProduceRequest produce(short acks, RecordBatchBuilder batch) {
        var request = new ProduceRequest().acks(acks).timeoutMs(30_000);
        var data = new ProduceRequest.TopicProduceData().name(topic).topicId(topicId);
        data.partitionData()
                .add(new ProduceRequest.PartitionProduceData().index(partition).records(RecordBytes.of(batch.build())));
        request.topicData().add(data);
        return request;
    }
}
