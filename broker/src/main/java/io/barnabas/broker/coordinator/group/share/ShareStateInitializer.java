package io.barnabas.broker.coordinator.group.share;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;

import io.barnabas.broker.coordinator.DecisionBuilder;
import io.barnabas.broker.coordinator.group.share.StateWork.Failure;
import io.barnabas.broker.coordinator.group.state.Refusal;
import io.barnabas.broker.coordinator.group.state.ShardParts;
import io.barnabas.broker.coordinator.group.topics.TopicFacts;
import io.barnabas.broker.coordinator.group.topics.Topics;
import io.barnabas.broker.coordinator.share.ShareKey;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.Uuid;

/** Creates the state of share partitions: for a group's subscriptions, or with an administrator's offsets. */
final class ShareStateInitializer {
    /** The partition's leader applies {@code share.auto.offset.reset}. */
    private static final long LEADER_CHOOSES = -1;
    /** Longer than a broker repeats a call to the share coordinator. */
    private static final long LATE_CALLS_MS = 35_000;

    private final ShardParts parts;

    /** By group id, the steady time until which a deletion may still arrive. It outlives the group. */
    private final Map<String, Long> heldBack = new HashMap<>();

    /** The offset at which a share partition starts. */
    record Start(TopicFacts topic, int partition, long offset) {}

    ShareStateInitializer(ShardParts parts) {
        this.parts = parts;
    }

    /** Called when a deletion may still be on its way. It has no epoch, and would delete new state too. */
    void holdBack(String groupId, DecisionBuilder builder) {
        heldBack.values().removeIf(untilMs -> untilMs <= builder.steadyMs());
        heldBack.put(groupId, builder.steadyMsIn(LATE_CALLS_MS));
    }

    /** Returns how long a group's heartbeats must wait before they begin work; 0 if they need not. */
    long waitMs(ShareGroup group, DecisionBuilder builder) {
        long untilMs = Math.max(group.queue().retryMs(), heldBack.getOrDefault(group.id(), Long.MIN_VALUE));
        return Math.max(untilMs, builder.steadyMs()) - builder.steadyMs();
    }

    /**
     * Returns the subscribed partitions without state. Those of a topic that the group reads already start at 0: they
     * were added later, and nothing in them is older than the subscription.
     */
    static List<Start> missing(ShareGroup group, Topics topics) {
        var missing = new ArrayList<Start>();
        for (String name : group.subscribedTopics()) {
            var topic = topics.byName(name);
            var known = topic == null ? null : group.stored().initialized(topic.id());
            for (int partition = 0; known != null && partition < topic.partitionCount(); partition++) {
                if (!known.contains(partition)) {
                    missing.add(new Start(topic, partition, known.isEmpty() ? LEADER_CHOOSES : 0));
                }
            }
        }
        return missing;
    }

    /**
     * Begins the work. Precondition: the group's queue is not busy.
     *
     * @return why the group cannot have these partitions; null if the work has begun and {@code then} will run
     */
    Refusal begin(ShareGroup group, List<Start> starts, StateQueue.Sequel then, DecisionBuilder builder) {
        if (starts.isEmpty()) {
            then.run(Map.of(), builder);
            return null;
        }
        if (builder.steadyMs() < heldBack.getOrDefault(group.id(), Long.MIN_VALUE)) {
            return new Refusal(
                    ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
                    "An earlier deletion of this group's offsets may still be under way. Try again.");
        }
        var stored = group.stored().copy();
        starts.forEach(start -> stored.beginInitializing(start.topic(), start.partition()));
        var record = ShareRecords.stored(group.id(), stored);
        // Later records may list a topic in two stages, and must fit too.
        int limit = parts.config().maxRecordBytes() / 2;
        if (record.sizeBytes() > limit) {
            return new Refusal(
                    ErrorCode.UNKNOWN_SERVER_ERROR,
                    "The list of the group's partitions takes " + record.sizeBytes() + " bytes, but the limit is "
                            + limit + " (half of message.max.bytes).");
        }
        long growth = stored.heapBytes(group.id()) - group.stored().heapBytes(group.id());
        var noRoom = parts.groups().accounts().refusalOf(group.id(), growth, 0);
        if (noRoom != null) {
            return noRoom;
        }
        int stateEpoch = unusedEpoch(group, builder);
        parts.writer().write(List.of(record), builder);
        var calls = new ArrayList<StateWork.Call>();
        starts.forEach(start -> calls.add(new StateWork.Initialize(key(group, start), stateEpoch, start.offset())));
        StateQueue.Sequel sequel = (failures, later) -> {
            end(group, starts, failures, later);
            then.run(failures, later);
        };
        group.queue().start(new StateWork(group.id(), calls), sequel, builder);
        return null;
    }

    /**
     * The share coordinator accepts an equal state epoch. So each attempt needs a higher one, or a late call of an
     * earlier attempt could wipe out what members have acknowledged since.
     */
    private int unusedEpoch(ShareGroup group, DecisionBuilder builder) {
        if (group.generation() <= group.queue().usedEpoch()) {
            int epoch = group.queue().usedEpoch() + 1;
            parts.writer().write(List.of(ShareRecords.epoch(group.id(), epoch, group.metadataHash())), builder);
            if (group.isEmpty()) {
                parts.writer().write(List.of(ShareRecords.targetEpoch(group.id(), epoch, 0)), builder);
            }
        }
        group.queue().used(group.generation());
        return group.generation();
    }

    private void end(ShareGroup group, List<Start> starts, Map<ShareKey, Failure> failures, DecisionBuilder builder) {
        var troubled = new HashSet<Uuid>();
        failures.keySet().forEach(key -> troubled.add(key.topicId()));
        var stored = group.stored().copy();
        for (var start : starts) {
            // A new topic is initialized as a whole, or its other partitions would later count as added.
            boolean failed = start.offset() == LEADER_CHOOSES
                    ? troubled.contains(start.topic().id())
                    : failures.containsKey(key(group, start));
            if (!failed) {
                stored.endInitializing(start.topic().id(), start.partition());
                group.hasNewPartitions(true);
            }
        }
        if (failures.size() < starts.size()) {
            parts.writer().write(List.of(ShareRecords.stored(group.id(), stored)), builder);
        }
    }

    static ShareKey key(ShareGroup group, Start start) {
        return new ShareKey(group.id(), start.topic().id(), start.partition());
    }
}
