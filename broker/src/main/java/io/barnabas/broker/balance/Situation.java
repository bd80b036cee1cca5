package io.barnabas.broker.balance;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntPredicate;

import io.barnabas.metadata.image.ConfigsImage.ResourceType;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.metadata.image.PartitionImage;
import io.barnabas.protocol.TopicPartition;

/**
 * All that the rules know at one moment, and what follows from it for single brokers and moves.
 *
 * @param brokers those that are registered or have replicas
 * @param spared brokers whose disks were too full a short time ago
 * @param overflowed those whose disks were so full that not even a repair goes there
 */
record Situation(
        MetadataImage image,
        BalanceSettings settings,
        long nowMs,
        Set<Integer> brokers,
        Set<Integer> spared,
        Set<Integer> overflowed,
        Presence presence,
        Disks disks,
        Reassignments reassignments) {
    /** A broker that has not reported its disks after so many intervals is of an older release, or lacks the key. */
    private static final int REPORTS_AWAITED = 3;

    List<Integer> brokers(IntPredicate condition) {
        return brokers.stream().filter(condition::test).toList();
    }

    boolean isUp(int id) {
        return image.cluster().isActive(id);
    }

    /**
     * Tells whether a broker is away and has replicas. Nobody misses an empty one. Otherwise a move to a new broker that
     * dies could make too many seem away, and would then never be given up.
     */
    boolean isMissed(int id) {
        return !isUp(id) && reassignments.holders().contains(id);
    }

    boolean isGone(int id) {
        return presence.isAwayFor(id, settings.absentMs(), nowMs);
    }

    boolean isStable(int id) {
        return presence.isStable(id, settings, nowMs) && (disks.isKnown(id) || isSilent(id));
    }

    boolean isSilent(int id) {
        return !disks.isKnown(id) && presence.isUpFor(id, REPORTS_AWAITED * settings.intervalMs(), nowMs);
    }

    boolean isFilling(int id) {
        return isStable(id) && disks.percent(id) > settings.diskPercent();
    }

    /** Tells whether a broker's past allows moves to it. Cordons and free space are other questions. */
    boolean isTrusted(int id, Cause cause) {
        return cause == Cause.REPAIR
                ? presence.isUpFor(id, settings.patienceMs(), nowMs)
                        && (disks.isKnown(id) || isSilent(id))
                        && !overflowed.contains(id)
                : isStable(id) && !spared.contains(id);
    }

    Set<Integer> targets(Cause cause) {
        return new TreeSet<>(
                brokers(id -> isTrusted(id, cause) && image.cluster().broker(id).takesReplicas()));
    }

    /** Returns the brokers that must lose replicas. */
    List<Integer> sources(Cause cause) {
        return switch (cause) {
            case REPAIR -> brokers(id -> isMissed(id) && isGone(id));
            case DISK -> brokers(this::isFilling);
            case SHARE -> List.of();
        };
    }

    /** Returns what the reassignments under way still copy to each broker. */
    Map<Integer, Long> comingBytes() {
        var coming = new HashMap<Integer, Long>();
        reassignments.underWay().forEach((name, partition) -> {
            for (int id : partition.addingReplicas()) {
                long missing = disks.size(name, partition) - Math.max(0, disks.sizeOn(id, name));
                coming.merge(id, Math.max(0, missing), Long::sum);
            }
        });
        return coming;
    }

    PartitionImage partition(TopicPartition name) {
        return Reassignments.find(image.topics(), name);
    }

    /** Tells whether the partition is as the plan assumed, and can be copied. */
    boolean allows(OwnMove move) {
        var partition = partition(move.partition());
        return partition != null
                && !partition.isReassigning()
                && partition.replicas().equals(move.move().before())
                && isUp(partition.leader())
                && !reassignments.isLeftAlone(move.partition(), move.cause())
                && (move.cause() != Cause.SHARE || partition.isr().containsAll(partition.replicas()))
                && (move.cause() == Cause.REPAIR || !stopsWrites(move));
    }

    /**
     * A partition with fewer replicas than min.insync.replicas takes writes while all are in sync. The replica that a
     * move adds counts too, so writes with acks=all would fail until it has caught up.
     */
    private boolean stopsWrites(OwnMove own) {
        var move = own.move();
        var ofTopic = image.configs().of(ResourceType.TOPIC, move.topic()).get(BalanceSettings.MIN_INSYNC);
        int minimum = ofTopic == null ? settings.minInsyncReplicas() : Integer.parseInt(ofTopic.trim());
        return !move.onlyReorders() && minimum > move.before().size();
    }
}
