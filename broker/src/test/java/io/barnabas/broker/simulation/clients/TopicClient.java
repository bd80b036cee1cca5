package io.barnabas.broker.simulation.clients;

import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;

import io.barnabas.broker.client.consumer.AbortedTransactions;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.DeleteRecordsResponse;
import io.barnabas.protocol.message.DescribeConfigsRequest;
import io.barnabas.protocol.message.DescribeConfigsResponse;
import io.barnabas.protocol.message.FetchResponse;
import io.barnabas.protocol.message.ListOffsetsResponse;
import io.barnabas.protocol.message.OffsetFetchRequest;
import io.barnabas.protocol.message.OffsetFetchResponse;
import io.barnabas.protocol.message.ProduceResponse;
import io.barnabas.protocol.record.RecordBatchBuilder;
import io.barnabas.protocol.record.RecordBatches;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

/** The requests of producers, consumers and admins for a topic with one partition. */
public final class TopicClient {
    public static final short ALL_ACKS = -1;

    /** The last version of Produce and Fetch with topic names. */
    private static final int VERSION = 12;

    private final RoutingClient client;
    private final String topic;
    private final RoutingClient.Route leader;
    private final Target requests;

    public record KeyValue(String key, String value) {}

    /** What a consumer with read_committed has found from one offset to another. */
    public record Consumed(long startOffset, long endOffset, boolean isAtEnd, NavigableMap<Long, KeyValue> records) {}

    public TopicClient(RoutingClient client, String topic) {
        this.client = client;
        this.topic = topic;
        leader = RoutingClient.leaderOf(topic);
        requests = new Target(topic, Uuid.ZERO, 0, null);
    }

    /** Returns the record's offset. A repetition may store the record twice. */
    public CompletableFuture<Long> write(KeyValue record) {
        return write(record, ALL_ACKS);
    }

    public CompletableFuture<Long> write(KeyValue record, short acks) {
        return write(record, acks, new RecordBatchBuilder(), null, error -> false)
                .thenApply(part -> part.baseOffset());
    }

    CompletableFuture<ProduceResponse.PartitionProduceResponse> write(
            KeyValue record,
            short acks,
            RecordBatchBuilder batch,
            String transactionalId,
            Predicate<ErrorCode> isFatal) {
        batch.append(client.events().nowMs(), record.key.getBytes(UTF_8), record.value.getBytes(UTF_8));
        return client.<ProduceResponse>ask(
                        leader,
                        requests.produce(acks, batch).transactionalId(transactionalId),
                        VERSION,
                        response -> part(response).errorCode() == 0
                                || isFatal.test(ErrorCode.of(part(response).errorCode())))
                .thenApply(TopicClient::part);
    }

    /** Has no records if the fetch fails. */
    CompletableFuture<Consumed> poll(long offset) {
        var request = requests.fetch(-1, offset, 1 << 20, true).minBytes(1).maxWaitMs(200);
        request.topics().get(0).topic(topic);
        return client.<FetchResponse>askOnce(
                        leader,
                        request,
                        VERSION,
                        // A throttled response has no partitions.
                        response -> !response.responses().isEmpty()
                                && part(response).errorCode() == 0)
                .thenApply(answer -> answer.map(response -> consume(offset, part(response)))
                        .orElseGet(() -> new Consumed(offset, offset, false, new TreeMap<>())));
    }

    private static Consumed consume(long offset, FetchResponse.PartitionData part) {
        var records = new TreeMap<Long, KeyValue>();
        var aborted = new AbortedTransactions(part.abortedTransactions());
        long next = offset;
        for (var batch : new RecordBatches(part.records().buffer())) {
            if (!aborted.hides(batch) && !batch.isControl()) {
                batch.records()
                        .forEach(record -> records.put(
                                record.offset(),
                                new KeyValue(
                                        UTF_8.decode(record.key()).toString(),
                                        UTF_8.decode(record.value()).toString())));
            }
            next = Math.max(next, batch.nextOffset());
        }
        return new Consumed(offset, next, next >= part.highWatermark(), records.tailMap(offset, true));
    }

    public CompletableFuture<Consumed> readAll() {
        return client.<ListOffsetsResponse>ask(
                        leader,
                        requests.listOffsets(-1, Target.EARLIEST),
                        Target.LIST_VERSION,
                        response -> response.topics().get(0).partitions().get(0).errorCode() == 0)
                .thenApply(
                        response -> response.topics().get(0).partitions().get(0).offset())
                .thenCompose(start -> readOn(new Consumed(start, start, false, new TreeMap<>())));
    }

    private CompletableFuture<Consumed> readOn(Consumed before) {
        return poll(before.endOffset).thenCompose(more -> {
            before.records.putAll(more.records);
            var all = new Consumed(before.startOffset, more.endOffset, more.isAtEnd, before.records);
            if (all.isAtEnd) {
                return completedFuture(all);
            }
            client.log("has read " + topic + " up to " + all.endOffset);
            return client.pause(all.endOffset > before.endOffset ? 0 : 500).thenCompose(due -> readOn(all));
        });
    }

    CompletableFuture<?> tryToDeleteBefore(long offset) {
        return client.<DeleteRecordsResponse>askOnce(
                leader,
                requests.deleteRecords(offset),
                RecordDeleter.VERSION,
                response -> response.topics().get(0).partitions().get(0).errorCode() == 0);
    }

    /** Returns −1 if the group has no offset. */
    public CompletableFuture<Long> committedOffset(String group) {
        var request = new OffsetFetchRequest()
                .groupId(group)
                .topics(List.of(new OffsetFetchRequest.OffsetFetchRequestTopic()
                        .name(topic)
                        .partitionIndexes(List.of(0))));
        return client.<OffsetFetchResponse>ask(
                        new RoutingClient.Route(RoutingClient.Role.GROUP_COORDINATOR, group),
                        request,
                        7,
                        response -> response.errorCode() == 0)
                .thenApply(
                        response -> response.topics().get(0).partitions().get(0).committedOffset());
    }

    public CompletableFuture<Map<String, String>> configs() {
        var request = new DescribeConfigsRequest()
                .resources(List.of(new DescribeConfigsRequest.DescribeConfigsResource()
                        .resourceType(ConfigChanger.TOPIC)
                        .resourceName(topic)
                        .configurationKeys(null)));
        return client.<DescribeConfigsResponse>ask(
                        leader,
                        request,
                        4,
                        response -> response.results().get(0).errorCode() == 0)
                .thenApply(response -> response.results().get(0).configs().stream()
                        .collect(Collectors.toMap(config -> config.name(), config -> String.valueOf(config.value()))));
    }

    private static ProduceResponse.PartitionProduceResponse part(ProduceResponse response) {
        return response.responses().get(0).partitionResponses().get(0);
    }

    private static FetchResponse.PartitionData part(FetchResponse response) {
        return response.responses().get(0).partitions().get(0);
    }
}
