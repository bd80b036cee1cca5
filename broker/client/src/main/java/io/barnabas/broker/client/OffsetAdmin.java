package io.barnabas.broker.client;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;

import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.DescribeShareGroupOffsetsResponse;
import io.barnabas.protocol.message.MetadataResponse.MetadataResponseTopic;
import io.barnabas.protocol.message.OffsetCommitRequest;
import io.barnabas.protocol.message.OffsetCommitRequest.OffsetCommitRequestPartition;
import io.barnabas.protocol.message.OffsetCommitRequest.OffsetCommitRequestTopic;
import io.barnabas.protocol.message.OffsetCommitResponse;
import io.barnabas.protocol.message.OffsetFetchRequest;
import io.barnabas.protocol.message.OffsetFetchRequest.OffsetFetchRequestGroup;
import io.barnabas.protocol.message.OffsetFetchResponse;
import io.barnabas.protocol.message.OffsetFetchResponse.OffsetFetchResponseGroup;

/** Reads and commits the offsets of many groups. */
public final class OffsetAdmin {
    /** An application with transactions often has one open, but seldom at so many looks in a row. */
    private static final int TRIES = 6;

    private static final int NO_GENERATION = -1;

    private final Client client;
    private final AdminDriver<String> driver;
    private Map<Uuid, String> names;

    OffsetAdmin(Client client, AdminDriver<String> driver) {
        this.client = client;
        this.driver = driver;
    }

    /** Takes the names of all topics, which the caller has just described, and returns this object. */
    public OffsetAdmin knowing(Collection<MetadataResponseTopic> all) {
        names = new HashMap<>();
        all.forEach(topic -> names.put(topic.topicId(), topic.name()));
        return this;
    }

    /** The offsets of groups on some topics. */
    public AdminResults<String, SortedMap<TopicPartition, CommittedPosition>> committed(
            Collection<String> groups, Predicate<String> topics, PendingOffsets pending, long retryMs) {
        Map<String, Integer> tries = new HashMap<>();
        Map<String, SortedMap<TopicPartition, CommittedPosition>> seen = new HashMap<>();
        return driver.<SortedMap<TopicPartition, CommittedPosition>, OffsetFetchResponse>run(
                groups,
                CoordinatorRoutes.GROUPS_AT_ONCE,
                retryMs,
                some -> fetchRequest(some).requireStable(pending != PendingOffsets.TAKE_OLD),
                (asked, response, results) -> {
                    for (var group : response.groups()) {
                        var id = group.groupId();
                        boolean leavesOut =
                                pending == PendingOffsets.LEAVE_OUT && tries.merge(id, 1, Integer::sum) >= TRIES;
                        var offsets = seen.computeIfAbsent(id, first -> new TreeMap<>());
                        results.put(id, read(group, topics, leavesOut, offsets), offsets);
                    }
                });
    }

    private static OffsetFetchRequest fetchRequest(List<String> groups) {
        var all = groups.stream()
                .map(id -> new OffsetFetchRequestGroup().groupId(id).topics(null));
        return new OffsetFetchRequest().groups(all.toList());
    }

    /** Returns the error of the group or of one of its partitions. */
    private short read(
            OffsetFetchResponseGroup group,
            Predicate<String> topics,
            boolean leavesOutPending,
            Map<TopicPartition, CommittedPosition> offsets) {
        short error = group.errorCode();
        for (var topic : group.topics()) {
            var name = topic.name().isEmpty() ? nameOf(topic.topicId()) : topic.name();
            if (name == null || !topics.test(name)) {
                continue;
            }
            for (var one : topic.partitions()) {
                if (one.errorCode() != ErrorCode.NONE.code()) {
                    boolean isLeftOut = leavesOutPending && one.errorCode() == ErrorCode.UNSTABLE_OFFSET_COMMIT.code();
                    error = isLeftOut ? error : one.errorCode();
                } else if (one.committedOffset() >= 0) {
                    offsets.put(
                            new TopicPartition(name, one.partitionIndex()),
                            new CommittedPosition(one.committedOffset(), one.committedLeaderEpoch(), one.metadata()));
                }
            }
        }
        return error;
    }

    /** Null for a topic that has been deleted. */
    private String nameOf(Uuid id) {
        if (names == null) {
            knowing(client.metadata(null).topics());
        }
        return names.get(id);
    }

    /** Where share groups stand, in one attempt. */
    public AdminResults<String, Map<TopicPartition, ShareGroupOffsets.Stored>> ofShareGroups(
            Collection<String> groups) {
        return driver.<Map<TopicPartition, ShareGroupOffsets.Stored>, DescribeShareGroupOffsetsResponse>run(
                groups,
                CoordinatorRoutes.GROUPS_AT_ONCE,
                0,
                ShareGroupOffsets::request,
                (asked, response, results) -> response.groups()
                        .forEach(group ->
                                results.put(group.groupId(), group.errorCode(), ShareGroupOffsets.read(group))));
    }

    /**
     * Commits offsets for groups that have no members.
     *
     * @return the outcome for each group: NONE, or the first error of its partitions
     */
    public Map<String, ErrorCode> commit(
            Map<String, ? extends Map<TopicPartition, CommittedPosition>> offsets, String memberId) {
        var topics = new TreeSet<String>();
        offsets.values().forEach(ofGroup -> ofGroup.keySet().forEach(partition -> topics.add(partition.topic())));
        var layouts = new Topics(client).layouts(topics);
        var outcomes = driver.<ErrorCode, OffsetCommitResponse>run(
                offsets.keySet(),
                1,
                RetryWindow.USUAL_MS,
                one -> commitRequest(one.get(0), offsets.get(one.get(0)), name -> layouts.get(name)
                                .id())
                        .memberId(memberId),
                (one, response, results) -> results.put(one.get(0), firstError(response), ErrorCode.NONE));
        outcomes.found().putAll(outcomes.failed());
        return outcomes.found();
    }

    static OffsetCommitRequest commitRequest(
            String group, Map<TopicPartition, CommittedPosition> offsets, Function<String, Uuid> topicId) {
        var topics = PartitionRequests.byTopic(
                offsets.keySet(),
                each -> new OffsetCommitRequestPartition()
                        .partitionIndex(each.partition())
                        .committedOffset(offsets.get(each).offset())
                        .committedLeaderEpoch(offsets.get(each).epoch())
                        .committedMetadata(offsets.get(each).metadata()),
                (name, parts) -> new OffsetCommitRequestTopic()
                        .name(name)
                        .topicId(topicId.apply(name))
                        .partitions(parts));
        return new OffsetCommitRequest()
                .groupId(group)
                .generationIdOrMemberEpoch(NO_GENERATION)
                .topics(topics);
    }

    static short firstError(OffsetCommitResponse response) {
        return response.topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .map(partition -> partition.errorCode())
                .filter(code -> code != ErrorCode.NONE.code())
                .findFirst()
                .orElse(ErrorCode.NONE.code());
    }
}
