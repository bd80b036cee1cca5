package io.barnabas.broker.client;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.FetchRequest;
import io.barnabas.protocol.message.FetchResponse;
import io.barnabas.protocol.message.FetchResponse.PartitionData;
import io.barnabas.protocol.record.OversizedRecordException;
import io.barnabas.protocol.record.Record;
import io.barnabas.protocol.record.RecordBatches;
import io.barnabas.protocol.record.TimestampType;

/** Reads partitions from their leaders, each from its own position on. */
public final class PartitionReader {
    private static final int MAX_BYTES = 8 << 20;
    private static final int MAX_PARTITION_BYTES = 1 << 20;
    /** The epoch of a request that begins no fetch session. */
    private static final int NO_SESSION = -1;

    /** Receives the records. */
    @FunctionalInterface
    public interface Sink {
        /** @return false to end the poll before this record; the next poll begins with it */
        boolean accept(TopicPartition partition, Record record, TimestampType type);
    }

    private final Client client;
    private final Topics topics;
    private final boolean committed;
    /** The partition that had no records for the longest time comes first, so that none waits for the others forever. */
    private final Map<TopicPartition, Long> positions = new LinkedHashMap<>();

    private final Map<TopicPartition, Integer> leaderEpochs = new HashMap<>();
    private long lastAnswer = System.nanoTime();
    /** Where to continue if an offset no longer exists. */
    private long reset = Topics.EARLIEST;

    private long maxHeapBytes = Long.MAX_VALUE;
    private boolean skipped;

    /** @param committed whether to leave out records of transactions that are open or were aborted */
    public PartitionReader(Client client, Topics topics, boolean committed) {
        this.client = client;
        this.topics = topics;
        this.committed = committed;
    }

    /** Sets where to continue if the next records have been deleted: EARLIEST (the default) or LATEST. */
    public void resetTo(long time) {
        reset = time;
    }

    /**
     * Skips records that take more heap than this, and the later ones of the same batch. A record of a gigabyte, or with
     * millions of empty headers, can be compressed to a megabyte, and would not fit into the memory.
     */
    public void skipAbove(int heapBytes) {
        maxHeapBytes = heapBytes;
    }

    /** Whether records were skipped because of {@link #skipAbove}. */
    public boolean hasSkipped() {
        return skipped;
    }

    /** Adds a partition, or moves to another position. */
    public void seek(TopicPartition partition, long offset) {
        positions.put(partition, offset);
    }

    public void drop(TopicPartition partition) {
        positions.remove(partition);
    }

    /** The offset that comes next, for each partition. */
    public Map<TopicPartition, Long> positions() {
        return positions;
    }

    /** The epoch of the leader that wrote the last batch that was read, for each partition with one. */
    Map<TopicPartition, Integer> leaderEpochs() {
        return leaderEpochs;
    }

    /**
     * Sends one Fetch request to each leader, and passes the records to the sink.
     *
     * @param maxWaitMs how long to wait for new records if there are none
     * @throws ApiException if partitions cannot be read because of a permanent error
     */
    public void poll(int maxWaitMs, Sink sink) {
        if (positions.isEmpty()) {
            Client.sleepBriefly();
            return;
        }
        Map<Integer, FetchRequest> requests = new LinkedHashMap<>();
        Map<Uuid, String> names = new HashMap<>();
        for (var part : topics.byLeader(positions).entrySet()) {
            requests.put(part.getKey(), request(part.getValue(), maxWaitMs));
            part.getValue().keySet().forEach(partition -> names.put(topics.id(partition.topic()), partition.topic()));
        }
        boolean answered = false;
        boolean wanted = true;
        for (var message : topics.askAll(requests).values()) {
            var response = (FetchResponse) message;
            for (var topic : response.responses()) {
                String name = topic.topic().isEmpty() ? names.get(topic.topicId()) : topic.topic();
                for (var data : topic.partitions()) {
                    var partition = new TopicPartition(name, data.partitionIndex());
                    answered |= check(partition, data);
                    wanted = wanted && take(partition, data, sink);
                }
            }
        }
        if (answered) {
            lastAnswer = System.nanoTime();
        } else if (!Client.pause(lastAnswer + client.retryMs() * 1_000_000L)) {
            throw new ApiException(ErrorCode.LEADER_NOT_AVAILABLE, "The leaders of the partitions do not answer.");
        }
    }

    private FetchRequest request(Map<TopicPartition, Long> offsets, int maxWaitMs) {
        Map<String, FetchRequest.FetchTopic> wanted = new LinkedHashMap<>();
        offsets.forEach((partition, offset) -> wanted.computeIfAbsent(
                        partition.topic(),
                        name -> new FetchRequest.FetchTopic().topic(name).topicId(topics.id(name)))
                .partitions()
                .add(new FetchRequest.FetchPartition()
                        .partition(partition.partition())
                        .currentLeaderEpoch(-1)
                        .fetchOffset(offset)
                        .logStartOffset(-1)
                        .partitionMaxBytes(MAX_PARTITION_BYTES)));
        return new FetchRequest()
                .maxWaitMs(maxWaitMs)
                .minBytes(1)
                .maxBytes(MAX_BYTES)
                .isolationLevel((byte) (committed ? 1 : 0))
                .sessionEpoch(NO_SESSION)
                .topics(new ArrayList<>(wanted.values()));
    }

    /** Whether a leader answered for the partition. */
    private boolean check(TopicPartition partition, PartitionData data) {
        var error = ErrorCode.of(data.errorCode());
        if (error == ErrorCode.OFFSET_OUT_OF_RANGE) {
            positions.putAll(topics.offsets(List.of(partition), reset));
        } else if (Topics.isAboutLeaders(error)) {
            topics.forget(partition.topic());
            return false;
        } else if (error != ErrorCode.NONE) {
            throw new ApiException(error, "Partition " + partition + " cannot be read: " + error.message());
        }
        return true;
    }

    private boolean take(TopicPartition partition, PartitionData data, Sink sink) {
        if (data.records() == null || data.records().sizeBytes() == 0 || !positions.containsKey(partition)) {
            return true;
        }
        var aborted = new AbortedTransactions(committed ? data.abortedTransactions() : null);
        long position = positions.remove(partition);
        boolean wanted = true;
        for (var batch : new RecordBatches(data.records().buffer())) {
            if (!aborted.hides(batch) && !batch.isControl()) {
                try (var cursor = batch.cursor()) {
                    cursor.limitHeap(maxHeapBytes);
                    while (wanted && cursor.advance()) {
                        cursor.limitHeap(maxHeapBytes);
                        if (cursor.offset() >= position) {
                            wanted = sink.accept(partition, cursor.record(), batch.timestampType());
                            position = wanted ? cursor.offset() + 1 : cursor.offset();
                        }
                    }
                } catch (OversizedRecordException e) {
                    skipped = true;
                }
            }
            if (!wanted) {
                break;
            }
            position = Math.max(position, batch.nextOffset());
            leaderEpochs.put(partition, batch.partitionLeaderEpoch());
        }
        positions.put(partition, position);
        return wanted;
    }
}
