package io.barnabas.broker.balance;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

import io.barnabas.metadata.image.PartitionImage;
import io.barnabas.metadata.image.TopicImage;
import io.barnabas.metadata.image.TopicsImage;
import io.barnabas.protocol.TopicPartition;

/**
 * Follows the reassignments from image to image, and tells this controller's from those of others. The metadata does
 * not say who began one. Those that were under way at first are inherited: they may be anybody's.
 */
final class Reassignments {
    private static final Comparator<TopicPartition> ORDER =
            Comparator.comparing(TopicPartition::topic).thenComparingInt(TopicPartition::partition);

    private final SortedMap<TopicPartition, PartitionImage> underWay = new TreeMap<>(ORDER);
    private final SortedMap<TopicPartition, OwnMove> own = new TreeMap<>(ORDER);
    private final Set<TopicPartition> inherited = new HashSet<>();
    /** Changes that this controller has asked for since the last image, and that need not have happened. */
    private final Set<TopicPartition> expected = new HashSet<>();

    private final Map<TopicPartition, Long> chosenMs = new HashMap<>();
    private final Map<TopicPartition, Long> cancelledMs = new HashMap<>();
    private final Set<Integer> holders = new TreeSet<>();
    private TopicsImage topics;

    /** What has happened between two images. */
    record News(List<OwnMove> finished, List<OwnMove> cancelled, boolean othersAreAtWork) {}

    static List<Integer> target(PartitionImage partition) {
        return partition.removingReplicas().isEmpty()
                ? partition.replicas()
                : partition.replicas().stream()
                        .filter(id -> !partition.removingReplicas().contains(id))
                        .toList();
    }

    static PartitionImage find(TopicsImage topics, TopicPartition name) {
        var topic = topics.byName(name.topic());
        return topic == null ? null : topic.partition(name.partition());
    }

    @SuppressWarnings("ReferenceEquality") // Images share what has not changed.
    News observe(TopicsImage next, long pauseMs, long nowMs) {
        chosenMs.values().removeIf(ms -> nowMs - ms >= pauseMs);
        cancelledMs.values().removeIf(ms -> nowMs - ms >= pauseMs);
        boolean othersChanged = next != topics && compare(next, nowMs);
        var finished = new ArrayList<OwnMove>();
        var cancelled = new ArrayList<OwnMove>();
        for (var move : List.copyOf(own.values())) {
            var name = move.partition();
            var partition = find(next, name);
            if (partition == null || !isSameTopic(next, name.topic())) {
                own.remove(name);
            } else if (!target(partition).equals(move.move().after())) {
                own.remove(name);
                if (!expected.contains(name)) {
                    cancelledMs.put(name, nowMs);
                    cancelled.add(move);
                }
            } else if (!partition.isReassigning()) {
                own.remove(name);
                finished.add(move);
            }
        }
        if (topics == null) {
            inherited.addAll(underWay.keySet());
        }
        inherited.retainAll(underWay.keySet());
        expected.clear();
        topics = next;
        boolean othersMove = underWay.entrySet().stream()
                .anyMatch(move -> !own.containsKey(move.getKey()) && hasLeader(move.getValue()));
        return new News(finished, cancelled, othersChanged || othersMove || !cancelled.isEmpty());
    }

    private boolean isSameTopic(TopicsImage next, String name) {
        return topics.byId(next.byName(name).id()) != null;
    }

    /** Returns whether somebody else has changed the replicas of a partition. */
    @SuppressWarnings("ReferenceEquality") // Images share what has not changed.
    private boolean compare(TopicsImage next, long nowMs) {
        boolean othersChanged = false;
        underWay.clear();
        holders.clear();
        for (var topic : next.all()) {
            TopicImage earlier = topics == null ? null : topics.byId(topic.id());
            for (var partition : topic.partitions()) {
                for (int id : partition.replicas()) {
                    if (!partition.addingReplicas().contains(id)) {
                        holders.add(id);
                    }
                }
                if (partition.isReassigning()) {
                    underWay.put(new TopicPartition(topic.name(), partition.partition()), partition);
                }
                var was = earlier == null || earlier == topic ? null : earlier.partition(partition.partition());
                if (was != null && !target(was).equals(target(partition))) {
                    othersChanged |= changed(new TopicPartition(topic.name(), was.partition()), was, partition, nowMs);
                }
            }
        }
        return othersChanged;
    }

    private boolean changed(TopicPartition name, PartitionImage was, PartitionImage now, long nowMs) {
        var move = own.get(name);
        inherited.remove(name);
        if (expected.contains(name) || (move != null && move.move().after().equals(target(now)))) {
            return false;
        }
        chosenMs.put(name, nowMs);
        if (was.isReassigning()) {
            cancelledMs.put(name, nowMs);
        }
        return true;
    }

    static boolean hasLeader(PartitionImage partition) {
        return partition.leader() != PartitionImage.NO_LEADER;
    }

    void began(OwnMove move) {
        own.put(move.partition(), move);
    }

    /** Keeps the next image of this partition from being taken for the work of an operator. */
    void expectChange(TopicPartition name) {
        expected.add(name);
    }

    /** Tells whether an operator's choice forbids a move for now. Only a cancellation delays an urgent one. */
    boolean isLeftAlone(TopicPartition name, Cause cause) {
        return cancelledMs.containsKey(name) || (cause == Cause.SHARE && chosenMs.containsKey(name));
    }

    SortedMap<TopicPartition, PartitionImage> underWay() {
        return underWay;
    }

    Collection<OwnMove> own() {
        return own.values();
    }

    /** Returns this controller's move of a partition; null if it has none. */
    OwnMove own(TopicPartition name) {
        return own.get(name);
    }

    boolean isInherited(TopicPartition name) {
        return inherited.contains(name);
    }

    /** Counts the moves that copy and may be automatic. One without a leader may never end, so it takes no place. */
    int copying() {
        return (int) underWay.entrySet().stream()
                .filter(move -> own.containsKey(move.getKey()) || inherited.contains(move.getKey()))
                .filter(move -> hasLeader(move.getValue()))
                .count();
    }

    /** Returns the brokers that have replicas, registered or not. One that is being added does not count yet. */
    Set<Integer> holders() {
        return holders;
    }
}
