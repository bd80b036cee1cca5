package io.barnabas.broker.tool.cluster;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.admin.TopicAdmin;
import io.barnabas.broker.client.doctor.LockedOutVoters;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.DescribeTopicPartitionsResponse;
import io.barnabas.protocol.message.MetadataResponse;

/**
 * A partition without a leader, and the nodes that it waits for.
 *
 * @param away the nodes of its replicas that are not running, or whose log directories have failed
 * @param complete those of them that are known to have all committed records
 * @param hasLiveReplica whether an unclean election is possible
 */
record LeaderlessPartition(TopicPartition name, List<Integer> away, List<Integer> complete, boolean hasLiveReplica) {
    /** Asks a broker about those of these topics' partitions that have no leader. */
    static List<LeaderlessPartition> among(List<MetadataResponse.MetadataResponseTopic> topics, Client broker) {
        var names = topics.stream()
                .filter(topic -> topic.partitions().stream().anyMatch(partition -> partition.leaderId() < 0))
                .map(topic -> topic.name())
                .toList();
        // No names would mean all topics.
        return names.isEmpty()
                ? List.of()
                : new TopicAdmin(broker)
                        .describe(names).stream()
                                .flatMap(topic -> topic.partitions().stream()
                                        .filter(partition -> partition.leaderId() < 0)
                                        .map(partition -> of(topic.name(), partition)))
                                .toList();
    }

    private static LeaderlessPartition of(
            String topic, DescribeTopicPartitionsResponse.DescribeTopicPartitionsResponsePartition partition) {
        var away = partition.offlineReplicas().stream().sorted().toList();
        var eligible = Objects.requireNonNullElse(partition.eligibleLeaderReplicas(), List.of());
        return new LeaderlessPartition(
                new TopicPartition(topic, partition.partitionIndex()),
                away,
                away.stream()
                        .filter(node -> partition.isrNodes().contains(node) || eligible.contains(node))
                        .toList(),
                away.size() < partition.replicaNodes().size());
    }

    /**
     * A sentence for each group of partitions that wait for the same nodes.
     *
     * @param where the options with which a suggested command finds the cluster
     */
    static List<String> advice(List<LeaderlessPartition> partitions, LockedOutVoters lockedOut, String where) {
        var groups = partitions.stream()
                .collect(Collectors.groupingBy(
                        partition -> partition.awaited() + partition.remedy(lockedOut, where),
                        LinkedHashMap::new,
                        Collectors.toList()));
        var lines = new ArrayList<String>();
        groups.forEach((reason, group) -> lines.add(group.get(0).name
                + (group.size() == 1 ? " waits" : " and " + (group.size() - 1) + " more wait")
                + " for " + reason));
        return lines;
    }

    private String awaited() {
        if (away.isEmpty()) {
            return "the comparison of the replicas' logs. If that lasts, the logs contradict each other, or some"
                    + " nodes still run release 0.4.0 or older.";
        }
        return complete.isEmpty()
                ? "node " + join(away, " and node ") + ", which may have records that no running node has."
                : "node " + join(complete, " or node ") + ", which had all committed records.";
    }

    private String remedy(LockedOutVoters lockedOut, String where) {
        if (lockedOut.containsAny(away)) {
            return " First end the lock-out.";
        }
        if (!hasLiveReplica) {
            return " No running node has a replica. Start one, with an empty disk only if its own is lost.";
        }
        var command =
                "\"barnabas cluster elect" + (away.isEmpty() ? "" : " --without " + join(away, ",")) + where + "\"";
        return (away.isEmpty() ? "" : " Start what is down, with an empty disk only if its own is lost.")
                + " To go on now, at the risk of losing records, run " + command + ".";
    }

    private static String join(List<Integer> nodes, String separator) {
        return nodes.stream().map(String::valueOf).collect(Collectors.joining(separator));
    }

    Map<String, Object> facts() {
        return new TreeMap<>(Map.of(
                "topic",
                name.topic(),
                "partition",
                name.partition(),
                "waitsFor",
                complete.isEmpty() ? away : complete));
    }
}
