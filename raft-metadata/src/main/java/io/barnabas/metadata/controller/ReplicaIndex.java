package io.barnabas.metadata.controller;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.metadata.image.PartitionImage;
import io.barnabas.metadata.image.TopicImage;
import io.barnabas.protocol.PartitionId;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.metadata.PartitionChangeRecord;
import io.barnabas.protocol.metadata.PartitionRecord;
import io.barnabas.protocol.wire.ApiMessage;

/**
 * Finds the partitions that have a replica on a broker. So a broker that comes or goes costs the controller as much as it
 * has replicas, however many partitions there are. Only the active controller has an index. It looks at all partitions
 * when it is used for the first time. Only the controller's thread uses it.
 */
final class ReplicaIndex implements PartitionMoves.Replicas {
    /** Null until the index is needed. A list may also name partitions that the broker no longer has, and some twice. */
    private Map<Integer, List<PartitionId>> byBroker;

    /** Forgets everything. The next {@link #forEach} reads the metadata again. */
    void reset() {
        byBroker = null;
    }

    /** Follows a decision of this controller. */
    void note(List<? extends ApiMessage> records) {
        if (byBroker == null) {
            return;
        }
        for (var record : records) {
            if (record instanceof PartitionRecord partition) {
                add(partition.topicId(), partition.partitionId(), partition.replicas());
            } else if (record instanceof PartitionChangeRecord change && change.replicas() != null) {
                add(change.topicId(), change.partitionId(), change.replicas());
            }
        }
    }

    private void add(Uuid topicId, int partition, List<Integer> replicas) {
        var place = new PartitionId(topicId, partition);
        for (int replica : replicas) {
            byBroker.computeIfAbsent(replica, first -> new ArrayList<>()).add(place);
        }
    }

    /**
     * {@inheritDoc}
     *
     * @param image the metadata with all decisions of this controller
     */
    @Override
    public void forEach(MetadataImage image, int broker, BiConsumer<TopicImage, PartitionImage> action) {
        if (byBroker == null) {
            byBroker = new HashMap<>();
            for (var topic : image.topics().all()) {
                topic.partitions().forEach(each -> add(topic.id(), each.partition(), each.replicas()));
            }
        }
        var present = new ArrayList<PartitionId>();
        for (var place : new LinkedHashSet<>(byBroker.getOrDefault(broker, List.of()))) {
            var topic = image.topics().byId(place.topicId());
            var partition = topic == null ? null : topic.partition(place.partition());
            if (partition != null && partition.replicas().contains(broker)) {
                present.add(place);
                action.accept(topic, partition);
            }
        }
        byBroker.put(broker, present);
    }
}
