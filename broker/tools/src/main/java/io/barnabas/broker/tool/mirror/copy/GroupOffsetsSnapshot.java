package io.barnabas.broker.tool.mirror.copy;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.CommittedPosition;
import io.barnabas.broker.client.PendingOffsets;
import io.barnabas.broker.tool.mirror.ImportedEntries;
import io.barnabas.broker.tool.mirror.MirrorClusters;
import io.barnabas.broker.tool.mirror.MirrorState;
import io.barnabas.broker.tool.mirror.SourceGroups;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.ListGroupsResponse.ListedGroup;

/**
 * One look at the offsets of the source's groups in both clusters. An offset here that is higher than the source's is
 * either a copy from before a reset there, or progress that a consumer has made here. Notes tell them apart.
 */
public final class GroupOffsetsSnapshot {
    private final Client source;
    private final PendingOffsets pending;
    private final SortedMap<String, SortedMap<TopicPartition, CommittedPosition>> theirs;
    private final SortedMap<String, SortedMap<TopicPartition, CommittedPosition>> ours = new TreeMap<>();
    private final SortedMap<String, ListedGroup> groupsHere = new TreeMap<>();
    private final SortedSet<String> refused;
    private final MirrorState state;
    private final ImportedEntries groups;
    private final ImportedEntries copies;

    /** Reads both clusters, and changes nothing. */
    public GroupOffsetsSnapshot(MirrorClusters migration, Set<String> topics, PendingOffsets pending) {
        this.pending = pending;
        source = migration.source();
        var seen = SourceGroups.look(source, topics::contains, null, pending);
        theirs = seen.offsets();
        refused = seen.refused();
        // This comes after the offsets, so that the high watermarks are as new as they can be.
        state = migration.stateWithNotes();
        groups = new ImportedEntries("groups", state.notes());
        copies = new ImportedEntries("offsets", state.notes());
        if (!theirs.isEmpty() || (seesAll() && !groups.isEmpty())) {
            readOurs(migration.target(), topics);
            confirm(topics);
        }
    }

    /** Whether an offset that we have not seen at the source does not exist there. */
    private boolean seesAll() {
        return pending != PendingOffsets.LEAVE_OUT;
    }

    private void readOurs(Client target, Set<String> topics) {
        groupsHere.putAll(target.groups().listComplete());
        var known = groupsHere.keySet().stream()
                .filter(group -> theirs.containsKey(group) || groups.contains(List.of(group)))
                .toList();
        ours.putAll(SourceGroups.look(
                        target,
                        topics::contains,
                        known,
                        pending == PendingOffsets.WAIT ? pending : PendingOffsets.TAKE_OLD)
                .offsets());
    }

    /** Another sync may have copied newer offsets meanwhile, and only its coordinator knows that a group is gone. */
    private void confirm(Set<String> topics) {
        var doubted = ours.keySet().stream()
                .filter(group -> here(group).keySet().stream().anyMatch(place -> isFurtherHere(group, place)))
                .toList();
        if (!doubted.isEmpty()) {
            var seen = SourceGroups.look(source, topics::contains, doubted, pending);
            theirs.keySet().removeAll(Set.copyOf(doubted));
            theirs.putAll(seen.offsets());
            refused.addAll(seen.refused());
            ours.keySet().removeAll(refused);
        }
    }

    private boolean isFurtherHere(String group, TopicPartition place) {
        var there = there(group).get(place);
        return there == null ? seesAll() : here(group).get(place).offset() > there.offset();
    }

    /** The groups that have offsets at the source, or whose offsets an earlier sync copied here. */
    public SortedSet<String> groups() {
        var all = new TreeSet<>(theirs.keySet());
        all.addAll(ours.keySet());
        return all;
    }

    public SortedMap<TopicPartition, CommittedPosition> there(String group) {
        return theirs.getOrDefault(group, Collections.emptySortedMap());
    }

    public SortedMap<TopicPartition, CommittedPosition> here(String group) {
        return ours.getOrDefault(group, Collections.emptySortedMap());
    }

    MirrorState state() {
        return state;
    }

    boolean hasMembersHere(String group) {
        return groupsHere.containsKey(group) && SourceGroups.hasMembers(groupsHere.get(group));
    }

    /** Where consumers of this cluster have taken a group further than it is at the source. */
    public List<TopicPartition> progressHere(String group) {
        List<TopicPartition> places = new ArrayList<>();
        byTopic(here(group)).forEach((topic, offsets) -> {
            if (!copies.hasVersion(List.of(group, topic), version(offsets))) {
                offsets.keySet().stream()
                        .filter(place -> isFurtherHere(group, place))
                        .forEach(places::add);
            }
        });
        return places;
    }

    /** A sentence about a group that has {@link #progressHere}. */
    public String describeProgress(String group) {
        var place = progressHere(group).get(0);
        var there = there(group).get(place);
        return "The group " + group + " has read further here than at the source: " + place + " is at "
                + here(group).get(place).offset() + " here, and "
                + (there == null ? "has no offset" : "at " + there.offset()) + " there.";
    }

    /** Notes the offsets before and after these changes as copies. Call it before the commit, which may fail. */
    void remember(MirrorClusters migration, Map<String, SortedMap<TopicPartition, CommittedPosition>> changes) {
        changes.keySet().forEach(group -> groups.add(List.of(group)));
        for (var group : theirs.keySet()) {
            var changed = new TreeMap<>(here(group));
            changed.putAll(changes.getOrDefault(group, Collections.emptySortedMap()));
            changed.values().removeIf(committed -> committed.offset() < 0);
            var before = byTopic(here(group));
            byTopic(changed).forEach((topic, after) -> {
                var old = before.getOrDefault(topic, Collections.emptySortedMap());
                if (copies.hasVersion(List.of(group, topic), version(old)) || isCovered(group, old.keySet())) {
                    copies.setVersions(List.of(group, topic), List.of(version(old), version(after)));
                }
            });
        }
        groups.save(migration);
        copies.save(migration);
    }

    /** Whether the source is known to have come at least as far in all these partitions. */
    private boolean isCovered(String group, Collection<TopicPartition> places) {
        return places.stream().allMatch(place -> there(group).containsKey(place) && !isFurtherHere(group, place));
    }

    private static SortedMap<String, SortedMap<TopicPartition, CommittedPosition>> byTopic(
            SortedMap<TopicPartition, CommittedPosition> offsets) {
        SortedMap<String, SortedMap<TopicPartition, CommittedPosition>> topics = new TreeMap<>();
        offsets.forEach((place, committed) ->
                topics.computeIfAbsent(place.topic(), name -> new TreeMap<>()).put(place, committed));
        return topics;
    }

    private static List<String> version(SortedMap<TopicPartition, CommittedPosition> offsets) {
        return offsets.entrySet().stream()
                .map(entry ->
                        entry.getKey().partition() + "=" + entry.getValue().offset())
                .toList();
    }

    /** The groups of the source that its user may not describe. Nobody knows which topics they read. */
    public List<String> refused() {
        return List.copyOf(refused);
    }

    /** Sentences about the groups that this look may have missed. It asks the source. */
    public List<String> blindSpots() {
        List<String> sentences = new ArrayList<>();
        if (!refused.isEmpty()) {
            sentences.add("The source's user may not describe these groups, so their offsets are not copied, and a"
                    + " cut-over does not wait for their members: " + SyncPhrases.some(refused) + ".");
        }
        if (SourceGroups.mayHideGroups(source)) {
            sentences.add(
                    "The source's user lacks the permission DESCRIBE on the cluster, so the groups that it may not"
                            + " describe are left out unnoticed.");
        }
        return sentences;
    }
}
