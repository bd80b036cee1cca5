package io.barnabas.broker.client;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.function.ToLongFunction;

import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.FetchRequest;
import io.barnabas.protocol.message.FetchRequest.FetchPartition;
import io.barnabas.protocol.message.FetchRequest.FetchTopic;
import io.barnabas.protocol.message.ListOffsetsRequest;
import io.barnabas.protocol.message.ListOffsetsRequest.ListOffsetsPartition;
import io.barnabas.protocol.message.ListOffsetsRequest.ListOffsetsTopic;
import io.barnabas.protocol.message.ListOffsetsResponse;

/** The requests about partitions that the admin calls and the consumer share. */
public final class PartitionRequests {
    public static final int NO_EPOCH = -1;

    private static final int CONSUMER = -1;
    private static final int NO_SESSION = -1;

    private PartitionRequests() {}

    /** Makes the list of topics with their partitions that most requests have. It keeps the order. */
    public static <T, P> List<T> byTopic(
            Collection<TopicPartition> partitions,
            Function<TopicPartition, P> partition,
            BiFunction<String, List<P>, T> topic) {
        Map<String, List<P>> grouped = new LinkedHashMap<>();
        for (var each : partitions) {
            grouped.computeIfAbsent(each.topic(), name -> new ArrayList<>()).add(partition.apply(each));
        }
        List<T> topics = new ArrayList<>();
        grouped.forEach((name, parts) -> topics.add(topic.apply(name, parts)));
        return topics;
    }

    public static ListOffsetsRequest listOffsets(
            Collection<TopicPartition> partitions,
            ToLongFunction<TopicPartition> time,
            ToIntFunction<TopicPartition> leaderEpoch,
            boolean committed) {
        var topics = byTopic(
                partitions,
                each -> new ListOffsetsPartition()
                        .partitionIndex(each.partition())
                        .currentLeaderEpoch(leaderEpoch.applyAsInt(each))
                        .timestamp(time.applyAsLong(each)),
                (name, parts) -> new ListOffsetsTopic().name(name).partitions(parts));
        return new ListOffsetsRequest()
                .replicaId(CONSUMER)
                .isolationLevel((byte) (committed ? 1 : 0))
                .topics(topics);
    }

    public static AdminResults<TopicPartition, Long> readOffsets(
            ListOffsetsResponse response, AdminResults<TopicPartition, Long> offsets) {
        for (var topic : response.topics()) {
            for (var answer : topic.partitions()) {
                // Another broker has named this one as the leader, so it has not heard of a new partition yet.
                boolean isBehind = answer.errorCode() == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code();
                short error = isBehind ? ErrorCode.NOT_LEADER_OR_FOLLOWER.code() : answer.errorCode();
                offsets.put(new TopicPartition(topic.name(), answer.partitionIndex()), error, answer.offset());
            }
        }
        return offsets;
    }

    public static FetchRequest fetch(
            Collection<TopicPartition> partitions,
            ToLongFunction<TopicPartition> offset,
            ToIntFunction<TopicPartition> maxBytes,
            Function<String, Uuid> topicId,
            boolean committed) {
        var topics = byTopic(
                partitions,
                each -> new FetchPartition()
                        .partition(each.partition())
                        .fetchOffset(offset.applyAsLong(each))
                        .partitionMaxBytes(maxBytes.applyAsInt(each)),
                (name, parts) -> new FetchTopic()
                        .topic(name)
                        .topicId(topicId.apply(name))
                        .partitions(parts));
        return new FetchRequest()
                .minBytes(1)
                .isolationLevel((byte) (committed ? 1 : 0))
                .sessionEpoch(NO_SESSION)
                .topics(topics);
    }
}
