package io.barnabas.broker.tool.script;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.ConfigAdmin;
import io.barnabas.broker.client.admin.ReassignmentAdmin;
import io.barnabas.broker.client.admin.TopicAdmin;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.DescribeConfigsResponse.DescribeConfigsResourceResult;
import io.barnabas.protocol.message.DescribeTopicPartitionsResponse.DescribeTopicPartitionsResponsePartition;
import io.barnabas.protocol.message.DescribeTopicPartitionsResponse.DescribeTopicPartitionsResponseTopic;
import io.barnabas.protocol.message.ListPartitionReassignmentsResponse.OngoingPartitionReassignment;
import io.barnabas.protocol.message.MetadataResponse.MetadataResponseTopic;

/**
 * Prints the output of {@code kafka-topics.sh --describe}. As in Kafka, topics and settings are in the order of Java's
 * hash tables, so that scripts that compare outputs still work.
 */
final class TopicDescriptions {

    private final ScriptCall call;
    private final Client client;
    private final boolean all;
    private final Set<Integer> brokers = new HashSet<>();
    private final Map<TopicPartition, OngoingPartitionReassignment> moves = new HashMap<>();

    TopicDescriptions(ScriptCall call) throws IOException {
        this.call = call;
        client = call.client();
        all = !call.has("under-replicated-partitions")
                && !call.has("unavailable-partitions")
                && !call.has("under-min-isr-partitions")
                && !call.has("at-min-isr-partitions");
    }

    void print(List<MetadataResponseTopic> topics) {
        if (topics.isEmpty()) {
            return;
        }
        var names = topics.stream().map(MetadataResponseTopic::name).toList();
        client.brokers().forEach(broker -> brokers.add(broker.nodeId()));
        findMoves(names);
        Map<String, Map<String, DescribeConfigsResourceResult>> configs = new HashMap<>();
        for (var described : client.configs().describe(ConfigAdmin.Type.TOPIC, names, false)) {
            Map<String, DescribeConfigsResourceResult> entries = new HashMap<>();
            described.configs().forEach(config -> entries.put(config.name(), config));
            configs.put(described.resourceName(), entries);
        }
        inKafkasOrder(new TopicAdmin(client).describe(names)).forEach(topic -> print(topic, configs.get(topic.name())));
    }

    /** Kafka's client puts the descriptions into these three tables, one after the other. */
    private static Collection<DescribeTopicPartitionsResponseTopic> inKafkasOrder(
            List<DescribeTopicPartitionsResponseTopic> topics) {
        Map<String, DescribeTopicPartitionsResponseTopic> asked = new HashMap<>(topics.size());
        topics.forEach(topic -> asked.put(topic.name(), topic));
        Map<String, DescribeTopicPartitionsResponseTopic> described = new HashMap<>(topics.size());
        new HashMap<>(asked).forEach(described::put);
        return described.values();
    }

    private void findMoves(Collection<String> names) {
        for (var topic : new ReassignmentAdmin(client).describe().topics()) {
            if (names.contains(topic.name())) {
                topic.partitions()
                        .forEach(move -> moves.put(new TopicPartition(topic.name(), move.partitionIndex()), move));
            }
        }
    }

    private void print(DescribeTopicPartitionsResponseTopic topic, Map<String, DescribeConfigsResourceResult> configs) {
        String own = configs.values().stream()
                .filter(config -> !ConfigAdmin.isDefault(config))
                .map(config -> config.name() + "=" + config.value())
                .collect(Collectors.joining(","));
        boolean onlyOverrides = call.has("topics-with-overrides");
        if (all && !(onlyOverrides && own.isEmpty())) {
            var first = topic.partitions().get(0);
            call.out()
                    .println("Topic: " + topic.name()
                            + (topic.topicId().equals(Uuid.ZERO) ? "" : "\tTopicId: " + topic.topicId())
                            + "\tPartitionCount: " + topic.partitions().size()
                            + "\tReplicationFactor: " + replicationFactor(topic.name(), first)
                            + "\tConfigs: " + own);
        }
        if (!onlyOverrides) {
            int minInSync = Integer.parseInt(configs.get("min.insync.replicas").value());
            topic.partitions().stream()
                    .filter(partition -> all || isReported(topic.name(), partition, minInSync))
                    .forEach(partition -> print(topic.name(), partition));
        }
    }

    private int replicationFactor(String topic, DescribeTopicPartitionsResponsePartition partition) {
        var move = moves.get(new TopicPartition(topic, partition.partitionIndex()));
        return move == null
                ? partition.replicaNodes().size()
                : move.replicas().size() - move.addingReplicas().size();
    }

    private boolean isReported(String topic, DescribeTopicPartitionsResponsePartition partition, int minInSync) {
        int inSync = partition.isrNodes().size();
        boolean led = partition.leaderId() >= 0;
        return call.has("under-replicated-partitions") && replicationFactor(topic, partition) > inSync
                || call.has("unavailable-partitions") && !(led && brokers.contains(partition.leaderId()))
                || call.has("under-min-isr-partitions") && (!led || inSync < minInSync)
                || call.has("at-min-isr-partitions") && inSync == minInSync;
    }

    private void print(String topic, DescribeTopicPartitionsResponsePartition partition) {
        List<String> columns = new ArrayList<>();
        columns.add("");
        columns.add("Topic: " + topic);
        columns.add("Partition: " + partition.partitionIndex());
        columns.add("Leader: " + (partition.leaderId() < 0 ? "none" : partition.leaderId()));
        columns.add("Replicas: " + list(partition.replicaNodes()));
        columns.add("Isr: " + list(partition.isrNodes()));
        var move = moves.get(new TopicPartition(topic, partition.partitionIndex()));
        if (move != null) {
            columns.add("Adding Replicas: " + list(move.addingReplicas()));
            columns.add("Removing Replicas: " + list(move.removingReplicas()));
        }
        columns.add("Elr: " + list(partition.eligibleLeaderReplicas()));
        columns.add("LastKnownElr: " + list(partition.lastKnownElr()));
        call.out().println(String.join("\t", columns));
    }

    private static String list(List<Integer> brokers) {
        return brokers == null ? "N/A" : brokers.stream().map(String::valueOf).collect(Collectors.joining(","));
    }
}
