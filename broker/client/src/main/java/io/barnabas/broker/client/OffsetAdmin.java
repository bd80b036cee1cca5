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

import io.barnabas.broker.client.connection.OlderForm;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.AlterShareGroupOffsetsResponse;
import io.barnabas.protocol.message.ApiKey;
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
import io.barnabas.protocol.mirror.MirrorCommits;

/** Reads and commits the offsets of many groups. */
public final class OffsetAdmin {
    /** An application with transactions often has one open, but seldom at so many looks in a row. */
    private static final int TRIES = 6;

    private static final int NO_GENERATION = -1;

    private final Client client;
    private final AdminDriver<String> driver;

    /** Thousands of groups may read the same partitions, and share these keys. */
    private final Map<TopicPartition, TopicPartition> partitions = new HashMap<>();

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
        return committed(groups, topics, topics, pending, retryMs);
    }

    /** The same, but waits only on the awaited topics. On others, it leaves a pending offset out instead. */
    public AdminResults<String, SortedMap<TopicPartition, CommittedPosition>> committed(
            Collection<String> groups,
            Predicate<String> topics,
            Predicate<String> awaited,
            PendingOffsets pending,
            long retryMs) {
        Map<String, Integer> tries = new HashMap<>();
        Map<String, SortedMap<TopicPartition, CommittedPosition>> seen = new HashMap<>();
        // An old broker takes one group in a request. Many of these are better pipelined.
        boolean oneByOne = groups.size() > CoordinatorRoutes.GROUPS_AT_ONCE
                && !client.supports(ApiKey.OFFSET_FETCH, OlderForm.OFFSET_FETCH_WITH_GROUPS);
        return driver.<SortedMap<TopicPartition, CommittedPosition>, OffsetFetchResponse>run(
                groups,
                oneByOne ? 1 : CoordinatorRoutes.GROUPS_AT_ONCE,
                retryMs,
                some -> fetchRequest(some).requireStable(pending != PendingOffsets.TAKE_OLD),
                (asked, response, results) -> {
                    for (var group : response.groups()) {
                        var id = group.groupId();
                        boolean leavesOut =
                                pending == PendingOffsets.LEAVE_OUT && tries.merge(id, 1, Integer::sum) >= TRIES;
                        var offsets = seen.computeIfAbsent(id, first -> new TreeMap<>());
                        results.put(
                                id, read(group, topics, topic -> leavesOut || !awaited.test(topic), offsets), offsets);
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
            Predicate<String> leavesOutPending,
            Map<TopicPartition, CommittedPosition> offsets) {
        short error = group.errorCode();
        for (var topic : group.topics()) {
            var name = topic.name().isEmpty() ? nameOf(topic.topicId()) : topic.name();
            if (name == null || !topics.test(name)) {
                continue;
            }
            for (var one : topic.partitions()) {
                if (one.errorCode() != ErrorCode.NONE.code()) {
                    boolean isLeftOut =
                            leavesOutPending.test(name) && one.errorCode() == ErrorCode.UNSTABLE_OFFSET_COMMIT.code();
                    error = isLeftOut ? error : one.errorCode();
                } else if (one.committedOffset() >= 0) {
                    offsets.put(
                            partitions.computeIfAbsent(new TopicPartition(name, one.partitionIndex()), first -> first),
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
     * The start offsets of share groups; -1 where a group has subscribed, but has none yet. The error of a partition
     * fails its group if the topic is needed.
     */
    public AdminResults<String, SortedMap<TopicPartition, CommittedPosition>> startOffsets(
            Collection<String> groups, Predicate<String> needed) {
        if (!groups.isEmpty() && !client.supports(ApiKey.DESCRIBE_SHARE_GROUP_OFFSETS, 0)) {
            var results = new AdminResults<String, SortedMap<TopicPartition, CommittedPosition>>();
            groups.forEach(group -> results.failed().put(group, ErrorCode.UNSUPPORTED_VERSION));
            return results;
        }
        return driver.<SortedMap<TopicPartition, CommittedPosition>, DescribeShareGroupOffsetsResponse>run(
                groups,
                CoordinatorRoutes.GROUPS_AT_ONCE,
                RetryWindow.USUAL_MS,
                ShareGroupOffsets::request,
                (asked, response, results) -> response.groups().forEach(group -> {
                    var starts = new TreeMap<TopicPartition, CommittedPosition>();
                    ShareGroupOffsets.read(group)
                            .forEach((partition, stored) -> starts.put(
                                    partition,
                                    stored.start() == null
                                            ? CommittedPosition.NONE
                                            : CommittedPosition.at(stored.start())));
                    results.put(group.groupId(), ShareGroupOffsets.firstError(group, needed), starts);
                }));
    }

    /**
     * Like {@link #commit}, for the start offsets of share groups.
     *
     * @param mark empty, or what a commit of a mirror has as its member id
     */
    public Map<String, ErrorCode> alterStartOffsets(
            Map<String, ? extends Map<TopicPartition, CommittedPosition>> offsets, String mark) {
        var outcomes = driver.<ErrorCode, AlterShareGroupOffsetsResponse>run(
                offsets.keySet(),
                1,
                RetryWindow.USUAL_MS,
                one -> {
                    var starts = offsets.get(one.get(0));
                    var request = ShareGroupOffsets.alterRequest(one.get(0), starts.keySet(), each -> starts.get(each)
                            .offset());
                    return mark.isEmpty() ? request : MirrorCommits.marked(request, mark);
                },
                (one, response, results) ->
                        results.put(one.get(0), ShareGroupOffsets.firstError(response), ErrorCode.NONE));
        outcomes.found().putAll(outcomes.failed());
        return outcomes.found();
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

    public static OffsetCommitRequest commitRequest(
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

    public static short firstError(OffsetCommitResponse response) {
        return response.topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .map(partition -> partition.errorCode())
                .filter(code -> code != ErrorCode.NONE.code())
                .findFirst()
                .orElse(ErrorCode.NONE.code());
    }
}
