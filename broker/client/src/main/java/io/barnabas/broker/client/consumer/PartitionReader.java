package io.barnabas.broker.client.consumer;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

import io.barnabas.broker.client.AdminResults;
import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.ErrorCategories;
import io.barnabas.broker.client.LeaderCache;
import io.barnabas.broker.client.PartitionRequests;
import io.barnabas.broker.client.TopicLayout;
import io.barnabas.broker.client.Topics;
import io.barnabas.broker.client.connection.ClientNetwork;
import io.barnabas.broker.client.connection.InFlightRequest;
import io.barnabas.broker.client.connection.NodeConnections.Lane;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.FetchRequest;
import io.barnabas.protocol.message.FetchResponse;
import io.barnabas.protocol.message.FetchResponse.PartitionData;
import io.barnabas.protocol.message.ListOffsetsResponse;
import io.barnabas.protocol.record.Record;
import io.barnabas.protocol.record.TimestampType;
import io.barnabas.protocol.wire.ApiMessage;

/**
 * Reads partitions from their leaders, each from its own position on. Each leader has its own request under way, so a
 * partition whose leader is missing or silent only holds up itself. A topic that was deleted and created again is read
 * from its first record.
 */
public final class PartitionReader implements RecordSource {

    /** Receives the records. */
    @FunctionalInterface
    public interface Sink {
        /** Takes a record, or returns false to end the poll before it; the next poll then begins with it. */
        boolean accept(TopicPartition partition, Record record, TimestampType type);
    }

    private record Request(
            InFlightRequest<ApiMessage> exchange, Map<TopicPartition, ReadPosition> asked, Map<Uuid, String> names) {}

    private final Client client;
    private final LeaderCache leaders;
    private final ReaderSettings settings;
    /** The partition that had no records for the longest time comes first, so that none waits for the others forever. */
    private final Map<TopicPartition, ReadPosition> positions = new LinkedHashMap<>();

    private final Map<Integer, Request> byLeader = new LinkedHashMap<>();

    private Consumer<String> jumpListener = sentence -> {};

    public PartitionReader(Client client, Topics topics, ReaderSettings settings) {
        this.client = client;
        this.settings = settings;
        leaders = new LeaderCache(client, topics);
    }

    /** Lets brokers create the topics that are read, if their configuration allows that. */
    public void allowCreation() {
        leaders.allowCreation();
    }

    /** @param listener gets a sentence before a poll skips or repeats records, because its next offset is gone. It may throw */
    public void onJump(Consumer<String> listener) {
        jumpListener = listener;
    }

    private void beforeJump(ReadPosition position, String reason) {
        if (position.hasOffset()) {
            jumpListener.accept(
                    position.partition() + " cannot be read from offset " + position.offset() + ": " + reason);
        }
    }

    /** Adds a partition, or moves to another offset. */
    public void seek(TopicPartition partition, long offset) {
        put(ReadPosition.atOffset(client.clock(), partition, offset));
    }

    /** Adds a partition, or moves to a time as for {@link Topics#offsets}; to the end if all records are older. */
    public void seekToTime(TopicPartition partition, long time) {
        put(ReadPosition.atTime(client.clock(), partition, time));
    }

    /** Moves to where the settings want a partition without a valid offset to go on. */
    void reset(TopicPartition partition) {
        if (settings.reset() == null) {
            throw new ApiException(
                    ErrorCode.OFFSET_OUT_OF_RANGE,
                    "There is no valid offset for " + partition + ", and auto.offset.reset is none.");
        }
        seekToTime(partition, settings.reset().getAsLong());
    }

    private void put(ReadPosition position) {
        leaders.watch(position.partition().topic());
        positions.put(position.partition(), position);
    }

    public void drop(TopicPartition partition) {
        positions.remove(partition);
    }

    /** The partitions that are read. */
    public Set<TopicPartition> partitions() {
        return new TreeSet<>(positions.keySet());
    }

    /** Whether the records of a partition have been read up to an offset. */
    public boolean hasReached(TopicPartition partition, long offset) {
        return positions.get(partition).offset() >= offset;
    }

    /** How long ago a leader last answered for a partition. */
    public long silenceMs(TopicPartition partition) {
        return positions.get(partition).silenceMs();
    }

    /** Whether the leader's last attempt to read a partition has failed at a disk or the object store. */
    public boolean storageFails(TopicPartition partition) {
        return positions.get(partition).storageFails();
    }

    ReadPosition position(TopicPartition partition) {
        return positions.get(partition);
    }

    LeaderCache leaders() {
        return leaders;
    }

    @Override
    public void poll(int maxWaitMs, Sink sink) {
        var end = client.clock().deadlineIn(maxWaitMs);
        int updates = leaders.updates();
        leaders.advance();
        boolean wasAnswered = collect(sink);
        while (!wasAnswered && leaders.updates() == updates) {
            ask(maxWaitMs);
            client.network().poll(Math.max(1, end.leftMs(ClientNetwork.TICK_MS)));
            leaders.advance();
            wasAnswered = collect(sink) || end.hasPassed();
        }
    }

    private void ask(int maxWaitMs) {
        Map<Integer, List<ReadPosition>> ready = new HashMap<>();
        for (var position : List.copyOf(positions.values())) {
            int leader = position.canAsk() ? leader(position) : TopicLayout.NO_LEADER;
            if (leader != TopicLayout.NO_LEADER && !byLeader.containsKey(leader)) {
                ready.computeIfAbsent(leader, id -> new ArrayList<>()).add(position);
            }
        }
        ready.forEach((leader, part) -> ask(leader, part, maxWaitMs));
    }

    private int leader(ReadPosition position) {
        var partition = position.partition();
        var layout = leaders.layouts().get(partition.topic());
        if (layout != null && layout.error() != ErrorCode.NONE && !ErrorCategories.isTemporary(layout.error())) {
            throw Topics.unusable(partition.topic(), layout.error());
        }
        if (layout != null && layout.exists() && !position.belongsTo(layout.id())) {
            beforeJump(position, "its topic was deleted and created again.");
            seekToTime(partition, Topics.EARLIEST);
            return TopicLayout.NO_LEADER;
        }
        return leaders.of(partition);
    }

    private void ask(int leader, List<ReadPosition> ready, int maxWaitMs) {
        Map<TopicPartition, Long> times = new LinkedHashMap<>();
        ready.stream()
                .filter(position -> !position.hasOffset())
                .forEach(position -> times.put(position.partition(), position.time()));
        Map<TopicPartition, ReadPosition> asked = new LinkedHashMap<>();
        Map<Uuid, String> names = new HashMap<>();
        for (var position : ready) {
            if (times.isEmpty() || !position.hasOffset()) {
                position.asked();
                asked.put(position.partition(), position);
                names.put(id(position.partition().topic()), position.partition().topic());
            }
        }
        var request = times.isEmpty()
                ? fetch(ready, maxWaitMs)
                : PartitionRequests.listOffsets(
                        times.keySet(), times::get, any -> PartitionRequests.NO_EPOCH, settings.committed());
        int responseMs = (int) Math.min(Integer.MAX_VALUE, (long) client.responseMs() + maxWaitMs);
        byLeader.put(
                leader, new Request(client.nodes().to(leader, Lane.RECORDS).send(request, responseMs), asked, names));
    }

    private Uuid id(String topic) {
        return leaders.layouts().get(topic).id();
    }

    private FetchRequest fetch(List<ReadPosition> ready, int maxWaitMs) {
        Map<TopicPartition, Long> offsets = new LinkedHashMap<>();
        ready.forEach(position -> offsets.put(position.partition(), position.offset()));
        return PartitionRequests.fetch(
                        offsets.keySet(),
                        offsets::get,
                        any -> settings.maxPartitionBytes(),
                        this::id,
                        settings.committed())
                .maxWaitMs(maxWaitMs)
                .maxBytes(settings.maxBytes());
    }

    /** Handles the oldest request that is done, and returns whether there was one. */
    private boolean collect(Sink sink) {
        var done = byLeader.values().stream()
                .filter(request -> request.exchange().isDone())
                .findFirst();
        done.ifPresent(request -> handle(request, sink));
        return done.isPresent();
    }

    private void handle(Request request, Sink sink) {
        byLeader.values().remove(request);
        request.asked().values().removeIf(position -> !position.equals(positions.get(position.partition())));
        try {
            var failure = request.exchange().failure();
            if (failure != null && ErrorCategories.isTemporary(failure.error())) {
                return;
            }
            if (request.exchange().response() instanceof FetchResponse records) {
                take(request, records, sink);
            } else {
                var offsets = (ListOffsetsResponse) request.exchange().response();
                take(request, PartitionRequests.readOffsets(offsets, new AdminResults<>()));
            }
        } finally {
            for (var position : request.asked().values()) {
                if (position.missed()) {
                    leaders.doubt();
                }
            }
        }
    }

    private void take(Request request, AdminResults<TopicPartition, Long> offsets) {
        offsets.failed().forEach(PartitionReader::requireTemporary);
        offsets.found().forEach((partition, offset) -> {
            var position = request.asked().get(partition);
            if (position != null && offset >= 0) {
                position.answered();
                position.found(offset);
            } else if (position != null && position.time() >= 0) {
                position.answered();
                seekToTime(partition, Topics.LATEST);
            }
        });
    }

    private void take(Request request, FetchResponse response, Sink sink) {
        boolean isWanted = true;
        for (var topic : response.responses()) {
            String name = topic.topic().isEmpty() ? request.names().get(topic.topicId()) : topic.topic();
            for (var data : topic.partitions()) {
                var position = request.asked().get(new TopicPartition(name, data.partitionIndex()));
                if (position != null && hasRecords(position, data) && isWanted) {
                    positions.remove(position.partition());
                    positions.put(position.partition(), position);
                    isWanted = position.take(data, settings, sink);
                }
            }
        }
    }

    private boolean hasRecords(ReadPosition position, PartitionData data) {
        var error = ErrorCode.of(data.errorCode());
        if (error == ErrorCode.NONE) {
            boolean hasRecords = data.records() != null && data.records().sizeBytes() > 0;
            position.fetched(!hasRecords && position.offset() < data.highWatermark());
            return hasRecords;
        }
        if (error == ErrorCode.KAFKA_STORAGE_ERROR) {
            position.storageFailed();
        }
        if (error == ErrorCode.OFFSET_OUT_OF_RANGE) {
            beforeJump(position, "the records there were deleted, or the log ends before it.");
            reset(position.partition());
        } else {
            requireTemporary(position.partition(), error);
        }
        return false;
    }

    private static void requireTemporary(TopicPartition partition, ErrorCode error) {
        if (!ErrorCategories.isTemporary(error)) {
            var advice = error == ErrorCode.CORRUPT_MESSAGE ? " `barnabas damage list` shows the damage." : "";
            throw new ApiException(error, "Partition " + partition + " cannot be read: " + error.message() + advice);
        }
    }
}
