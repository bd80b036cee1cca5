package io.barnabas.broker.coordinator.group.share;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

import io.barnabas.broker.coordinator.group.state.GroupAccounts;
import io.barnabas.broker.coordinator.group.state.MemberProfile;
import io.barnabas.broker.coordinator.group.topics.TopicFacts;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.coordinator.ShareGroupStatePartitionMetadataValue;
import io.barnabas.protocol.coordinator.ShareGroupStatePartitionMetadataValue.TopicInfo;
import io.barnabas.protocol.coordinator.ShareGroupStatePartitionMetadataValue.TopicPartitionsInfo;

/**
 * The partitions for which a group has, or may have, state in the share coordinator. A partition is recorded as
 * initializing before its state is created, and its topic as deleting before the state is deleted, so that no state is
 * forgotten if the work is interrupted. A decision changes a {@link #copy} and writes it as a record.
 */
final class StoredPartitions {
    /**
     * What a partition counts, with its state in its leader and in the share coordinator. It is over ten times what it
     * counts there, so that the limit of the groups is reached first: only here is the principal known.
     */
    private static final int PARTITION_BYTES = 2_200;

    private final Map<Uuid, String> names = new HashMap<>();
    private final Map<Uuid, Set<Integer>> initializing = new TreeMap<>();
    private final Map<Uuid, Set<Integer>> initialized = new TreeMap<>();
    private final Set<Uuid> deleting = new TreeSet<>();

    static StoredPartitions of(ShareGroupStatePartitionMetadataValue value) {
        var stored = new StoredPartitions();
        value.initializingTopics().forEach(topic -> stored.add(stored.initializing, topic));
        value.initializedTopics().forEach(topic -> stored.add(stored.initialized, topic));
        for (var topic : value.deletingTopics()) {
            stored.names.put(topic.topicId(), topic.topicName());
            stored.deleting.add(topic.topicId());
        }
        return stored;
    }

    private void add(Map<Uuid, Set<Integer>> stage, TopicPartitionsInfo topic) {
        names.put(topic.topicId(), topic.topicName());
        if (!topic.partitions().isEmpty()) {
            stage.put(topic.topicId(), new TreeSet<>(topic.partitions()));
        }
    }

    StoredPartitions copy() {
        return of(value());
    }

    ShareGroupStatePartitionMetadataValue value() {
        var value = new ShareGroupStatePartitionMetadataValue()
                .initializingTopics(listed(initializing))
                .initializedTopics(listed(initialized));
        deleting.forEach(
                id -> value.deletingTopics().add(new TopicInfo().topicId(id).topicName(names.get(id))));
        return value;
    }

    private List<TopicPartitionsInfo> listed(Map<Uuid, Set<Integer>> stage) {
        var topics = new ArrayList<TopicPartitionsInfo>();
        stage.forEach((id, partitions) -> topics.add(new TopicPartitionsInfo()
                .topicId(id)
                .topicName(names.get(id))
                .partitions(new ArrayList<>(partitions))));
        return topics;
    }

    /** The topics in any stage, in the order of their ids. */
    Set<Uuid> topics() {
        return new TreeSet<>(names.keySet());
    }

    boolean isDeletingAny() {
        return !deleting.isEmpty();
    }

    boolean has(Uuid topic) {
        return names.containsKey(topic);
    }

    /** The partitions that may be assigned. The caller must not change them. */
    Map<Uuid, Set<Integer>> initialized() {
        return initialized;
    }

    Set<Integer> initialized(Uuid topic) {
        return initialized.getOrDefault(topic, Set.of());
    }

    void beginInitializing(TopicFacts topic, int partition) {
        names.put(topic.id(), topic.name());
        deleting.remove(topic.id());
        initializing.computeIfAbsent(topic.id(), id -> new TreeSet<>()).add(partition);
    }

    /** Has no effect if the topic was deleted meanwhile. */
    void endInitializing(Uuid topic, int partition) {
        var waiting = initializing.get(topic);
        if (waiting != null && waiting.remove(partition)) {
            initialized.computeIfAbsent(topic, id -> new TreeSet<>()).add(partition);
            if (waiting.isEmpty()) {
                initializing.remove(topic);
            }
        }
    }

    /** Precondition: it {@link #has} the topic. */
    void beginDeleting(Uuid topic) {
        initializing.remove(topic);
        initialized.remove(topic);
        deleting.add(topic);
    }

    void forget(Uuid topic) {
        names.remove(topic);
        initializing.remove(topic);
        initialized.remove(topic);
        deleting.remove(topic);
    }

    long heapBytes(String groupId) {
        long partitions = initialized.values().stream().mapToLong(Set::size).sum();
        // A partition whose offset is being reset is in both stages.
        for (var topic : initializing.entrySet()) {
            var known = initialized(topic.getKey());
            partitions += topic.getValue().stream()
                    .filter(partition -> !known.contains(partition))
                    .count();
        }
        return 2L * names.size() * MemberProfile.TOPIC_BYTES
                + partitions * (PARTITION_BYTES + GroupAccounts.bytesOfName(groupId));
    }
}
