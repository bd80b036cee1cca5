package io.barnabas.broker.client;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.InitProducerIdRequest;
import io.barnabas.protocol.message.InitProducerIdResponse;
import io.barnabas.protocol.message.ProduceRequest;
import io.barnabas.protocol.message.ProduceResponse;
import io.barnabas.protocol.message.ProduceResponse.PartitionProduceResponse;
import io.barnabas.protocol.record.Compression;
import io.barnabas.protocol.record.Header;
import io.barnabas.protocol.record.RecordBatch;
import io.barnabas.protocol.record.RecordBatchBuilder;
import io.barnabas.protocol.wire.ApiMessage;
import io.barnabas.protocol.wire.RecordBytes;

/**
 * Writes records to a topic. It collects a batch for each partition and sends them together when one is full, or at
 * {@link #flush}. With {@code acks=all} the producer is idempotent: a batch that is sent again after a lost connection is
 * not written twice.
 */
public final class TopicWriter {
    /** The leader responds when all in-sync replicas have the records. */
    public static final int ACKS_ALL = -1;
    /** The key determines the partition. Records without a key are spread over all partitions. */
    public static final int ANY_PARTITION = -1;

    /**
     * The settings of a writer.
     *
     * @param acks 0, 1 or {@link #ACKS_ALL}
     * @param partition the partition of all records; or {@link #ANY_PARTITION}
     * @param batchBytes a batch with this many bytes of keys and values is full
     */
    public record Settings(int acks, Compression compression, int partition, int batchBytes) {}

    private static final Set<ErrorCode> TEMPORARY = EnumSet.of(
            ErrorCode.NOT_ENOUGH_REPLICAS, ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND, ErrorCode.REQUEST_TIMED_OUT);

    private final Client client;
    private final Topics topics;
    private final String topic;
    private final Settings settings;
    private final int partitions;
    private final Map<TopicPartition, RecordBatchBuilder> open = new HashMap<>();
    private final Map<TopicPartition, Integer> sizesBytes = new HashMap<>();
    private final Map<TopicPartition, Integer> sequences = new HashMap<>();

    private InitProducerIdResponse producer;
    private int withoutKey;
    private long acknowledged;

    /** Waits until the topic can be written to. A broker may create it, if its configuration allows that. */
    public TopicWriter(Client client, Topics topics, String topic, Settings settings) {
        this.client = client;
        this.topics = topics;
        this.topic = topic;
        this.settings = settings;
        partitions = topics.ready(topic, true).partitions().size();
        if (settings.partition() >= partitions) {
            throw new ApiException(
                    ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                    "Topic " + topic + " has " + partitions + " partitions, so there is no partition "
                            + settings.partition() + ".");
        }
        withoutKey = ThreadLocalRandom.current().nextInt(partitions);
    }

    /** How many records the brokers have acknowledged; with {@code acks=0} how many were sent. */
    public long acknowledged() {
        return acknowledged;
    }

    /**
     * Adds a record, and sends all batches if one is full.
     *
     * @param key null for none
     * @param value null for a tombstone
     */
    public void add(ByteBuffer key, ByteBuffer value, List<Header> headers) {
        var partition = new TopicPartition(topic, choose(key));
        open.computeIfAbsent(partition, this::newBatch).append(System.currentTimeMillis(), key, value, headers);
        int sizeBytes = (key == null ? 0 : key.remaining()) + (value == null ? 0 : value.remaining());
        if (sizesBytes.merge(partition, sizeBytes, Integer::sum) >= settings.batchBytes()) {
            flush();
        }
    }

    private int choose(ByteBuffer key) {
        if (settings.partition() >= 0) {
            return settings.partition();
        }
        return key == null ? withoutKey : KeyHash.partition(key, partitions);
    }

    private RecordBatchBuilder newBatch(TopicPartition partition) {
        var batch = new RecordBatchBuilder().compression(settings.compression());
        if (settings.acks() != ACKS_ALL) {
            return batch;
        }
        if (producer == null) {
            producer = client.ask(new InitProducerIdRequest()
                    .transactionalId(null)
                    .transactionTimeoutMs(Client.REQUEST_TIMEOUT_MS)
                    .producerId(RecordBatch.NO_PRODUCER_ID)
                    .producerEpoch(RecordBatch.NO_PRODUCER_EPOCH));
            Client.check(producer.errorCode(), null);
        }
        return batch.producer(producer.producerId(), producer.producerEpoch(), sequences.getOrDefault(partition, 0));
    }

    /**
     * Sends the records that were added, and waits until they are acknowledged.
     *
     * @throws ApiException if a broker refuses a batch. The batch is dropped; others are not affected
     */
    public void flush() {
        Map<TopicPartition, ByteBuffer> unsent = new TreeMap<>();
        Map<TopicPartition, Integer> counts = new HashMap<>();
        open.forEach((partition, batch) -> {
            counts.put(partition, batch.count());
            unsent.put(partition, batch.build());
        });
        open.clear();
        sizesBytes.clear();
        // The next records without a key go to the next partition.
        withoutKey = (withoutKey + 1) % partitions;

        ApiException refused = null;
        String lastError = "";
        long beginNanos = System.nanoTime();
        long deadline = client.deadline();
        while (!unsent.isEmpty()) {
            for (var answer : send(unsent).entrySet()) {
                var partition = answer.getKey();
                var error = ErrorCode.of(answer.getValue().errorCode());
                if (error == ErrorCode.NONE || error == ErrorCode.DUPLICATE_SEQUENCE_NUMBER) {
                    unsent.remove(partition);
                    acknowledged += counts.get(partition);
                    sequences.merge(partition, counts.get(partition), RecordBatch::sequenceAfter);
                } else if (Topics.isAboutLeaders(error) || TEMPORARY.contains(error)) {
                    topics.forget(partition.topic());
                    lastError = " The last error: " + reason(answer.getValue());
                } else {
                    unsent.remove(partition);
                    refused = refusal(partition, answer.getValue());
                }
            }
            if (!unsent.isEmpty() && !Client.pause(deadline)) {
                throw new ApiException(
                        ErrorCode.REQUEST_TIMED_OUT,
                        "The leaders of " + unsent.keySet() + " did not acknowledge the records within "
                                + TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - beginNanos) + " s." + lastError);
            }
        }
        if (refused != null) {
            throw refused;
        }
    }

    private static ApiException refusal(TopicPartition partition, PartitionProduceResponse answer) {
        var error = ErrorCode.of(answer.errorCode());
        String why = reason(answer);
        return new ApiException(error, "The broker refused records for " + partition + ": " + why);
    }

    private static String reason(PartitionProduceResponse answer) {
        return answer.errorMessage() == null ? ErrorCode.of(answer.errorCode()).message() : answer.errorMessage();
    }

    private Map<TopicPartition, PartitionProduceResponse> send(Map<TopicPartition, ByteBuffer> batches) {
        Map<Integer, ProduceRequest> requests = new TreeMap<>();
        topics.byLeader(batches).forEach((leader, part) -> requests.put(leader, request(part)));
        Map<TopicPartition, PartitionProduceResponse> answers = new HashMap<>();
        if (settings.acks() == 0) {
            requests.forEach(this::sendOnly);
            batches.keySet().forEach(partition -> answers.put(partition, new PartitionProduceResponse()));
            return answers;
        }
        for (ApiMessage response : topics.askAll(requests).values()) {
            for (var written : ((ProduceResponse) response).responses()) {
                written.partitionResponses()
                        .forEach(answer -> answers.put(new TopicPartition(topic, answer.index()), answer));
            }
        }
        return answers;
    }

    private void sendOnly(int leader, ProduceRequest request) {
        var connection = client.node(leader);
        try {
            connection.send(request);
            connection.expectNoResponse();
        } catch (IOException e) {
            throw client.lost(connection, e);
        }
    }

    private ProduceRequest request(Map<TopicPartition, ByteBuffer> batches) {
        var data = new ProduceRequest.TopicProduceData().name(topic).topicId(topics.id(topic));
        batches.forEach((partition, batch) -> data.partitionData()
                .add(new ProduceRequest.PartitionProduceData()
                        .index(partition.partition())
                        .records(RecordBytes.of(batch))));
        return new ProduceRequest()
                .acks((short) settings.acks())
                .timeoutMs(Math.min(client.retryMs(), Client.REQUEST_TIMEOUT_MS))
                .topicData(List.of(data));
    }
}
