package io.barnabas.broker.client;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

import io.barnabas.broker.text.Spelling;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.ListOffsetsRequest;
import io.barnabas.protocol.message.ListOffsetsResponse;
import io.barnabas.protocol.message.MetadataResponse.MetadataResponseTopic;
import io.barnabas.protocol.wire.ApiMessage;

/** Caches topics and the leaders of their partitions, and looks them up again when a leader has changed. */
public final class Topics {
    /** The time with which {@link #offsets} returns the first offset of a partition. */
    public static final long EARLIEST = -2;
    /** The time with which {@link #offsets} returns the end of a partition. */
    public static final long LATEST = -1;

    private final Client client;
    private final Map<String, MetadataResponseTopic> known = new HashMap<>();

    public Topics(Client client) {
        this.client = client;
    }

    /** All topics by name, including internal ones. */
    public Map<String, MetadataResponseTopic> all() {
        known.clear();
        client.metadata(null, false).topics().forEach(topic -> known.put(topic.name(), topic));
        return new TreeMap<>(known);
    }

    /**
     * Describes a topic, whether it has leaders or not.
     *
     * @throws ApiException if it does not exist
     */
    public MetadataResponseTopic existing(String name) {
        var topic = client.metadata(List.of(name), false).topics().get(0);
        if (ErrorCode.of(topic.errorCode()) == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) {
            throw missing(name);
        }
        Client.check(topic.errorCode(), null);
        known.put(name, topic);
        return topic;
    }

    /**
     * Waits until each partition of a topic has a leader.
     *
     * @param create whether the topic may be created if it does not exist
     * @throws ApiException with UNKNOWN_TOPIC_OR_PARTITION if it does not exist, or another permanent error
     */
    public MetadataResponseTopic ready(String name, boolean create) {
        long deadline = client.deadline();
        while (true) {
            var topic = client.metadata(List.of(name), create).topics().get(0);
            var error = ErrorCode.of(topic.errorCode());
            if (error == ErrorCode.NONE
                    && topic.partitions().stream().allMatch(partition -> partition.leaderId() >= 0)) {
                known.put(name, topic);
                return topic;
            }
            if (error == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION && !create) {
                throw missing(name);
            }
            boolean isTemporary = error == ErrorCode.NONE
                    || error == ErrorCode.LEADER_NOT_AVAILABLE
                    || error == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
            if (!isTemporary) {
                throw new ApiException(error, "Topic " + name + " cannot be used: " + error.message());
            }
            if (!Client.pause(deadline)) {
                throw new ApiException(
                        error == ErrorCode.NONE ? ErrorCode.LEADER_NOT_AVAILABLE : error,
                        error == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
                                ? "There is no topic " + name + ", and the broker did not create it."
                                : "A partition of topic " + name + " has no leader.");
            }
        }
    }

    /** What to tell somebody who named a topic that does not exist. */
    public ApiException missing(String name) {
        return new ApiException(
                ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                "There is no topic " + name + "." + Spelling.suggestion(name, all().keySet()));
    }

    /** The id of a topic that was described before. */
    Uuid id(String topic) {
        return topic(topic).topicId();
    }

    /** The name of a topic; null if there is none with this id. */
    String name(Uuid id) {
        return named(id)
                .or(() -> {
                    all();
                    return named(id);
                })
                .orElse(null);
    }

    private Optional<String> named(Uuid id) {
        return known.values().stream()
                .filter(topic -> topic.topicId().equals(id))
                .map(MetadataResponseTopic::name)
                .findFirst();
    }

    int leader(TopicPartition partition) {
        return topic(partition.topic()).partitions().stream()
                .filter(candidate -> candidate.partitionIndex() == partition.partition())
                .findFirst()
                .orElseThrow(() -> new ApiException(
                        ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                        "Topic " + partition.topic() + " has no partition " + partition.partition() + "."))
                .leaderId();
    }

    private MetadataResponseTopic topic(String name) {
        var topic = known.get(name);
        return topic == null ? ready(name, false) : topic;
    }

    /** Removes a topic from the cache, so that its leaders are looked up again. */
    void forget(String topic) {
        known.remove(topic);
    }

    /** Sorts partitions by their leaders. */
    <T> Map<Integer, Map<TopicPartition, T>> byLeader(Map<TopicPartition, T> partitions) {
        Map<Integer, Map<TopicPartition, T>> leaders = new TreeMap<>();
        partitions.forEach((partition, value) -> leaders.computeIfAbsent(leader(partition), id -> new LinkedHashMap<>())
                .put(partition, value));
        return leaders;
    }

    /**
     * Looks up offsets.
     *
     * @param time milliseconds since 1970, {@link #EARLIEST} or {@link #LATEST}
     * @return the offset of the first record that is not older; −1 if there is none
     */
    public Map<TopicPartition, Long> offsets(Collection<TopicPartition> partitions, long time) {
        Map<TopicPartition, Long> times = new LinkedHashMap<>();
        partitions.forEach(partition -> times.put(partition, time));
        return offsets(times, false);
    }

    /**
     * Looks up offsets with a time for each partition.
     *
     * @param committed whether the end of a partition means its last stable offset
     */
    public Map<TopicPartition, Long> offsets(Map<TopicPartition, Long> times, boolean committed) {
        Map<TopicPartition, Long> found = new TreeMap<>();
        Map<TopicPartition, Long> left = new LinkedHashMap<>(times);
        long deadline = client.deadline();
        while (!left.isEmpty()) {
            ErrorCode error = ErrorCode.LEADER_NOT_AVAILABLE;
            Map<Integer, ListOffsetsRequest> requests = new TreeMap<>();
            byLeader(left).forEach((leader, part) -> requests.put(leader, listOffsets(part, committed)));
            for (var response : askAll(requests).values()) {
                for (var topic : ((ListOffsetsResponse) response).topics()) {
                    for (var answer : topic.partitions()) {
                        var partition = new TopicPartition(topic.name(), answer.partitionIndex());
                        if (answer.errorCode() == ErrorCode.NONE.code()) {
                            found.put(partition, answer.offset());
                            left.remove(partition);
                        } else {
                            error = ErrorCode.of(answer.errorCode());
                            forget(topic.name());
                        }
                    }
                }
            }
            if (!left.isEmpty() && (!isAboutLeaders(error) || !Client.pause(deadline))) {
                throw new ApiException(
                        error, "The offsets of " + left.keySet() + " were not found: " + error.message());
            }
        }
        return found;
    }

    private static ListOffsetsRequest listOffsets(Map<TopicPartition, Long> times, boolean committed) {
        Map<String, ListOffsetsRequest.ListOffsetsTopic> topics = new LinkedHashMap<>();
        times.forEach((partition, time) -> topics.computeIfAbsent(
                        partition.topic(), name -> new ListOffsetsRequest.ListOffsetsTopic().name(name))
                .partitions()
                .add(new ListOffsetsRequest.ListOffsetsPartition()
                        .partitionIndex(partition.partition())
                        .currentLeaderEpoch(-1)
                        .timestamp(time)));
        return new ListOffsetsRequest()
                .replicaId(-1)
                .isolationLevel((byte) (committed ? 1 : 0))
                .topics(new ArrayList<>(topics.values()));
    }

    /** Whether the error of a partition may go away if its leader is looked up again. */
    static boolean isAboutLeaders(ErrorCode error) {
        return switch (error) {
            case NOT_LEADER_OR_FOLLOWER,
                    LEADER_NOT_AVAILABLE,
                    FENCED_LEADER_EPOCH,
                    UNKNOWN_LEADER_EPOCH,
                    OFFSET_NOT_AVAILABLE,
                    REPLICA_NOT_AVAILABLE,
                    KAFKA_STORAGE_ERROR,
                    UNKNOWN_TOPIC_OR_PARTITION,
                    UNKNOWN_TOPIC_ID,
                    INCONSISTENT_TOPIC_ID -> true;
            default -> false;
        };
    }

    /**
     * Sends a request to each of several brokers and collects the responses. A broker that does not answer is left out,
     * and the leaders of its partitions are looked up again.
     */
    public Map<Integer, ApiMessage> askAll(Map<Integer, ? extends ApiMessage> requests) {
        Map<Integer, Connection> asked = new LinkedHashMap<>();
        requests.forEach((node, request) -> {
            var connection = connection(node);
            if (connection != null) {
                try {
                    connection.send(request);
                    asked.put(node, connection);
                } catch (IOException e) {
                    lost(connection, e);
                }
            }
        });
        Map<Integer, ApiMessage> responses = new LinkedHashMap<>();
        asked.forEach((node, connection) -> {
            try {
                responses.put(node, connection.receive());
            } catch (IOException e) {
                lost(connection, e);
            }
        });
        return responses;
    }

    /** Null if the broker cannot be reached. */
    private Connection connection(int node) {
        try {
            return client.node(node);
        } catch (ApiException e) {
            known.clear();
            return null;
        }
    }

    private void lost(Connection connection, IOException cause) {
        client.lost(connection, cause);
        known.clear();
    }
}
