package io.barnabas.broker.backup;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.protocol.PartitionId;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.tier.BackupData.BackupTopic;
import io.barnabas.protocol.tier.TierPointer;

/** Turns the cuts of a backup into the pointers that it saves, and finds what they lack. For one thread at a time. */
final class CutTopics {
    /** A failing store gives each partition a reason of its own. */
    private static final int MAX_REASONS = 5;

    private final MetadataImage held;
    private final MetadataImage image;
    private final Map<PartitionId, CutProgress> cuts;
    private final Map<String, List<TopicPartition>> lackingByReason = new LinkedHashMap<>();

    /** The images are from before the first cut, and from after the last upload. */
    CutTopics(MetadataImage held, MetadataImage image, Map<PartitionId, CutProgress> cuts) {
        this.held = held;
        this.image = image;
        this.cuts = cuts;
        cuts.values().stream().filter(cut -> cut.is(CutState.UPLOADED)).forEach(this::check);
    }

    MetadataImage image() {
        return image;
    }

    /** No pointer is from older metadata. */
    long firstIndex() {
        return held.index();
    }

    private void check(CutProgress cut) {
        var before = pointerIn(held, cut);
        if (pointerIn(image, cut).outdated()) {
            cut.giveUp("The metadata was replaced by an older one during the backup.");
        } else if (before.exists() && !before.outdated() && cut.pointer().startOffset() > before.startOffset()) {
            cut.giveUp("Records were deleted during the backup.");
        } else if (!cut.pointer().damaged().isEmpty()) {
            cut.giveUp(cut.pointer().damaged().sentence(cut.name()));
        } else {
            cut.inconsistency().ifPresent(cut::giveUp);
        }
    }

    private static TierPointer pointerIn(MetadataImage metadata, CutProgress cut) {
        return metadata.tiers().pointer(cut.id().topicId(), cut.id().partition());
    }

    /** A partition that was created after the cuts has none, and comes back empty. */
    private List<CutProgress> cutsOf(BackupTopic topic) {
        return IntStream.range(0, topic.tiered() ? topic.partitionCount() : 0)
                .mapToObj(partition -> cuts.get(new PartitionId(topic.topicId(), partition)))
                .filter(Objects::nonNull)
                .toList();
    }

    SortedMap<Integer, TierPointer> pointers(BackupTopic topic) {
        var pointers = new TreeMap<Integer, TierPointer>();
        for (var cut : cutsOf(topic)) {
            // A delayed upload may have passed the cut, which only an incomplete backup would tell.
            var pointer = cut.is(CutState.UPLOADED) ? cut.pointer() : pointerIn(cut.isGivenUp() ? image : held, cut);
            // Some uploads of a partition that is being restored are only in a folder that its pointer will forget.
            if (pointer.exists() && !pointer.isRestoring()) {
                pointers.put(cut.id().partition(), pointer);
            }
        }
        return pointers;
    }

    /** Called once for each topic, before {@link #problems}. */
    BackupTopic withRecords(BackupTopic topic) {
        pointers(topic).forEach((partition, pointer) -> topic.pointers().add(SavedTopics.saved(partition, pointer)));
        var own = cutsOf(topic);
        var failed = own.stream().filter(CutProgress::isGivenUp).toList();
        failed.forEach(cut -> lackingByReason
                .computeIfAbsent(cut.problem(), reason -> new ArrayList<>())
                .add(cut.name()));
        boolean wasNotTiered = topic.tiered() && own.isEmpty() && held.topics().byId(topic.topicId()) != null;
        boolean isDelayed = wasNotTiered || own.stream().anyMatch(cut -> cut.is(CutState.DELAYED));
        if (image.schemaTopic().protects(topic.name()) && (isDelayed || !topic.tiered())) {
            lackingByReason.put(
                    "It was not tiered throughout the backup. The controllers need remote.store.url too.",
                    List.of(new TopicPartition(topic.name(), 0)));
            return topic.behind(true);
        }
        return topic.behind(isDelayed || !failed.isEmpty())
                .delayed(isDelayed && failed.isEmpty())
                .mayBeAhead(own.stream().anyMatch(CutProgress::mayBeAhead))
                .hasPositions(own.stream().anyMatch(CutProgress::hasPositions));
    }

    List<String> problems() {
        return BackupPhrases.shortened(lackingByReason.entrySet().stream()
                .limit(MAX_REASONS)
                .map(each -> "It lacks records of " + BackupPhrases.names(each.getValue()) + ". " + each.getKey())
                .toList());
    }
}
