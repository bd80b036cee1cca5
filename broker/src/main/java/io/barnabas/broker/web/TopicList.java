package io.barnabas.broker.web;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

import io.barnabas.broker.client.Topics;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.MetadataResponse.MetadataResponsePartition;
import io.barnabas.protocol.message.MetadataResponse.MetadataResponseTopic;

/** Reads the topics and their partitions. */
final class TopicList {
    private TopicList() {}

    static Object all(Parameters parameters, ClusterReader cluster) {
        var topics = cluster.metadata().topics();
        var logs = Logs.read(cluster, topics);
        var policies = Configs.ofTopics(cluster, topics, "cleanup.policy");
        List<Object> listed = new ArrayList<>();
        for (var topic : topics) {
            long records = 0;
            long sizeBytes = 0;
            int leaderless = 0;
            int underReplicated = 0;
            int replicas = 0;
            for (var partition : topic.partitions()) {
                var name = new TopicPartition(topic.name(), partition.partitionIndex());
                records += Math.max(0, logs.records(name));
                sizeBytes += logs.sizes().getOrDefault(name, 0L);
                leaderless += ClusterReader.hasLeader(partition) ? 0 : 1;
                underReplicated += isUnderReplicated(partition) ? 1 : 0;
                replicas = Math.max(replicas, partition.replicaNodes().size());
            }
            listed.add(Answer.of(
                    "name",
                    topic.name(),
                    "internal",
                    topic.isInternal(),
                    "partitions",
                    topic.partitions().size(),
                    "replicas",
                    replicas,
                    "cleanupPolicy",
                    policies.get(topic.name()),
                    "leaderless",
                    leaderless,
                    "underReplicated",
                    underReplicated,
                    "records",
                    records,
                    "sizeBytes",
                    logs.hidesSizes() ? null : sizeBytes));
        }
        return Answer.of("topics", listed);
    }

    static Object one(Parameters parameters, ClusterReader cluster) {
        var topic = cluster.topics().existing(parameters.text("name"));
        var logs = Logs.read(cluster, List.of(topic));
        List<Object> partitions = new ArrayList<>();
        topic.partitions().stream()
                .sorted((one, other) -> Integer.compare(one.partitionIndex(), other.partitionIndex()))
                .forEach(partition -> {
                    var name = new TopicPartition(topic.name(), partition.partitionIndex());
                    partitions.add(Answer.of(
                            "partition", partition.partitionIndex(),
                            "leader", ClusterReader.hasLeader(partition) ? partition.leaderId() : null,
                            "replicas", partition.replicaNodes(),
                            "inSync", partition.isrNodes(),
                            "start", logs.starts().get(name),
                            "end", logs.ends().get(name),
                            "exactStart", Objects.toString(logs.starts().get(name), null),
                            "exactEnd", Objects.toString(logs.ends().get(name), null),
                            "sizeBytes", logs.sizes().get(name)));
                });
        return Answer.of(
                "name", topic.name(),
                "id", topic.topicId(),
                "internal", topic.isInternal(),
                "partitions", partitions);
    }

    private static boolean isUnderReplicated(MetadataResponsePartition partition) {
        return partition.isrNodes().size() < partition.replicaNodes().size();
    }

    /** The first offset, the end and the size of each partition. Unknown values are missing. */
    private record Logs(
            Map<TopicPartition, Long> starts,
            Map<TopicPartition, Long> ends,
            Map<TopicPartition, Long> sizes,
            boolean hidesSizes) {
        static Logs read(ClusterReader cluster, List<MetadataResponseTopic> topics) {
            var logDirs = cluster.logDirs().values();
            return new Logs(
                    cluster.offsets(topics, Topics.EARLIEST),
                    cluster.offsets(topics, Topics.LATEST),
                    ClusterReader.sizes(logDirs),
                    logDirs.stream().anyMatch(ClusterReader::isRefused));
        }

        /**
         * The number of offsets in the partition. Compacted topics and transactions have fewer records than offsets.
         */
        long records(TopicPartition partition) {
            return ends.getOrDefault(partition, 0L) - starts.getOrDefault(partition, 0L);
        }
    }
}
