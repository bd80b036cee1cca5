package io.barnabas.broker.simulation;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.barnabas.metadata.image.MetadataImage;

/**
 * Remembers which machines have crashed since all replicas were last in sync, and decides whether committed records may
 * be lost. These records are on at least {@code min.insync.replicas} machines, but perhaps not on stable storage. They
 * may be lost when that many machines have crashed, and one of them has lost power.
 */
final class Crashes {
    private final int minInsyncReplicas;
    private final List<Runnable> whenLossIsPossible = new ArrayList<>();
    /** The epoch of each crashed broker, by its id. */
    private final Map<Integer, Long> epochs = new HashMap<>();

    private boolean lostPower;
    private boolean isLosing;
    private boolean mayHaveLost;

    Crashes(int minInsyncReplicas) {
        this.minInsyncReplicas = minInsyncReplicas;
    }

    /** @param forgets called whenever committed records may be lost */
    void whenLossIsPossible(Runnable forgets) {
        whenLossIsPossible.add(forgets);
    }

    /** Whether a crash now could lose committed records. */
    boolean wouldLose(int nodeId, boolean losesPower) {
        int crashed = epochs.size() + (epochs.containsKey(nodeId) ? 0 : 1);
        return crashed >= minInsyncReplicas && (lostPower || losesPower);
    }

    void crashed(int nodeId, boolean losesPower, MetadataImage image) {
        boolean loses = wouldLose(nodeId, losesPower);
        var broker = image.cluster().broker(nodeId);
        epochs.put(nodeId, broker == null ? -1 : broker.epoch());
        lostPower |= losesPower;
        if (loses) {
            mayHaveLost = true;
            isLosing = true;
            whenLossIsPossible.forEach(Runnable::run);
        }
    }

    /** Whether a machine has lost power or its disk since all replicas were last in sync. */
    boolean hasLostPower() {
        return lostPower;
    }

    /** Whether committed records may ever have been lost. */
    boolean mayHaveLost() {
        return mayHaveLost;
    }

    /**
     * Whether committed records may be lost now: until all replicas are in sync again, a replica without them may still
     * become the leader, and the others truncate their logs to match.
     */
    boolean isLosing() {
        return isLosing;
    }

    /** Forgets the crashes if all replicas are in sync again. */
    void review(MetadataImage image) {
        if (!epochs.isEmpty()
                && epochs.entrySet().stream()
                        .allMatch(crash -> image.cluster().isActive(crash.getKey())
                                && image.cluster().broker(crash.getKey()).epoch() > crash.getValue())
                && areInSync(image)) {
            epochs.clear();
            lostPower = false;
            isLosing = false;
        }
    }

    /** Whether all replicas of all partitions are in sync. */
    static boolean areInSync(MetadataImage image) {
        return image.topics().all().stream()
                .flatMap(topic -> topic.partitions().stream())
                .noneMatch(partition ->
                        partition.isr().size() < partition.replicas().size());
    }
}
