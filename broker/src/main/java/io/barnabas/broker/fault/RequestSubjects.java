package io.barnabas.broker.fault;

import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

import io.barnabas.broker.handler.data.FetchHandler;
import io.barnabas.broker.request.Handler;
import io.barnabas.protocol.TopicIdPartition;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.AddOffsetsToTxnRequest;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.ConsumerGroupHeartbeatRequest;
import io.barnabas.protocol.message.CreateTopicsRequest;
import io.barnabas.protocol.message.DeleteRecordsRequest;
import io.barnabas.protocol.message.FetchRequest;
import io.barnabas.protocol.message.FindCoordinatorRequest;
import io.barnabas.protocol.message.HeartbeatRequest;
import io.barnabas.protocol.message.JoinGroupRequest;
import io.barnabas.protocol.message.LeaveGroupRequest;
import io.barnabas.protocol.message.ListOffsetsRequest;
import io.barnabas.protocol.message.MetadataRequest;
import io.barnabas.protocol.message.OffsetCommitRequest;
import io.barnabas.protocol.message.OffsetFetchRequest;
import io.barnabas.protocol.message.ProduceRequest;
import io.barnabas.protocol.message.ShareAcknowledgeRequest;
import io.barnabas.protocol.message.ShareFetchRequest;
import io.barnabas.protocol.message.ShareGroupHeartbeatRequest;
import io.barnabas.protocol.message.StreamsGroupHeartbeatRequest;
import io.barnabas.protocol.message.SyncGroupRequest;
import io.barnabas.protocol.message.TxnOffsetCommitRequest;
import io.barnabas.protocol.wire.ApiMessage;

/** Finds the topics, partitions and groups that a request is about. These tables say which selectors an API has. */
final class RequestSubjects {
    private static final int NO_PARTITION = -1;
    private static final byte GROUP_KEY = 0;

    private static final Map<ApiKey, Function<InterceptedRequest, Stream<TopicIdPartition>>> TOPICS =
            new EnumMap<>(ApiKey.class);
    private static final Set<ApiKey> WITH_PARTITIONS = EnumSet.noneOf(ApiKey.class);
    private static final Map<ApiKey, Function<ApiMessage, Stream<String>>> GROUPS = new EnumMap<>(ApiKey.class);

    /** A topic as a request names it. */
    private record NamedTopic(String name, Uuid id, Stream<Integer> partitions) {}

    static {
        TOPICS.put(ApiKey.FETCH, RequestSubjects::fetched);
        WITH_PARTITIONS.add(ApiKey.FETCH);
        withPartitions(
                ApiKey.PRODUCE,
                (ProduceRequest request) -> request.topicData(),
                topic -> named(topic.name(), topic.topicId(), topic.partitionData(), part -> part.index()));
        withPartitions(
                ApiKey.LIST_OFFSETS,
                (ListOffsetsRequest request) -> request.topics(),
                topic -> named(topic.name(), Uuid.ZERO, topic.partitions(), part -> part.partitionIndex()));
        withPartitions(
                ApiKey.OFFSET_COMMIT,
                (OffsetCommitRequest request) -> request.topics(),
                topic -> named(topic.name(), topic.topicId(), topic.partitions(), part -> part.partitionIndex()));
        withPartitions(
                ApiKey.TXN_OFFSET_COMMIT,
                (TxnOffsetCommitRequest request) -> request.topics(),
                topic -> named(topic.name(), topic.topicId(), topic.partitions(), part -> part.partitionIndex()));
        withPartitions(
                ApiKey.DELETE_RECORDS,
                (DeleteRecordsRequest request) -> request.topics(),
                topic -> named(topic.name(), Uuid.ZERO, topic.partitions(), part -> part.partitionIndex()));
        withTopics(
                ApiKey.METADATA,
                (MetadataRequest request) -> request.topics(),
                topic -> named(topic.name(), topic.topicId()));
        withTopics(
                ApiKey.CREATE_TOPICS,
                (CreateTopicsRequest request) -> request.topics(),
                topic -> named(topic.name(), Uuid.ZERO));

        withGroup(ApiKey.JOIN_GROUP, (JoinGroupRequest request) -> request.groupId());
        withGroup(ApiKey.SYNC_GROUP, (SyncGroupRequest request) -> request.groupId());
        withGroup(ApiKey.HEARTBEAT, (HeartbeatRequest request) -> request.groupId());
        withGroup(ApiKey.LEAVE_GROUP, (LeaveGroupRequest request) -> request.groupId());
        withGroup(ApiKey.OFFSET_COMMIT, (OffsetCommitRequest request) -> request.groupId());
        withGroup(ApiKey.ADD_OFFSETS_TO_TXN, (AddOffsetsToTxnRequest request) -> request.groupId());
        withGroup(ApiKey.TXN_OFFSET_COMMIT, (TxnOffsetCommitRequest request) -> request.groupId());
        withGroup(ApiKey.CONSUMER_GROUP_HEARTBEAT, (ConsumerGroupHeartbeatRequest request) -> request.groupId());
        withGroup(ApiKey.STREAMS_GROUP_HEARTBEAT, (StreamsGroupHeartbeatRequest request) -> request.groupId());
        withGroup(ApiKey.SHARE_GROUP_HEARTBEAT, (ShareGroupHeartbeatRequest request) -> request.groupId());
        withGroup(ApiKey.SHARE_FETCH, (ShareFetchRequest request) -> request.groupId());
        withGroup(ApiKey.SHARE_ACKNOWLEDGE, (ShareAcknowledgeRequest request) -> request.groupId());
        GROUPS.put(ApiKey.OFFSET_FETCH, request -> groupsOf((OffsetFetchRequest) request));
        GROUPS.put(ApiKey.FIND_COORDINATOR, request -> groupsOf((FindCoordinatorRequest) request));
    }

    private RequestSubjects() {}

    /** The APIs that have the selector {@code topic}, {@code partition} or {@code group}; empty for any other word. */
    static Set<ApiKey> apisWith(String selector) {
        return switch (selector) {
            case "topic" -> TOPICS.keySet();
            case "partition" -> WITH_PARTITIONS;
            case "group" -> GROUPS.keySet();
            default -> Set.of();
        };
    }

    /** A topic that the request names without partitions has the partition -1. */
    static Stream<TopicIdPartition> partitions(InterceptedRequest request) {
        return TOPICS.getOrDefault(request.context().api(), any -> Stream.empty())
                .apply(request);
    }

    static Stream<String> groups(InterceptedRequest request) {
        return GROUPS.getOrDefault(request.context().api(), any -> Stream.empty())
                .apply(request.message());
    }

    private static Stream<TopicIdPartition> fetched(InterceptedRequest request) {
        Handler<?> handler = request.handler();
        return ((FetchHandler) handler).partitionsOf(request.context(), (FetchRequest) request.message()).stream();
    }

    private static Stream<String> groupsOf(OffsetFetchRequest request) {
        return Stream.concat(
                Stream.of(request.groupId()), request.groups().stream().map(group -> group.groupId()));
    }

    private static Stream<String> groupsOf(FindCoordinatorRequest request) {
        return request.keyType() == GROUP_KEY
                ? Stream.concat(Stream.of(request.key()), request.coordinatorKeys().stream())
                : Stream.empty();
    }

    private static NamedTopic named(String name, Uuid id) {
        return new NamedTopic(name, id, Stream.of(NO_PARTITION));
    }

    private static <P> NamedTopic named(String name, Uuid id, List<P> partitions, Function<P, Integer> index) {
        return new NamedTopic(name, id, partitions.stream().map(index));
    }

    private static <Q, T> void withPartitions(ApiKey api, Function<Q, List<T>> topics, Function<T, NamedTopic> naming) {
        withTopics(api, topics, naming);
        WITH_PARTITIONS.add(api);
    }

    @SuppressWarnings("unchecked") // The API decides the type of the request.
    private static <Q, T> void withTopics(ApiKey api, Function<Q, List<T>> topics, Function<T, NamedTopic> naming) {
        TOPICS.put(api, request -> Stream.ofNullable(topics.apply((Q) request.message()))
                .flatMap(List::stream)
                .map(naming)
                .flatMap(topic -> topic.partitions().map(index -> request.partition(topic.name(), topic.id(), index))));
    }

    @SuppressWarnings("unchecked") // The API decides the type of the request.
    private static <Q> void withGroup(ApiKey api, Function<Q, String> group) {
        GROUPS.put(api, request -> Stream.ofNullable(group.apply((Q) request)));
    }
}
