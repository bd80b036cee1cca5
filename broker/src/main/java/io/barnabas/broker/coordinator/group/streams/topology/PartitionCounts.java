package io.barnabas.broker.coordinator.group.streams.topology;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

import io.barnabas.broker.coordinator.group.topics.Topics;
import io.barnabas.protocol.coordinator.StreamsGroupTopologyValue.CopartitionGroup;
import io.barnabas.protocol.coordinator.StreamsGroupTopologyValue.Subtopology;
import io.barnabas.protocol.coordinator.StreamsGroupTopologyValue.TopicInfo;
import io.barnabas.protocol.message.CreateTopicsRequest.CreatableTopic;
import io.barnabas.protocol.message.CreateTopicsRequest.CreatableTopicConfig;

/** Derives the numbers of tasks and of partitions of internal topics from those of the source topics. Used once. */
final class PartitionCounts {
    private static final int NAMED_TOPICS = 3;
    private static final short DEFAULT_REPLICATION = -1;

    private final StreamsTopology topology;
    private final Topics topics;

    /** The partition counts that internal topics should have. */
    private final Map<String, Integer> wanted = new HashMap<>();

    private final Set<String> repartitionTopics = new HashSet<>();

    /** Repartition topics whose partition count the application has set. */
    private final Set<String> fixed = new HashSet<>();

    private boolean fixedAgree;

    /** For each subtopology, the partition count of its widest source topic. */
    private final Map<String, Integer> sourceWidths = new HashMap<>();

    PartitionCounts(StreamsTopology topology, Topics topics) {
        this.topology = topology;
        this.topics = topics;
    }

    ConfiguredTopology layout() {
        var absent = new TreeSet<String>();
        topology.subtopologies().forEach(subtopology -> absent.addAll(subtopology.sourceTopics()));
        absent.removeIf(topic -> topics.byName(topic) != null);
        if (!absent.isEmpty()) {
            return unusable(HeartbeatStatus.MISSING_SOURCE_TOPICS, "Source topics " + some(absent) + " are missing.");
        }
        String flaw = countRepartitionTopics();
        if (flaw != null) {
            return unusable(null, flaw);
        }
        for (var subtopology : topology.subtopologies()) {
            for (var group : subtopology.copartitionGroups()) {
                String mismatch = copartition(subtopology, group);
                if (mismatch != null) {
                    return unusable(HeartbeatStatus.INCORRECTLY_PARTITIONED_TOPICS, mismatch);
                }
            }
        }
        var taskCounts = new HashMap<String, Integer>();
        for (var subtopology : topology.subtopologies()) {
            int tasks = widest(StreamsTopology.inputsOf(subtopology));
            if (tasks == 0) {
                return unusable(null, "Subtopology " + subtopology.subtopologyId() + " reads no topic.");
            }
            taskCounts.put(subtopology.subtopologyId(), tasks);
            subtopology.stateChangelogTopics().forEach(topic -> wanted.put(topic.name(), tasks));
        }
        return compareWithCluster(taskCounts);
    }

    /** Returns why some counts cannot be derived; null if all are known now. */
    private String countRepartitionTopics() {
        for (var subtopology : topology.subtopologies()) {
            for (var topic : subtopology.repartitionSourceTopics()) {
                repartitionTopics.add(topic.name());
                if (topic.partitions() != 0) {
                    fixed.add(topic.name());
                    wanted.put(topic.name(), topic.partitions());
                }
            }
        }
        fixedAgree = fixed.stream().map(this::countOf).distinct().count() == 1;
        var waiting = new ArrayList<>(topology.subtopologies());
        for (int before = -1; waiting.size() != before; ) {
            before = waiting.size();
            waiting.removeIf(this::countSinks);
        }
        if (!waiting.isEmpty()) {
            return "The partition counts of the repartition topics "
                    + some(waiting.get(0).repartitionSinkTopics())
                    + " follow from no source topic. The topology may have a loop.";
        }
        var unwritten = new TreeSet<>(repartitionTopics);
        unwritten.removeAll(wanted.keySet());
        return unwritten.isEmpty()
                ? null
                : "The repartition topics " + some(unwritten)
                        + " have no partition count, and no subtopology writes them.";
    }

    /** Returns whether all repartition topics that a subtopology writes have a count now. */
    private boolean countSinks(Subtopology subtopology) {
        int count = sourceWidths.computeIfAbsent(subtopology.subtopologyId(), id -> widest(subtopology.sourceTopics()));
        for (var topic : subtopology.repartitionSourceTopics()) {
            count = Math.max(count, wanted.getOrDefault(topic.name(), 0));
        }
        if (count > 0) {
            for (String sink : subtopology.repartitionSinkTopics()) {
                wanted.putIfAbsent(sink, count);
            }
        }
        return wanted.keySet().containsAll(subtopology.repartitionSinkTopics());
    }

    /** Gives the repartition topics of a join the same count. Returns why that is impossible; else null. */
    private String copartition(Subtopology subtopology, CopartitionGroup group) {
        var names = new HashSet<String>();
        group.sourceTopics()
                .forEach(index -> names.add(subtopology.sourceTopics().get(index)));
        group.repartitionSourceTopics()
                .forEach(index -> names.add(
                        subtopology.repartitionSourceTopics().get(index).name()));
        var internal = new TreeMap<String, Integer>();
        var external = new TreeMap<String, Integer>();
        names.forEach(name -> (repartitionTopics.contains(name) ? internal : external).put(name, countOf(name)));
        var deciding = external.isEmpty() ? fixedFor(names) : external.keySet();
        if (deciding.stream().map(this::countOf).distinct().count() > 1) {
            return "Following topics do not have the same number of partitions: ["
                    + (external.isEmpty() ? internal : external) + "]";
        }
        int count = widest(deciding.isEmpty() ? names : deciding);
        for (var topic : internal.entrySet()) {
            if (!fixed.contains(topic.getKey())) {
                wanted.put(topic.getKey(), count);
            } else if (topic.getValue() != count) {
                return "Number of partitions [" + topic.getValue() + "] of repartition topic [" + topic.getKey()
                        + "] doesn't match number of partitions [" + count + "] of the source topic.";
            }
        }
        return null;
    }

    /**
     * The topics with a fixed count that a join of repartition topics follows. Kafka takes all of the topology, and fails
     * if they differ; then only those of the join count here.
     */
    private Collection<String> fixedFor(Set<String> joined) {
        return fixedAgree
                ? List.of(fixed.iterator().next())
                : joined.stream().filter(fixed::contains).toList();
    }

    private ConfiguredTopology compareWithCluster(Map<String, Integer> taskCounts) {
        var missing = new HashMap<String, CreatableTopic>();
        for (var subtopology : topology.subtopologies()) {
            for (var topic : StreamsTopology.internalTopicsOf(subtopology)) {
                int count = wanted.get(topic.name());
                var existing = topics.byName(topic.name());
                if (existing == null) {
                    missing.put(topic.name(), creatable(topic, count));
                } else if (existing.partitionCount() != count) {
                    return unusable(
                            HeartbeatStatus.INCORRECTLY_PARTITIONED_TOPICS,
                            "Existing topic " + topic.name() + " has different number of partitions: expected " + count
                                    + ", found " + existing.partitionCount());
                }
            }
        }
        return missing.isEmpty()
                ? new ConfiguredTopology(taskCounts, wanted, List.of(), null, null)
                : new ConfiguredTopology(
                        Map.of(),
                        Map.of(),
                        List.copyOf(missing.values()),
                        HeartbeatStatus.MISSING_INTERNAL_TOPICS,
                        "Internal topics are missing: " + some(missing.keySet()));
    }

    private static CreatableTopic creatable(TopicInfo topic, int partitions) {
        var creatable = new CreatableTopic()
                .name(topic.name())
                .numPartitions(partitions)
                .replicationFactor(topic.replicationFactor() == 0 ? DEFAULT_REPLICATION : topic.replicationFactor());
        for (var config : topic.topicConfigs()) {
            creatable
                    .configs()
                    .add(new CreatableTopicConfig().name(config.key()).value(config.value()));
        }
        return creatable;
    }

    /** The partitions that a topic has, or will get. */
    private int countOf(String name) {
        var existing = topics.byName(name);
        return existing == null ? wanted.get(name) : existing.partitionCount();
    }

    private int widest(Collection<String> names) {
        return names.stream().mapToInt(this::countOf).max().orElse(0);
    }

    private static ConfiguredTopology unusable(HeartbeatStatus trouble, String detail) {
        return new ConfiguredTopology(Map.of(), Map.of(), List.of(), trouble, detail);
    }

    private static String some(Collection<String> names) {
        String first = names.stream().limit(NAMED_TOPICS).collect(Collectors.joining(", "));
        return names.size() > NAMED_TOPICS
                ? first + " and " + (names.size() - NAMED_TOPICS) + " additional topics"
                : first;
    }
}
