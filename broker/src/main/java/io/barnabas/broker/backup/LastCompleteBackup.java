package io.barnabas.broker.backup;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

import io.barnabas.protocol.PartitionId;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.tier.BackupData;
import io.barnabas.protocol.tier.BackupData.BackupPointer;
import io.barnabas.protocol.tier.BackupData.BackupTopic;
import io.barnabas.protocol.tier.GroupOffsetsData;
import io.barnabas.protocol.tier.GroupOffsetsData.SavedOffset;
import io.barnabas.protocol.tier.StoreLayout;
import io.barnabas.protocol.tier.TierCodec;

/**
 * Makes an incomplete backup safe to restore. Nobody knows whose output it lacks, so all groups and connectors go back to
 * where they were in the last complete backup. Without one, they go back to the start. Any other topic that has grown
 * since may have positions too, and is marked for {@link TopicsAhead}.
 */
final class LastCompleteBackup {
    private record GroupPartition(String groupId, PartitionId partition) {}

    private final BackupData complete;
    private final Map<PartitionId, BackupPointer> pointers;
    private final Set<Uuid> wereAhead;
    private final Map<GroupPartition, SavedOffset> offsets = new HashMap<>();

    LastCompleteBackup(BackupData complete) {
        this.complete = complete;
        pointers = pointersOf(complete);
        wereAhead = complete.topics().stream()
                .filter(topic -> TopicsAhead.includes(complete, topic))
                .map(BackupTopic::topicId)
                .collect(Collectors.toSet());
        complete.offsetPages().forEach(page -> forEachOffset(BackupStore.offsets(page.content()), offsets::put));
    }

    /** Blocks. The time is only an upper limit, because the metadata of release 0.4.0 calls every backup complete. */
    static LastCompleteBackup find(BackupStore store, StoreLayout layout, long timeMs) throws IOException {
        var listed = store.list(layout);
        long latestMs = listed.stream()
                .filter(each -> each.name().timeMs() == timeMs)
                .mapToLong(BackupStore.StoredBackup::orderMs)
                .findAny()
                .orElse(timeMs);
        var candidates = listed.stream()
                .filter(each -> each.orderMs() <= latestMs)
                .sorted(BackupChoice.NEWEST_FIRST)
                .toList();
        for (var candidate : candidates) {
            var backup = store.readIfIntact(candidate).filter(BackupCompleteness::isComplete);
            if (backup.isPresent()) {
                return new LastCompleteBackup(backup.get());
            }
        }
        return new LastCompleteBackup(new BackupData());
    }

    void setBack(BackupData incomplete) {
        var newPointers = pointersOf(incomplete);
        var reverted = changelogPartitions();
        for (var page : incomplete.offsetPages()) {
            var groups = BackupStore.offsets(page.content());
            forEachOffset(groups, (key, offset) -> {
                long start = newPointers
                        .getOrDefault(key.partition, new BackupPointer())
                        .startOffset();
                if (start > 0 && offset.offset() > 0 && !pointers.containsKey(key.partition)) {
                    newPointers.get(key.partition).lacksInput(true);
                }
                if (setBack(key, offset, start)) {
                    reverted.add(key.partition);
                }
            });
            page.content(TierCodec.encode(groups));
        }
        var hadPositions = complete.topics().stream()
                .filter(BackupTopic::hasPositions)
                .map(BackupTopic::topicId)
                .collect(Collectors.toSet());
        for (var topic : incomplete.topics()) {
            setBack(topic.hasPositions(topic.hasPositions() || hadPositions.contains(topic.topicId())), reverted);
        }
    }

    /** A changelog that the complete backup lacks keeps its records, because their input may have expired. */
    private Set<PartitionId> changelogPartitions() {
        var changelogs = StreamsChangelogs.of(complete);
        return complete.topics().stream()
                .filter(topic -> !topic.behind() && changelogs.contains(topic.name()))
                .flatMap(topic ->
                        topic.pointers().stream().map(each -> new PartitionId(topic.topicId(), each.partitionId())))
                .collect(Collectors.toCollection(HashSet::new));
    }

    /** Returns whether the group must read records again that the new pointer no longer has. */
    private boolean setBack(GroupPartition key, SavedOffset offset, long newStart) {
        var pointer = pointers.get(key.partition);
        long start = pointer == null ? newStart : pointer.startOffset();
        // Without any offset, a consumer might begin at the end.
        var earlier = offsets.getOrDefault(key, new SavedOffset().offset(start));
        boolean isPurged = Math.max(start, earlier.offset()) < Math.min(newStart, offset.offset());
        if (earlier.offset() < offset.offset()) {
            offset.offset(earlier.offset()).metadata(earlier.metadata());
        }
        return isPurged;
    }

    private void setBack(BackupTopic topic, Set<PartitionId> reverted) {
        var kept = new ArrayList<BackupPointer>();
        for (var pointer : topic.pointers()) {
            var id = new PartitionId(topic.topicId(), pointer.partitionId());
            if (topic.hasPositions() || reverted.contains(id)) {
                topic.behind(true).delayed(false);
                Optional.ofNullable(pointers.get(id)).ifPresent(kept::add);
            } else {
                kept.add(pointer);
            }
        }
        topic.pointers(kept)
                .mayBeAhead(
                        wereAhead.contains(topic.topicId()) || kept.stream().anyMatch(each -> hasGrown(topic, each)));
    }

    private boolean hasGrown(BackupTopic topic, BackupPointer now) {
        var before = pointers.getOrDefault(new PartitionId(topic.topicId(), now.partitionId()), new BackupPointer());
        return now.endOffset() > Math.max(now.startOffset(), before.endOffset())
                || !now.undecided().equals(before.undecided());
    }

    private static Map<PartitionId, BackupPointer> pointersOf(BackupData backup) {
        var found = new HashMap<PartitionId, BackupPointer>();
        for (var topic : backup.topics()) {
            topic.pointers().forEach(each -> found.put(new PartitionId(topic.topicId(), each.partitionId()), each));
        }
        return found;
    }

    private static void forEachOffset(GroupOffsetsData page, BiConsumer<GroupPartition, SavedOffset> action) {
        for (var group : page.groups()) {
            for (var topic : group.topics()) {
                for (var offset : topic.offsets()) {
                    var partition = new PartitionId(topic.topicId(), offset.partitionId());
                    action.accept(new GroupPartition(group.groupId(), partition), offset);
                }
            }
        }
    }
}
