package io.barnabas.broker.web;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

import io.barnabas.broker.client.AnyGroups;
import io.barnabas.broker.client.GroupDescription;
import io.barnabas.broker.client.GroupOffsets;
import io.barnabas.broker.client.ShareOffsets;
import io.barnabas.broker.client.ShareProgress;
import io.barnabas.broker.client.Topics;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.DescribeShareGroupOffsetsRequest;
import io.barnabas.protocol.message.DescribeShareGroupOffsetsResponse;
import io.barnabas.protocol.message.ListGroupsRequest;
import io.barnabas.protocol.message.ListGroupsResponse;
import io.barnabas.protocol.message.ListGroupsResponse.ListedGroup;
import io.barnabas.protocol.message.NodeReportRequest;
import io.barnabas.protocol.message.NodeReportResponse;
import io.barnabas.protocol.message.NodeReportResponse.GroupRebalance;
import io.barnabas.protocol.message.OffsetFetchRequest;
import io.barnabas.protocol.message.OffsetFetchResponse;

/** Reads the groups of every kind, with their lag and their rebalances. */
final class Groups {
    private static final int NO_EPOCH = -1;
    private static final int MAX_REBALANCES = 100;

    private Groups() {}

    static Object all(Parameters parameters, ClusterReader cluster) {
        Map<Integer, List<ListedGroup>> byCoordinator = new TreeMap<>();
        cluster.<ListGroupsResponse>askBrokers(new ListGroupsRequest())
                .forEach((broker, response) -> byCoordinator.put(broker, response.groups()));
        var committed = committed(cluster, ids(byCoordinator, false));
        var lags = shareLags(cluster, ids(byCoordinator, true));
        var ends = cluster.offsets(cluster.metadata().topics(), Topics.LATEST);
        committed.forEach((group, offsets) -> {
            Map<TopicPartition, Long> behind = new HashMap<>();
            offsets.forEach((partition, offset) -> behind.put(partition, lag(offset, ends.get(partition))));
            lags.put(group, behind);
        });
        List<Object> listed = new ArrayList<>();
        byCoordinator.forEach((broker, groups) -> {
            for (var group : groups) {
                var behind = lags.getOrDefault(group.groupId(), Map.of());
                long lag = behind.values().stream().mapToLong(Long::longValue).sum();
                var topics = new TreeSet<String>();
                behind.keySet().forEach(partition -> topics.add(partition.topic()));
                listed.add(Answer.of(
                        "id", group.groupId(),
                        "state", group.groupState(),
                        "protocol", AnyGroups.protocol(group),
                        "coordinator", broker,
                        "topics", topics,
                        "partitions", behind.size(),
                        "lag", lag));
            }
        });
        var reports = cluster.<NodeReportResponse>askBrokers(new NodeReportRequest().maxRebalances(MAX_REBALANCES));
        return Answer.of("groups", listed, "rebalances", rebalances(reports.values()));
    }

    /** Never negative, although a committed offset may be higher than the end after an unclean leader election. */
    private static long lag(long committed, Long end) {
        return end == null ? 0 : Math.max(0, end - committed);
    }

    /** The ids of the share groups, or of the other groups, for each coordinator that has any. */
    private static Map<Integer, List<String>> ids(
            Map<Integer, List<ListedGroup>> byCoordinator, boolean ofShareGroups) {
        Map<Integer, List<String>> ids = new TreeMap<>();
        byCoordinator.forEach((broker, groups) -> groups.stream()
                .filter(group -> group.groupType().equals(GroupDescription.SHARE) == ofShareGroups)
                .forEach(group ->
                        ids.computeIfAbsent(broker, none -> new ArrayList<>()).add(group.groupId())));
        return ids;
    }

    /** Gets the lag of share groups in each of their partitions, with one request to each coordinator. */
    private static Map<String, Map<TopicPartition, Long>> shareLags(
            ClusterReader cluster, Map<Integer, List<String>> byCoordinator) {
        Map<Integer, DescribeShareGroupOffsetsRequest> requests = new TreeMap<>();
        byCoordinator.forEach((broker, groups) -> requests.put(broker, ShareOffsets.request(groups)));
        Map<String, Map<TopicPartition, Long>> lags = new HashMap<>();
        Map<Integer, DescribeShareGroupOffsetsResponse> responses = cluster.ask(requests);
        Map<Integer, List<String>> postponed = new TreeMap<>();
        for (var response : responses.entrySet()) {
            for (var group : response.getValue().groups()) {
                if (isPostponed(group.errorCode())) {
                    postponed
                            .computeIfAbsent(response.getKey(), none -> new ArrayList<>())
                            .add(group.groupId());
                    continue;
                }
                Map<TopicPartition, Long> behind = new HashMap<>();
                ShareOffsets.read(group)
                        .forEach((partition, stored) -> behind.put(partition, stored.lag() == null ? 0 : stored.lag()));
                lags.put(group.groupId(), behind);
            }
        }
        if (!lags.isEmpty() && !postponed.isEmpty()) {
            lags.putAll(shareLags(cluster, postponed));
        }
        return lags;
    }

    /** A coordinator answers this for the groups that do not fit into its response. */
    private static boolean isPostponed(short errorCode) {
        return errorCode == ErrorCode.COORDINATOR_LOAD_IN_PROGRESS.code();
    }

    /** Gets the committed offsets of groups, with one request to each coordinator. */
    private static Map<String, Map<TopicPartition, Long>> committed(
            ClusterReader cluster, Map<Integer, List<String>> byCoordinator) {
        Map<Integer, OffsetFetchRequest> requests = new TreeMap<>();
        byCoordinator.forEach((broker, groups) -> requests.put(
                broker,
                new OffsetFetchRequest()
                        .groups(groups.stream()
                                .map(group -> new OffsetFetchRequest.OffsetFetchRequestGroup()
                                        .groupId(group)
                                        .memberEpoch(NO_EPOCH)
                                        .topics(null))
                                .toList())));
        Map<Uuid, String> names = new HashMap<>();
        cluster.metadata().topics().forEach(topic -> names.put(topic.topicId(), topic.name()));
        Map<String, Map<TopicPartition, Long>> committed = new HashMap<>();
        Map<Integer, List<String>> postponed = new TreeMap<>();
        for (var response : cluster.<OffsetFetchResponse>ask(requests).entrySet()) {
            for (var group : response.getValue().groups()) {
                if (isPostponed(group.errorCode())) {
                    postponed
                            .computeIfAbsent(response.getKey(), none -> new ArrayList<>())
                            .add(group.groupId());
                    continue;
                }
                Map<TopicPartition, Long> offsets = new HashMap<>();
                for (var topic : group.topics()) {
                    String name = topic.name().isEmpty() ? names.get(topic.topicId()) : topic.name();
                    for (var partition : topic.partitions()) {
                        if (name != null && partition.committedOffset() >= 0) {
                            offsets.put(
                                    new TopicPartition(name, partition.partitionIndex()), partition.committedOffset());
                        }
                    }
                }
                committed.put(group.groupId(), offsets);
            }
        }
        if (!committed.isEmpty() && !postponed.isEmpty()) {
            committed.putAll(committed(cluster, postponed));
        }
        return committed;
    }

    static Object one(Parameters parameters, ClusterReader cluster) {
        var id = parameters.text("id");
        var group = new AnyGroups(cluster.client())
                .describe(id)
                .orElseThrow(() -> new ApiException(ErrorCode.GROUP_ID_NOT_FOUND, "There is no group " + id + "."));
        var positions = group.isShareGroup() ? sharedPositions(cluster, group) : committedPositions(cluster, group);
        Map<Integer, NodeReportResponse> report = cluster.ask(
                Map.of(group.coordinator(), new NodeReportRequest().groupId(id).maxRebalances(MAX_REBALANCES)));
        return Answer.of(
                "id", id,
                "state", group.state(),
                "coordinator", group.coordinator(),
                "assignor", group.assignor(),
                "protocol", group.protocol(),
                "readsTopics", group.readsTopics(),
                "members", group.members().stream().map(Groups::member).toList(),
                "partitions", positions,
                "rebalances", rebalances(report.values()));
    }

    private static Object member(GroupDescription.Member member) {
        var answer = Answer.of(
                "id", member.id(),
                "instance", member.instanceId(),
                "client", member.clientId(),
                "host", member.host(),
                "partitions",
                        member.hasMalformedAssignment()
                                ? null
                                : member.assignment().size());
        if (member.tasks() != null) {
            answer.put("process", member.tasks().processId());
            answer.put("activeTasks", member.tasks().active());
            answer.put("standbyTasks", member.tasks().standby());
        }
        return answer;
    }

    private static List<Object> sharedPositions(ClusterReader cluster, GroupDescription group) {
        List<Object> positions = new ArrayList<>();
        for (var progress : ShareProgress.of(cluster.client(), cluster.topics(), group)) {
            var holder = Optional.ofNullable(progress.holder());
            positions.add(Answer.of(
                    "topic", progress.partition().topic(),
                    "partition", progress.partition().partition(),
                    "start", progress.start(),
                    "end", progress.end(),
                    "lag", progress.lag(),
                    "members", progress.members(),
                    "inFlight", progress.inFlight(),
                    "redeliveries", progress.redeliveries(),
                    "blocked", progress.isBlocked(),
                    "holder", holder.map(ShareProgress.Holder::memberId).orElse(null),
                    "client", holder.map(ShareProgress.Holder::clientId).orElse(null),
                    "host", holder.map(ShareProgress.Holder::host).orElse(null),
                    "heldMs", holder.map(ShareProgress.Holder::heldMs).orElse(null)));
        }
        return positions;
    }

    private static List<Object> committedPositions(ClusterReader cluster, GroupDescription group) {
        var committed = new GroupOffsets(cluster.client(), cluster.topics(), group.id()).committed();
        Map<TopicPartition, GroupDescription.Member> readers = new HashMap<>();
        group.members().forEach(member -> member.assignment().forEach(partition -> readers.put(partition, member)));
        var partitions = new TreeSet<>(committed.keySet());
        partitions.addAll(readers.keySet());
        var names = partitions.stream().map(TopicPartition::topic).distinct().toList();
        var ends = cluster.offsets(
                cluster.metadata().topics().stream()
                        .filter(topic -> names.contains(topic.name()))
                        .toList(),
                Topics.LATEST);
        List<Object> positions = new ArrayList<>();
        for (var partition : partitions) {
            Long offset = committed.get(partition);
            Long end = ends.get(partition);
            var reader = readers.get(partition);
            positions.add(Answer.of(
                    "topic",
                    partition.topic(),
                    "partition",
                    partition.partition(),
                    "committed",
                    offset,
                    "end",
                    end,
                    "lag",
                    offset == null || end == null ? null : lag(offset, end),
                    "client",
                    reader == null ? null : reader.clientId(),
                    "host",
                    reader == null ? null : reader.host()));
        }
        return positions;
    }

    /** The latest rebalances, newest first. */
    private static List<?> rebalances(Collection<NodeReportResponse> reports) {
        return reports.stream()
                .flatMap(report -> report.rebalances().stream())
                .sorted(Comparator.comparingLong((GroupRebalance rebalance) -> -rebalance.beganMs()))
                .limit(MAX_REBALANCES)
                .map(rebalance -> Answer.of(
                        "group", rebalance.groupId(),
                        "beganMs", rebalance.beganMs(),
                        "durationMs", rebalance.durationMs() < 0 ? null : rebalance.durationMs(),
                        "outcome", rebalance.outcome(),
                        "generation", rebalance.generation(),
                        "membersBefore", rebalance.membersBefore(),
                        "members", rebalance.members(),
                        "cause", rebalance.cause(),
                        "detail", rebalance.detail()))
                .toList();
    }
}
