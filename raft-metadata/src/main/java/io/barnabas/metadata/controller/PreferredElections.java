package io.barnabas.metadata.controller;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.Objects;
import java.util.function.Function;

import io.barnabas.metadata.controller.decision.Decision;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.protocol.PartitionId;
import io.barnabas.protocol.metadata.PartitionChangeRecord;

/**
 * Returns leadership to the preferred replicas, as far as they can lead. Clients notice each election, so they come in
 * portions, and each portion continues where the last one ended. Only the controller's thread uses it.
 */
final class PreferredElections {
    private static final int MOST_AT_A_TIME = 1_000;

    private final EffectiveConfigs configs;
    private final Sessions sessions;
    /** The partitions that are still to be looked at. */
    private Iterator<PartitionId> left = Collections.emptyIterator();

    PreferredElections(EffectiveConfigs configs, Sessions sessions) {
        this.configs = configs;
        this.sessions = sessions;
    }

    /** Begins to look at all partitions of this image. */
    void begin(MetadataImage image) {
        left = image.topics().all().stream()
                .flatMap(topic -> topic.partitions().stream()
                        .map(partition -> new PartitionId(topic.id(), partition.partition())))
                .iterator();
    }

    /** Whether partitions are still to be looked at. */
    boolean areUnderWay() {
        return left.hasNext();
    }

    /** Chooses the next portion. Returns its decider, which can be asked again after the leaders have handed over. */
    Function<MetadataImage, Decision<Void>> next(MetadataImage image) {
        var portion = new ArrayList<PartitionId>();
        while (left.hasNext() && portion.size() < MOST_AT_A_TIME) {
            var place = left.next();
            if (elect(image, place) != null) {
                portion.add(place);
            }
        }
        return now -> {
            var records = portion.stream()
                    .map(place -> elect(now, place))
                    .filter(Objects::nonNull)
                    .toList();
            var note = "Elected the preferred replicas of " + records.size() + " partitions as their leaders";
            return new Decision<>(records, null, records.isEmpty() ? null : note);
        };
    }

    /** @return null if nothing changes */
    private PartitionChangeRecord elect(MetadataImage image, PartitionId place) {
        var topic = image.topics().byId(place.topicId());
        var partition = topic == null ? null : topic.partition(place.partition());
        if (partition == null
                || partition.leader() == partition.replicas().get(0)
                || !sessions.preferredCanStay(image, topic, partition)) {
            return null;
        }
        return Elections.among(image, configs)
                .change(topic, partition, partition.isr(), partition.recovering(), Elections.Kind.PREFERRED);
    }
}
