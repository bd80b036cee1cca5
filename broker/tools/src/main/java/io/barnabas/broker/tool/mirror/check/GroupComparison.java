package io.barnabas.broker.tool.mirror.check;

import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.CommittedPosition;
import io.barnabas.broker.client.LogBound;
import io.barnabas.broker.client.PendingOffsets;
import io.barnabas.broker.tool.mirror.MirrorClusters;
import io.barnabas.broker.tool.mirror.SourceGroups;
import io.barnabas.protocol.TopicPartition;

/**
 * Compares the offsets of groups. A sync copies them only now and then, so the offset of a group that is at work is
 * expected to differ. So is one that points beyond the copy, because a sync holds it back.
 */
final class GroupComparison {
    private final MirrorClusters migration;
    private final Set<String> topics;
    private final Map<String, SortedMap<TopicPartition, CommittedPosition>> earlier = new TreeMap<>();
    private final Set<String> refused = new TreeSet<>();
    private final Set<String> following = new TreeSet<>();

    /** Takes a first look at the source, by which {@link #run} later tells the groups that are at work. */
    GroupComparison(MirrorClusters migration, Collection<String> topics) {
        this.migration = migration;
        this.topics = new TreeSet<>(topics);
        if (!topics.isEmpty()) {
            var seen = SourceGroups.look(migration.source(), this.topics::contains, null, PendingOffsets.TAKE_OLD);
            earlier.putAll(seen.offsets());
            refused.addAll(seen.refused());
        }
    }

    private Map<String, SortedMap<TopicPartition, CommittedPosition>> offsets(Client client) {
        return SourceGroups.lastOffsets(client, topics::contains, null);
    }

    void run(FirstDifferences findings) {
        if (earlier.isEmpty()) {
            return;
        }
        var ends = migration.target().partitions().bounds(topics, LogBound.HIGH_WATERMARK);
        var ours = offsets(migration.target());
        var source = migration.source();
        var withMembers = SourceGroups.members(source, topics::contains).keySet();
        var withMembersHere =
                SourceGroups.members(migration.target(), topics::contains).keySet();
        offsets(source)
                .forEach((group, offsets) -> offsets.forEach((place, theirs) -> {
                    var copied = ours.containsKey(group) ? ours.get(group).get(place) : null;
                    if (isSame(theirs, copied)) {
                        return;
                    }
                    if (withMembersHere.contains(group)) {
                        findings.add(CopyDifference.at(
                                place,
                                -1,
                                text(group, theirs, copied) + " It has members here, so no sync changes it."));
                    } else if (withMembers.contains(group)
                            || !offsets.equals(earlier.get(group))
                            || theirs.offset() > ends.getOrDefault(place, Long.MAX_VALUE)) {
                        following.add(group);
                    } else {
                        findings.add(CopyDifference.at(
                                place, -1, text(group, theirs, copied) + " \"barnabas mirror sync\" copies it."));
                    }
                }));
    }

    /** The groups whose offsets differ only because they still consume at the source, or are ahead of the copy. */
    Set<String> following() {
        return following;
    }

    /** The groups that the source's user may not describe. */
    Set<String> refused() {
        return refused;
    }

    private static boolean isSame(CommittedPosition theirs, CommittedPosition ours) {
        return ours != null
                && theirs.offset() == ours.offset()
                && theirs.epoch() == ours.epoch()
                && Objects.requireNonNullElse(theirs.metadata(), "")
                        .equals(Objects.requireNonNullElse(ours.metadata(), ""));
    }

    private static String text(String group, CommittedPosition theirs, CommittedPosition ours) {
        if (ours != null && ours.offset() == theirs.offset()) {
            return "The offset of group " + group + " has another epoch or other metadata than at the source.";
        }
        return "Group " + group + " has the offset " + theirs.offset() + " at the source, and "
                + (ours == null ? "none" : ours.offset()) + " in the copy.";
    }
}
