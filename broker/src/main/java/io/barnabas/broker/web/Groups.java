package io.barnabas.broker.web;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Collectors;

import io.barnabas.broker.client.AnyGroups;
import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.GroupAdmin;
import io.barnabas.broker.client.GroupDescription;
import io.barnabas.broker.client.GroupOffsets;
import io.barnabas.broker.client.PartitionAdmin;
import io.barnabas.broker.client.PendingOffsets;
import io.barnabas.broker.client.ShareProgress;
import io.barnabas.broker.client.Topics;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.ListGroupsResponse;
import io.barnabas.protocol.message.ListGroupsResponse.ListedGroup;
import io.barnabas.protocol.message.NodeReportResponse.GroupRebalance;

/** Reads the groups of every kind, with their lag and their rebalances. */
final class Groups {
    private static final int MAX_REBALANCES = 100;

    private Groups() {}

    static Object all(Parameters parameters, Client client) {
        var brokers = client.brokerIds();
        var admin = client.groups();
        var byCoordinator = admin.listAt(brokers);
        var lags = lags(client, admin, byCoordinator.values());
        List<Object> listed = new ArrayList<>();
        byCoordinator.forEach((broker, list) -> {
            for (var group : list.groups()) {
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
        var rebalances = client.reports().rebalances(brokers, null, MAX_REBALANCES);
        return Answer.of("groups", listed, "rebalances", rebalances(rebalances));
    }

    /** Never negative, although a committed offset may be higher than the end after an unclean leader election. */
    private static long lag(long committed, Long end) {
        return end == null ? 0 : Math.max(0, end - committed);
    }

    /** The lag of each group in each of its partitions, as far as coordinators answer at the first attempt. */
    private static Map<String, Map<TopicPartition, Long>> lags(
            Client client, GroupAdmin admin, Collection<ListGroupsResponse> lists) {
        var byShare = lists.stream()
                .flatMap(list -> list.groups().stream())
                .collect(Collectors.partitioningBy(
                        group -> group.groupType().equals(GroupDescription.SHARE),
                        Collectors.mapping(ListedGroup::groupId, Collectors.toList())));
        var topics = client.metadata(null).topics();
        var offsets = admin.offsets().knowing(topics);
        var committed = offsets.committed(byShare.get(false), topic -> true, PendingOffsets.TAKE_OLD, 0);
        var ends = client.partitions().knowing(topics).offsetsNow(PartitionAdmin.partitionsOf(topics), Topics.LATEST);
        Map<String, Map<TopicPartition, Long>> lags = new HashMap<>();
        committed.found().forEach((group, positions) -> {
            var behind = lags.computeIfAbsent(group, id -> new HashMap<>());
            positions.forEach((partition, at) -> behind.put(partition, lag(at.offset(), ends.get(partition))));
        });
        offsets.ofShareGroups(byShare.get(true)).found().forEach((group, positions) -> {
            var behind = lags.computeIfAbsent(group, id -> new HashMap<>());
            positions.forEach((partition, stored) -> behind.put(partition, stored.lag() == null ? 0 : stored.lag()));
        });
        return lags;
    }

    static Object one(Parameters parameters, Client client) {
        var id = parameters.text("id");
        var group = new AnyGroups(client)
                .describe(id)
                .orElseThrow(() -> new ApiException(ErrorCode.GROUP_ID_NOT_FOUND, "There is no group " + id + "."));
        var positions = group.isShareGroup() ? sharedPositions(client, group) : committedPositions(client, group);
        var rebalances = client.reports().rebalances(List.of(group.coordinator()), id, MAX_REBALANCES);
        return Answer.of(
                "id", id,
                "state", group.state(),
                "coordinator", group.coordinator(),
                "assignor", group.assignor(),
                "protocol", group.protocol(),
                "readsTopics", group.readsTopics(),
                "members", group.members().stream().map(Groups::member).toList(),
                "partitions", positions,
                "rebalances", rebalances(rebalances));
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

    private static List<Object> sharedPositions(Client client, GroupDescription group) {
        List<Object> positions = new ArrayList<>();
        for (var progress : ShareProgress.of(client, new Topics(client), group)) {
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

    private static List<Object> committedPositions(Client client, GroupDescription group) {
        var committed = new GroupOffsets(client, new Topics(client), group.id()).committed();
        Map<TopicPartition, GroupDescription.Member> readers = new HashMap<>();
        group.members().forEach(member -> member.assignment().forEach(partition -> readers.put(partition, member)));
        var partitions = new TreeSet<>(committed.keySet());
        partitions.addAll(readers.keySet());
        // Asking for a hidden topic by name would be logged as a refusal of the visitor.
        var visible = client.metadata(null).topics();
        var ends = client.partitions()
                .knowing(visible)
                .offsetsNow(
                        PartitionAdmin.partitionsOf(visible).stream()
                                .filter(partitions::contains)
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
    private static List<?> rebalances(List<GroupRebalance> all) {
        return all.stream()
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
