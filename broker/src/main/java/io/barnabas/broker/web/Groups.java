package io.barnabas.broker.web;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

import io.barnabas.broker.client.GroupAdmin;
import io.barnabas.broker.client.GroupDescription;
import io.barnabas.broker.client.GroupOffsets;
import io.barnabas.broker.client.Topics;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.ListGroupsRequest;
import io.barnabas.protocol.message.ListGroupsResponse;
import io.barnabas.protocol.message.ListGroupsResponse.ListedGroup;
import io.barnabas.protocol.message.NodeReportRequest;
import io.barnabas.protocol.message.NodeReportResponse;
import io.barnabas.protocol.message.NodeReportResponse.GroupRebalance;
import io.barnabas.protocol.message.OffsetFetchRequest;
import io.barnabas.protocol.message.OffsetFetchResponse;

/** Reads the consumer groups with their lag and their rebalances. */
final class Groups {
    private static final String CONSUMERS = "consumer";
    private static final int NO_EPOCH = -1;
    private static final int MAX_REBALANCES = 100;

    private Groups() {}

    static Object all(Parameters parameters, ClusterReader cluster) {
        Map<Integer, List<ListedGroup>> byCoordinator = new TreeMap<>();
        cluster.<ListGroupsResponse>askBrokers(new ListGroupsRequest().typesFilter(List.of("classic", CONSUMERS)))
                .forEach((broker, response) -> byCoordinator.put(
                        broker,
                        response.groups().stream()
                                // Groups that only commit offsets have no protocol.
                                .filter(group -> group.protocolType().equals(CONSUMERS)
                                        || group.protocolType().isEmpty())
                                .toList()));
        var committed = committed(cluster, byCoordinator);
        var ends = cluster.offsets(cluster.metadata().topics(), Topics.LATEST);
        List<Object> listed = new ArrayList<>();
        byCoordinator.forEach((broker, groups) -> {
            for (var group : groups) {
                var offsets = committed.getOrDefault(group.groupId(), Map.of());
                long lag = 0;
                var topics = new TreeSet<String>();
                for (var offset : offsets.entrySet()) {
                    lag += lag(offset.getValue(), ends.get(offset.getKey()));
                    topics.add(offset.getKey().topic());
                }
                listed.add(Answer.of(
                        "id", group.groupId(),
                        "state", group.groupState(),
                        "protocol", group.groupType(),
                        "coordinator", broker,
                        "topics", topics,
                        "partitions", offsets.size(),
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

    /** Gets the committed offsets of all groups, with one request to each coordinator. */
    private static Map<String, Map<TopicPartition, Long>> committed(
            ClusterReader cluster, Map<Integer, List<ListedGroup>> byCoordinator) {
        Map<Integer, OffsetFetchRequest> requests = new TreeMap<>();
        byCoordinator.forEach((broker, groups) -> {
            if (!groups.isEmpty()) {
                requests.put(
                        broker,
                        new OffsetFetchRequest()
                                .groups(groups.stream()
                                        .map(group -> new OffsetFetchRequest.OffsetFetchRequestGroup()
                                                .groupId(group.groupId())
                                                .memberEpoch(NO_EPOCH)
                                                .topics(null))
                                        .toList()));
            }
        });
        Map<Uuid, String> names = new HashMap<>();
        cluster.metadata().topics().forEach(topic -> names.put(topic.topicId(), topic.name()));
        Map<String, Map<TopicPartition, Long>> committed = new HashMap<>();
        for (OffsetFetchResponse response :
                cluster.<OffsetFetchResponse>ask(requests).values()) {
            for (var group : response.groups()) {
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
        return committed;
    }

    static Object one(Parameters parameters, ClusterReader cluster) {
        var id = parameters.text("id");
        var group = describe(cluster, id);
        var committed = new GroupOffsets(cluster.client(), cluster.topics(), id).committed();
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
        Map<Integer, NodeReportResponse> report = cluster.ask(
                Map.of(group.coordinator(), new NodeReportRequest().groupId(id).maxRebalances(MAX_REBALANCES)));
        return Answer.of(
                "id", id,
                "state", group.state(),
                "coordinator", group.coordinator(),
                "assignor", group.assignor(),
                "protocol", group.epoch() == null ? "classic" : CONSUMERS,
                "members",
                        group.members().stream()
                                .map(member -> Answer.of(
                                        "id", member.id(),
                                        "instance", member.instanceId(),
                                        "client", member.clientId(),
                                        "host", member.host(),
                                        "partitions", member.assignment().size()))
                                .toList(),
                "partitions", positions,
                "rebalances", rebalances(report.values()));
    }

    private static GroupDescription describe(ClusterReader cluster, String id) {
        GroupDescription group;
        try {
            group = new GroupAdmin(cluster.client()).describe(id);
        } catch (ApiException e) {
            throw e.error() == ErrorCode.GROUP_ID_NOT_FOUND ? unknown(id) : e;
        }
        if (group.state().equals("Dead")) {
            throw unknown(id);
        }
        return group;
    }

    private static ApiException unknown(String id) {
        return new ApiException(ErrorCode.GROUP_ID_NOT_FOUND, "There is no group " + id + ".");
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
