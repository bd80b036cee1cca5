package io.barnabas.broker.simulation.clients;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

import io.barnabas.broker.client.consumer.AbortedTransactions;
import io.barnabas.broker.simulation.Site;
import io.barnabas.broker.simulation.machines.SimulatedTime;
import io.barnabas.harness.migration.ObservedRecord;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.FetchRequest;
import io.barnabas.protocol.message.FetchResponse;
import io.barnabas.protocol.message.ListOffsetsRequest;
import io.barnabas.protocol.message.ListOffsetsResponse;
import io.barnabas.protocol.record.RecordBatch;
import io.barnabas.protocol.record.RecordBatches;
import io.barnabas.protocol.wire.RecordBytes;

import static java.nio.charset.StandardCharsets.UTF_8;

/** Reads records as a consumer with read_committed does. */
public final class CommittedFetch {
    static final int VERSION = 12;
    static final int MAX_BYTES = 1 << 20;

    private CommittedFetch() {}

    static FetchRequest request(TopicPartition place, long offset) {
        var partition = new FetchRequest.FetchPartition()
                .partition(place.partition())
                .fetchOffset(offset)
                .partitionMaxBytes(MAX_BYTES);
        var topic = new FetchRequest.FetchTopic().topic(place.topic()).partitions(List.of(partition));
        return new FetchRequest().isolationLevel((byte) 1).topics(List.of(topic));
    }

    static SortedMap<Long, ObservedRecord> records(TopicPartition place, FetchResponse response) {
        var data = response.responses().get(0).partitions().get(0);
        return records(place, data.records(), new AbortedTransactions(data.abortedTransactions())::hides);
    }

    static SortedMap<Long, ObservedRecord> records(
            TopicPartition place, RecordBytes bytes, Predicate<RecordBatch> isAborted) {
        var records = new TreeMap<Long, ObservedRecord>();
        for (var batch : new RecordBatches(bytes.buffer())) {
            if (!isAborted.test(batch) && !batch.isControl()) {
                batch.records()
                        .forEach(record -> records.put(
                                record.offset(),
                                new ObservedRecord(
                                        place.topic(),
                                        place.partition(),
                                        UTF_8.decode(record.value()).toString())));
            }
        }
        return records;
    }

    static long nextOffset(long fetched, FetchResponse response) {
        long next = fetched;
        var data = response.responses().get(0).partitions().get(0);
        for (var batch : new RecordBatches(data.records().buffer())) {
            next = batch.nextOffset();
        }
        return next;
    }

    /** The whole partition, once no transaction is open. */
    public static List<ObservedRecord> all(SimulatedTime time, Site site, TopicPartition place) {
        var earliest = new ListOffsetsRequest.ListOffsetsPartition()
                .partitionIndex(place.partition())
                .timestamp(-2);
        var topic =
                new ListOffsetsRequest.ListOffsetsTopic().name(place.topic()).partitions(List.of(earliest));
        ListOffsetsResponse listed = site.ask(
                () -> site.rumouredLeader(place),
                new ListOffsetsRequest().replicaId(-1).topics(List.of(topic)),
                4);
        long[] next = {listed.topics().get(0).partitions().get(0).offset()};
        var all = new ArrayList<ObservedRecord>();
        time.poll(place + " is read to its end", () -> {
            FetchResponse response = site.ask(() -> site.rumouredLeader(place), request(place, next[0]), VERSION);
            all.addAll(records(place, response).tailMap(next[0]).values());
            var data = response.responses().get(0).partitions().get(0);
            next[0] = nextOffset(next[0], response);
            return next[0] >= data.highWatermark();
        });
        return all;
    }
}
