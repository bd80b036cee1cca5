package io.barnabas.broker.web;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.ConfigAdmin;
import io.barnabas.broker.client.PartitionAdmin;
import io.barnabas.broker.client.TieringAdmin;
import io.barnabas.broker.client.TieringReport;
import io.barnabas.broker.client.Topics;
import io.barnabas.broker.client.admin.PartitionSizes;
import io.barnabas.broker.client.doctor.MovingPartitions;
import io.barnabas.broker.client.doctor.PartitionCondition;
import io.barnabas.broker.client.doctor.PartitionFacts;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.DescribeTieringResponse.PartitionTiering;
import io.barnabas.protocol.message.MetadataResponse.MetadataResponsePartition;
import io.barnabas.protocol.message.MetadataResponse.MetadataResponseTopic;

/** Reads the topics and their partitions. */
final class TopicList {
    private static final String POLICY = "cleanup.policy";
    private static final String MIN_INSYNC = "min.insync.replicas";

    private TopicList() {}

    static Object all(Parameters parameters, Client client) {
        var topics = client.metadata(null).topics();
        var logs = Logs.read(client, topics, null);
        var names = topics.stream().map(MetadataResponseTopic::name).toList();
        var configs = client.configs().ofTopics(names, POLICY, MIN_INSYNC).values();
        var policies = ConfigAdmin.valuesIn(configs, POLICY);
        var minInsync = ConfigAdmin.valuesIn(configs, MIN_INSYNC);
        var moves = moves(client, topics, minInsync);
        List<Object> listed = new ArrayList<>();
        for (var topic : topics) {
            long records = 0;
            long sizeBytes = 0;
            int leaderless = 0;
            int underReplicated = 0;
            int replicas = 0;
            int uncounted = 0;
            var conditions = new ArrayList<PartitionCondition>();
            for (var partition : topic.partitions()) {
                var name = new TopicPartition(topic.name(), partition.partitionIndex());
                records += logs.records(name).orElse(0);
                uncounted += logs.records(name).isEmpty() ? 1 : 0;
                conditions.add(logs.condition(moves.applyTo(facts(topic.name(), partition, minInsync))));
                sizeBytes += logs.sizes().getOrDefault(name, 0L);
                leaderless += hasLeader(partition) ? 0 : 1;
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
                    "unreadable",
                    Collections.frequency(conditions, PartitionCondition.OFFLINE),
                    "unwritable",
                    Collections.frequency(conditions, PartitionCondition.READ_ONLY),
                    "uncounted",
                    uncounted,
                    "records",
                    records,
                    "sizeBytes",
                    logs.hidesSizes() ? null : sizeBytes,
                    "remoteBytes",
                    logs.tiering().remoteBytes(topic.name()).orElse(null)));
        }
        return Answer.of("topics", listed);
    }

    static Object one(Parameters parameters, Client client) {
        var topic = new Topics(client).existing(parameters.text("name"));
        var logs = Logs.read(client, List.of(topic), topic.name());
        // Asking for configs without the permission is logged as a refusal, so a healthy topic does without.
        Map<String, String> minInsync = topic.partitions().stream().anyMatch(TopicList::isUnderReplicated)
                ? ConfigAdmin.valuesIn(
                        client.configs()
                                .ofTopics(List.of(topic.name()), MIN_INSYNC)
                                .values(),
                        MIN_INSYNC)
                : Map.of();
        var moves = moves(client, List.of(topic), minInsync);
        List<Object> partitions = new ArrayList<>();
        topic.partitions().stream()
                .sorted((one, other) -> Integer.compare(one.partitionIndex(), other.partitionIndex()))
                .forEach(partition -> {
                    var name = new TopicPartition(topic.name(), partition.partitionIndex());
                    partitions.add(Answer.of(
                            "partition",
                            partition.partitionIndex(),
                            "leader",
                            hasLeader(partition) ? partition.leaderId() : null,
                            "replicas",
                            partition.replicaNodes(),
                            "inSync",
                            partition.isrNodes(),
                            "silent",
                            partition.replicaNodes().stream()
                                    .filter(logs::isSilent)
                                    .toList(),
                            "condition",
                            logs.condition(moves.applyTo(facts(topic.name(), partition, minInsync)))
                                    .name()
                                    .toLowerCase(Locale.ROOT),
                            "start",
                            logs.starts().get(name),
                            "end",
                            logs.ends().get(name),
                            "exactStart",
                            Objects.toString(logs.starts().get(name), null),
                            "exactEnd",
                            Objects.toString(logs.ends().get(name), null),
                            "sizeBytes",
                            logs.sizes().get(name),
                            "tiering",
                            tiering(logs.tiering().partitions().get(name))));
                });
        var backupAgeMs = logs.tiering().backupAgeMs();
        return Answer.of(
                "name", topic.name(),
                "id", topic.topicId(),
                "internal", topic.isInternal(),
                "backupAgeMs", backupAgeMs.isPresent() ? backupAgeMs.getAsLong() : null,
                "partitions", partitions);
    }

    private static MovingPartitions moves(
            Client client, List<MetadataResponseTopic> topics, Map<String, String> minInsync) {
        return MovingPartitions.ifInDoubt(client, topics.stream().flatMap(topic -> topic.partitions().stream()
                .map(partition -> facts(topic.name(), partition, minInsync))));
    }

    private static PartitionFacts facts(
            String topic, MetadataResponsePartition partition, Map<String, String> minInsync) {
        int needed = Integer.parseInt(
                Objects.requireNonNullElse(minInsync.get(topic), "1").strip());
        return PartitionFacts.of(topic, partition, needed);
    }

    /** Offsets are texts, because JavaScript rounds large numbers. */
    private static Object tiering(PartitionTiering partition) {
        return partition == null
                ? null
                : Answer.of(
                        "localBytes", partition.localBytes(),
                        "remoteBytes", partition.remoteBytes(),
                        "localStart", Long.toString(partition.localStartOffset()),
                        "tieredEnd", Long.toString(partition.tieredEndOffset()),
                        "uploadLagBytes", partition.uploadLagBytes(),
                        "problem", partition.problem());
    }

    static boolean hasLeader(MetadataResponsePartition partition) {
        return partition.leaderId() >= 0;
    }

    private static boolean isUnderReplicated(MetadataResponsePartition partition) {
        return partition.isrNodes().size() < partition.replicaNodes().size();
    }

    /** The first offset, the end and the size of each partition. Unknown values are missing. */
    private record Logs(
            Map<TopicPartition, Long> starts,
            Map<TopicPartition, Long> ends,
            Map<TopicPartition, Long> sizes,
            Set<Integer> answering,
            boolean hidesSizes,
            TieringReport tiering) {
        /** @param only the name of the one topic; null if these are all */
        static Logs read(Client client, List<MetadataResponseTopic> topics, String only) {
            var byBroker = client.cluster().logDirs(client.brokerIds());
            var logDirs = byBroker.values();
            var leaders = client.partitions().knowing(topics);
            var partitions = PartitionAdmin.partitionsOf(topics);
            return new Logs(
                    leaders.offsetsNow(partitions, Topics.EARLIEST),
                    leaders.offsetsNow(partitions, Topics.LATEST),
                    PartitionSizes.of(logDirs),
                    byBroker.keySet(),
                    logDirs.stream().anyMatch(Brokers::isRefused),
                    new TieringAdmin(client).describe(byBroker.keySet(), only));
        }

        /**
         * The number of offsets in the partition. Compacted topics and transactions have fewer records than offsets.
         */
        OptionalLong records(TopicPartition partition) {
            return starts.containsKey(partition) && ends.containsKey(partition)
                    ? OptionalLong.of(Math.max(0, ends.get(partition) - starts.get(partition)))
                    : OptionalLong.empty();
        }

        boolean isSilent(int broker) {
            return !answering.contains(broker);
        }

        /** The condition at this moment: writes wait for a silent member of the ISR until a controller has removed it. */
        PartitionCondition condition(PartitionFacts partition) {
            return partition.condition(this::isSilent, false);
        }
    }
}
