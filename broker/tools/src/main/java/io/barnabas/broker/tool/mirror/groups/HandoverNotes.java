package io.barnabas.broker.tool.mirror.groups;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.barnabas.broker.client.CommittedPosition;
import io.barnabas.broker.tool.mirror.HaltReason;
import io.barnabas.broker.tool.mirror.ImportedEntries;
import io.barnabas.broker.tool.mirror.MirrorClusters;
import io.barnabas.broker.tool.mirror.MirrorState;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.DescribeMirrorResponse.MirrorTopic;
import io.barnabas.protocol.mirror.MirrorTopicState;

/**
 * Remembers where the groups stood when their topics moved, as one hash for each group and scope. A scope is a
 * partition. If that would take too much of every node's heap, it is all topics of a cut-over.
 */
public final class HandoverNotes {
    static final int MOST_BY_PARTITION = 20_000;
    public static final int MOST_HASHES = 100_000;

    private static final List<String> BY_PARTITION = List.of("by partition");
    private static final List<String> NO_ROOM = List.of("no room");

    /** @param isNoted false if nobody knows where the groups stood, as after a cut-over of release 0.3.0 */
    record Scope(String id, boolean isNoted) {}

    private final MirrorState state;
    private final ImportedEntries scopes;
    private final ImportedEntries positions;
    private final ImportedEntries diverged;
    private final Map<String, Scope> shared = new HashMap<>();
    private final Set<String> byPartition = new HashSet<>();
    private final SortedSet<String> unknown = new TreeSet<>();

    public HandoverNotes(MirrorState withNotes) {
        state = withNotes;
        scopes = new ImportedEntries("moved-scopes", state.notes());
        positions = new ImportedEntries("moved-groups", state.notes());
        diverged = new ImportedEntries("moved-diverged", state.notes());
        state.topics().stream()
                .collect(Collectors.groupingBy(topic -> scopes.versions(identity(topic, topic.forced()))))
                .forEach((versions, together) -> {
                    if (!versions.isEmpty()) {
                        learnScope(together, together.get(0).forced());
                    }
                });
    }

    /** What a failed cut-over has noted must not count for a forced one. */
    private static List<?> identity(MirrorTopic topic, boolean isForced) {
        return List.of(topic.topicId(), isForced);
    }

    private static List<Uuid> ids(List<MirrorTopic> topics) {
        return topics.stream().map(MirrorTopic::topicId).toList();
    }

    private void learnScope(List<MirrorTopic> together, boolean isForced) {
        var first = identity(together.get(0), isForced);
        var names = together.stream().map(MirrorTopic::name).toList();
        names.forEach(shared::remove);
        if (scopes.hasVersion(first, BY_PARTITION)) {
            byPartition.addAll(names);
        } else if (scopes.hasVersion(first, ids(together))) {
            var scope = new Scope(scopes.versions(first).get(0), true);
            names.forEach(name -> shared.put(name, scope));
        } else {
            unknown.addAll(names);
        }
    }

    /** Notes the positions with which these topics are about to move. */
    public void record(MirrorClusters migration, Set<String> moving, GroupPositions seen, boolean isForced) {
        var names = new HashSet<>(moving);
        var topics = state.topics().stream()
                .filter(topic -> names.contains(topic.name()))
                .toList();
        if (topics.isEmpty()) {
            return;
        }
        if (state.topics().stream().allMatch(HandoverNotes::isMirrored)) {
            scopes.retain(Stream.empty());
            positions.retain(Stream.empty());
        }
        var groups = seen.readersOf(names);
        long pairs =
                groups.stream().mapToLong(group -> seen.of(group, names).size()).sum();
        boolean hasRoom = positions.size() + groups.size() <= MOST_HASHES;
        List<?> version = positions.size() + pairs <= MOST_BY_PARTITION ? BY_PARTITION : ids(topics);
        topics.forEach(topic -> scopes.setVersions(identity(topic, isForced), List.of(hasRoom ? version : NO_ROOM)));
        if (hasRoom) {
            learnScope(topics, isForced);
            groups.forEach(group -> byScope(seen.of(group, names)).forEach((scope, some) -> set(group, scope, some)));
        }
        // A scope counts only once all its groups are there.
        positions.save(migration);
        scopes.save(migration);
    }

    /** Notes the topics whose copy a fault has stopped: the same offsets may mean other records at the source. */
    public void recordDiverged(MirrorClusters migration, Collection<MirrorTopic> stopped) {
        stopped.stream()
                .filter(topic -> !HaltReason.explains(topic))
                .forEach(topic -> diverged.add(List.of(topic.topicId())));
        diverged.save(migration);
    }

    static boolean isMirrored(MirrorTopic topic) {
        return topic.state() == MirrorTopicState.COPYING.code() || topic.state() == MirrorTopicState.STOPPED.code();
    }

    boolean hasDiverged(String topic) {
        return diverged.contains(List.of(state.topic(topic).topicId()));
    }

    /** The topics whose offsets at the cut-over are unknown: the notes were full, or a topic that moved along is gone. */
    SortedSet<String> unknown() {
        return unknown;
    }

    /** These topics, and those that share a scope with one of them. */
    Set<String> withCompanions(Collection<String> topics) {
        var wanted = topics.stream().map(shared::get).collect(Collectors.toSet());
        var all = new HashSet<>(topics);
        shared.keySet().stream()
                .filter(topic -> wanted.contains(shared.get(topic)))
                .forEach(all::add);
        return all;
    }

    /** Leaves out the partitions without an offset. */
    Map<Scope, SortedMap<TopicPartition, CommittedPosition>> byScope(Map<TopicPartition, CommittedPosition> all) {
        Map<Scope, SortedMap<TopicPartition, CommittedPosition>> parts = new LinkedHashMap<>();
        all.forEach((place, position) -> {
            if (position.offset() >= 0) {
                parts.computeIfAbsent(scopeOf(place), scope -> new TreeMap<>()).put(place, position);
            }
        });
        return parts;
    }

    private Scope scopeOf(TopicPartition place) {
        var topic = place.topic();
        return shared.containsKey(topic)
                ? shared.get(topic)
                : new Scope(state.topic(topic).topicId() + "-" + place.partition(), byPartition.contains(topic));
    }

    boolean stoodAt(String group, Scope scope, Map<TopicPartition, CommittedPosition> some) {
        var identity = List.of(scope.id(), group);
        return (some.isEmpty() && positions.versions(identity).isEmpty())
                || positions.hasVersion(identity, List.of(GroupPositions.fingerprint(some)));
    }

    void set(String group, Scope scope, Map<TopicPartition, CommittedPosition> some) {
        if (scope.isNoted()) {
            positions.setVersions(List.of(scope.id(), group), List.of(List.of(GroupPositions.fingerprint(some))));
        }
    }

    /** Before positions are written back: lets both the old and the new ones pass, as far as there is room. */
    void expect(
            String group,
            Scope scope,
            Map<TopicPartition, CommittedPosition> old,
            Map<TopicPartition, CommittedPosition> next) {
        if (scope.isNoted() && stoodAt(group, scope, old) && positions.size() < MOST_HASHES) {
            positions.setVersions(
                    List.of(scope.id(), group),
                    List.of(List.of(GroupPositions.fingerprint(old)), List.of(GroupPositions.fingerprint(next))));
        }
    }

    void save(MirrorClusters migration) {
        positions.save(migration);
    }
}
