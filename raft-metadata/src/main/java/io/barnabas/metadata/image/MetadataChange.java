package io.barnabas.metadata.image;

import java.util.BitSet;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

import io.barnabas.metadata.image.ConfigsImage.ResourceType;
import io.barnabas.protocol.PartitionId;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.metadata.AccessControlEntryRecord;
import io.barnabas.protocol.metadata.BrokerRegistrationChangeRecord;
import io.barnabas.protocol.metadata.ClearElrRecord;
import io.barnabas.protocol.metadata.ConfigRecord;
import io.barnabas.protocol.metadata.FenceBrokerRecord;
import io.barnabas.protocol.metadata.LeaderHandoverRecord;
import io.barnabas.protocol.metadata.PartitionChangeRecord;
import io.barnabas.protocol.metadata.PartitionRecord;
import io.barnabas.protocol.metadata.RegisterBrokerRecord;
import io.barnabas.protocol.metadata.RemoveAccessControlEntryRecord;
import io.barnabas.protocol.metadata.RemoveTopicRecord;
import io.barnabas.protocol.metadata.TierPointerRecord;
import io.barnabas.protocol.metadata.TopicRecord;
import io.barnabas.protocol.metadata.UnfenceBrokerRecord;
import io.barnabas.protocol.metadata.UnregisterBrokerRecord;
import io.barnabas.protocol.wire.ApiMessage;

/**
 * The difference between an image and a later one: the topics, partitions, brokers, configs and ACLs that changed. Listeners
 * look only at these, so that the cost of a change does not depend on the size of the cluster. Immutable.
 */
public final class MetadataChange {
    private static final BitSet ANY = new BitSet();

    private final MetadataImage before;
    private final MetadataImage after;
    private final boolean isFromRecords;
    /**
     * The topics that records created, changed or deleted, by id, with the numbers of the partitions that were created or
     * changed. {@link #ANY} stands for partitions that have to be compared.
     */
    private final Map<Uuid, BitSet> topics = new HashMap<>();

    private final Set<Integer> brokerIds = new HashSet<>();
    private final Set<PartitionId> pointers = new LinkedHashSet<>();
    private final Set<Uuid> aclIds = new HashSet<>();
    private final Map<ResourceType, Set<String>> configs = new EnumMap<>(ResourceType.class);

    private MetadataChange(MetadataImage before, MetadataImage after, boolean isFromRecords) {
        this.isFromRecords = isFromRecords;
        this.before = before;
        this.after = after;
    }

    /**
     * Applies a batch of records to an image and returns the change.
     *
     * @param index the index of the batch in the metadata log
     * @throws MetadataException if a record contradicts the image, or has a type that cannot be kept
     */
    public static MetadataChange of(MetadataImage before, List<? extends ApiMessage> records, long index) {
        var change = new MetadataChange(before, before.applyAll(records).at(index), true);
        records.forEach(change::note);
        return change.withoutEqual();
    }

    /** The change between any two images. Compares all topics, brokers, configs and ACLs. */
    public static MetadataChange between(MetadataImage before, MetadataImage after) {
        var change = new MetadataChange(before, after, false);
        change.noteAllTopics();
        // A pointer may also be gone although its topic is tiered, if tiering was turned off and on again.
        List.of(before, after)
                .forEach(image -> image.tiers().all().forEach(each -> change.pointers.add(each.getKey())));
        for (var image : List.of(before, after)) {
            image.cluster().brokers().forEach(broker -> change.brokerIds.add(broker.id()));
            change.aclIds.addAll(image.acls().byId().keySet());
            for (var type : ResourceType.values()) {
                image.configs().names(type).forEach(name -> change.noteConfig(type, name));
            }
        }
        return change.withoutEqual();
    }

    /**
     * Removes topics, brokers, configs and ACLs that are the same in both images, such as a topic that was created and
     * deleted in one batch.
     */
    private MetadataChange withoutEqual() {
        topics.keySet()
                .removeIf(id -> before.topics().byId(id) == after.topics().byId(id));
        pointers.removeIf(id -> before.tiers()
                .pointer(id.topicId(), id.partition())
                .equals(after.tiers().pointer(id.topicId(), id.partition())));
        brokerIds.removeIf(id -> before.cluster().broker(id) == after.cluster().broker(id));
        aclIds.removeIf(id ->
                Objects.equals(before.acls().byId().get(id), after.acls().byId().get(id)));
        configs.forEach((type, names) -> names.removeIf(
                name -> before.configs().of(type, name).equals(after.configs().of(type, name))));
        return this;
    }

    private void note(ApiMessage record) {
        if (record instanceof PartitionRecord partition) {
            notePartition(partition.topicId(), partition.partitionId());
        } else if (record instanceof PartitionChangeRecord partition) {
            notePartition(partition.topicId(), partition.partitionId());
        } else if (record instanceof LeaderHandoverRecord handover) {
            notePartition(handover.topicId(), handover.partitionId());
        } else if (record instanceof TopicRecord topic) {
            topics.putIfAbsent(topic.topicId(), new BitSet());
        } else if (record instanceof RemoveTopicRecord removal) {
            topics.putIfAbsent(removal.topicId(), new BitSet());
            var topic = before.topics().byId(removal.topicId());
            if (topic != null) {
                noteConfig(ResourceType.TOPIC, topic.name());
            }
        } else if (record instanceof ClearElrRecord clear) {
            noteCleared(clear.topicName());
        } else if (record instanceof ConfigRecord config) {
            noteConfig(ResourceType.of(config.resourceType()), config.resourceName());
            if (config.name().equals(TiersImage.ENABLE_KEY)) {
                notePointers(before.topics().byName(config.resourceName()));
            }
        } else if (record instanceof TierPointerRecord pointer) {
            pointers.add(new PartitionId(pointer.topicId(), pointer.partitionId()));
        } else if (record instanceof AccessControlEntryRecord acl) {
            aclIds.add(acl.id());
        } else if (record instanceof RemoveAccessControlEntryRecord removal) {
            aclIds.add(removal.id());
        } else {
            noteBroker(record);
        }
    }

    private void noteBroker(ApiMessage record) {
        if (record instanceof BrokerRegistrationChangeRecord change) {
            brokerIds.add(change.brokerId());
        } else if (record instanceof RegisterBrokerRecord registration) {
            brokerIds.add(registration.brokerId());
        } else if (record instanceof UnregisterBrokerRecord removal) {
            brokerIds.add(removal.brokerId());
        } else if (record instanceof FenceBrokerRecord fence) {
            brokerIds.add(fence.id());
        } else if (record instanceof UnfenceBrokerRecord unfence) {
            brokerIds.add(unfence.id());
        }
    }

    private void notePartition(Uuid topicId, int partition) {
        var known = topics.computeIfAbsent(topicId, first -> new BitSet());
        if (known != ANY) {
            known.set(partition);
        }
    }

    /** @param name the name of a topic that exists before or after this change; empty for all topics */
    private void noteCleared(String name) {
        if (name.isEmpty()) {
            noteAllTopics();
            return;
        }
        for (var image : List.of(before, after)) {
            var topic = image.topics().byName(name);
            if (topic != null) {
                topics.put(topic.id(), ANY);
            }
        }
    }

    private void notePointers(TopicImage topic) {
        if (topic != null) {
            before.tiers().of(topic.id()).keySet().forEach(number -> pointers.add(new PartitionId(topic.id(), number)));
        }
    }

    private void noteAllTopics() {
        before.topics().all().forEach(topic -> topics.put(topic.id(), ANY));
        after.topics().all().forEach(topic -> topics.put(topic.id(), ANY));
    }

    private void noteConfig(ResourceType type, String name) {
        configs.computeIfAbsent(type, first -> new HashSet<>()).add(name);
    }

    /** Whether records state this change. Otherwise it is the difference to a snapshot, which does not say why. */
    public boolean isFromRecords() {
        return isFromRecords;
    }

    /** Whether the job or the controller's own moves have changed. */
    public boolean changesMoves() {
        return before.moves() != after.moves();
    }

    public MetadataImage before() {
        return before;
    }

    public MetadataImage after() {
        return after;
    }

    /** The topics that were created or changed, as they are now. A topic has changed if any of its partitions has. */
    public List<TopicImage> topics() {
        return topics.keySet().stream()
                .map(after.topics()::byId)
                .filter(Objects::nonNull)
                .toList();
    }

    /** The partitions of one of these topics that were created or changed, as they are now. */
    public List<PartitionImage> partitions(TopicImage topic) {
        var known = before.topics().byId(topic.id());
        var numbers = topics.getOrDefault(topic.id(), ANY);
        var candidates =
                numbers == ANY ? topic.partitions().stream() : numbers.stream().mapToObj(topic::partition);
        return candidates
                .filter(partition -> known == null || known.partition(partition.partition()) != partition)
                .toList();
    }

    /** The topics that were deleted, as they were. */
    public List<TopicImage> deletedTopics() {
        return topics.keySet().stream()
                .filter(id -> after.topics().byId(id) == null)
                .map(before.topics()::byId)
                .filter(Objects::nonNull)
                .toList();
    }

    /** The partitions whose pointers to the object store have changed. Their topics may be gone. Unmodifiable. */
    public Set<PartitionId> tierPointers() {
        return Collections.unmodifiableSet(pointers);
    }

    /** The ids of brokers that were registered, changed or removed. Unmodifiable. */
    public Set<Integer> brokerIds() {
        return Collections.unmodifiableSet(brokerIds);
    }

    /** The ids of the ACLs that were added, removed or replaced. Unmodifiable. */
    public Set<Uuid> acls() {
        return Collections.unmodifiableSet(aclIds);
    }

    /** The names of the resources of this type whose configs were set or removed. Unmodifiable. */
    public Set<String> configs(ResourceType type) {
        return Collections.unmodifiableSet(configs.getOrDefault(type, Set.of()));
    }

    @Override
    public String toString() {
        return "MetadataChange(" + before.index() + " to " + after.index() + ", topics " + topics.keySet()
                + ", brokers " + brokerIds + ", configs " + configs + ")";
    }
}
