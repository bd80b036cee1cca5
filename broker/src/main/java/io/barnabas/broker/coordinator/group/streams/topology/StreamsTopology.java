package io.barnabas.broker.coordinator.group.streams.topology;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.barnabas.broker.coordinator.group.streams.tasks.StreamsTask;
import io.barnabas.protocol.coordinator.StreamsGroupTopologyValue;
import io.barnabas.protocol.coordinator.StreamsGroupTopologyValue.CopartitionGroup;
import io.barnabas.protocol.coordinator.StreamsGroupTopologyValue.Subtopology;
import io.barnabas.protocol.coordinator.StreamsGroupTopologyValue.TopicConfig;
import io.barnabas.protocol.coordinator.StreamsGroupTopologyValue.TopicInfo;
import io.barnabas.protocol.message.StreamsGroupHeartbeatRequest;
import io.barnabas.protocol.wire.WireWriter;

/** The subtopologies of an application with the topics that they read and write. It never changes. */
public final class StreamsTopology {
    private static final int ENTRY_BYTES = 200;

    private final StreamsGroupTopologyValue value;

    /**
     * A hash map as in Kafka: partition counts can depend on the order of the subtopologies, and must be the same for
     * topics that Kafka has created.
     */
    private final Map<String, Subtopology> subtopologies = new HashMap<>();

    private final Map<String, String> readers = new HashMap<>();
    private final Set<String> requiredTopics = new HashSet<>();
    private final long heapBytes;

    public StreamsTopology(StreamsGroupTopologyValue value) {
        this.value = value;
        long entries = 0;
        for (var subtopology : value.subtopologies()) {
            subtopologies.put(subtopology.subtopologyId(), subtopology);
            var inputs = inputsOf(subtopology);
            inputs.forEach(topic -> readers.put(topic, subtopology.subtopologyId()));
            requiredTopics.addAll(inputs);
            entries += 1 + inputs.size() + subtopology.repartitionSinkTopics().size();
            entries += subtopology.copartitionGroups().size();
            for (var topic : internalTopicsOf(subtopology)) {
                requiredTopics.add(topic.name());
                entries += 1 + topic.topicConfigs().size();
            }
        }
        var encoded = new WireWriter();
        value.write(encoded, StreamsGroupTopologyValue.HIGHEST_VERSION);
        this.heapBytes = ENTRY_BYTES * entries + 2L * encoded.sizeBytes();
    }

    public static StreamsTopology of(StreamsGroupHeartbeatRequest.Topology sent) {
        var value = new StreamsGroupTopologyValue().epoch(sent.epoch());
        for (var one : sent.subtopologies()) {
            value.subtopologies()
                    .add(new Subtopology()
                            .subtopologyId(one.subtopologyId())
                            .sourceTopics(one.sourceTopics())
                            .sourceTopicRegex(one.sourceTopicRegex())
                            .stateChangelogTopics(recorded(one.stateChangelogTopics()))
                            .repartitionSinkTopics(one.repartitionSinkTopics())
                            .repartitionSourceTopics(recorded(one.repartitionSourceTopics()))
                            .copartitionGroups(one.copartitionGroups().stream()
                                    .map(group -> new CopartitionGroup()
                                            .sourceTopics(group.sourceTopics())
                                            .sourceTopicRegex(group.sourceTopicRegex())
                                            .repartitionSourceTopics(group.repartitionSourceTopics()))
                                    .toList()));
        }
        return new StreamsTopology(value);
    }

    private static List<TopicInfo> recorded(List<StreamsGroupHeartbeatRequest.TopicInfo> topics) {
        return topics.stream()
                .map(topic -> new TopicInfo()
                        .name(topic.name())
                        .partitions(topic.partitions())
                        .replicationFactor(topic.replicationFactor())
                        .topicConfigs(topic.topicConfigs().stream()
                                .map(config ->
                                        new TopicConfig().key(config.key()).value(config.value()))
                                .toList()))
                .toList();
    }

    /** The source topics and the repartition topics that a subtopology reads. */
    public static List<String> inputsOf(Subtopology subtopology) {
        var inputs = new ArrayList<>(subtopology.sourceTopics());
        subtopology.repartitionSourceTopics().forEach(topic -> inputs.add(topic.name()));
        return inputs;
    }

    static List<TopicInfo> internalTopicsOf(Subtopology subtopology) {
        var topics = new ArrayList<>(subtopology.repartitionSourceTopics());
        topics.addAll(subtopology.stateChangelogTopics());
        return topics;
    }

    public StreamsGroupTopologyValue value() {
        return value;
    }

    public int epoch() {
        return value.epoch();
    }

    public Collection<Subtopology> subtopologies() {
        return subtopologies.values();
    }

    /** Null if there is none with this id. */
    public Subtopology subtopology(String id) {
        return subtopologies.get(id);
    }

    /** The id of the subtopology that reads a topic; null if none does. */
    public String readerOf(String topic) {
        return readers.get(topic);
    }

    /** The topics that must exist before tasks are assigned. */
    public Set<String> requiredTopics() {
        return requiredTopics;
    }

    public boolean isStateful(StreamsTask task) {
        return !subtopologies.get(task.subtopology()).stateChangelogTopics().isEmpty();
    }

    public boolean isSameAs(StreamsTopology other) {
        return epoch() == other.epoch() && subtopologies.equals(other.subtopologies);
    }

    /** The approximate size on the heap. */
    public long heapBytes() {
        return heapBytes;
    }
}
