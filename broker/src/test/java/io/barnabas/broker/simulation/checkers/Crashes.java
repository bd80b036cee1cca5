package io.barnabas.broker.simulation.checkers;

import java.util.HashMap;
import java.util.Map;

import io.barnabas.broker.simulation.machines.Crash;
import io.barnabas.metadata.image.MetadataImage;

/**
 * Remembers which machines have crashed since all replicas were last in sync. Committed records are on at least
 * {@code min.insync.replicas} machines, so fewer crashes must leave a copy. More crashes excuse nothing:
 * {@link DestroyedRecords} looks at the disks.
 */
public final class Crashes {
    private final int minInsyncReplicas;
    private final boolean durable;
    /** The epoch of each crashed broker, by its id. */
    private final Map<Integer, Long> epochs = new HashMap<>();

    private boolean lostPower;
    private boolean lostDisk;

    public Crashes(int minInsyncReplicas, boolean durable) {
        this.minInsyncReplicas = minInsyncReplicas;
        this.durable = durable;
    }

    /** Whether a crash now could lose committed records. */
    public boolean wouldLose(int nodeId, boolean losesPower) {
        int crashed = epochs.size() + (epochs.containsKey(nodeId) ? 0 : 1);
        return crashed >= minInsyncReplicas && (lostPower || losesPower);
    }

    public void crashed(int nodeId, Crash crash, MetadataImage image) {
        var broker = image.cluster().broker(nodeId);
        epochs.put(nodeId, broker == null ? -1 : broker.epoch());
        lostPower |= crash.losesRecords();
        lostDisk |= crash.losesDisk();
    }

    /** Whether a machine has lost power or its disk since all replicas were last in sync. */
    public boolean hasLostPower() {
        return lostPower;
    }

    /** Whether these crashes are more than replication and fsync promise to withstand. */
    boolean canDestroyAllCopies() {
        return epochs.size() >= minInsyncReplicas && canDestroyOneCopy();
    }

    boolean canDestroyOneCopy() {
        return durable ? lostDisk : lostPower;
    }

    /** Forgets the crashes if all replicas are in sync again. */
    public void review(MetadataImage image) {
        if (!epochs.isEmpty()
                && epochs.entrySet().stream()
                        .allMatch(crash -> image.cluster().isActive(crash.getKey())
                                && image.cluster().broker(crash.getKey()).epoch() > crash.getValue())
                && areInSync(image)) {
            epochs.clear();
            lostPower = false;
            lostDisk = false;
        }
    }

    /** Whether all replicas of all partitions are in sync. */
    public static boolean areInSync(MetadataImage image) {
        return image.topics().all().stream()
                .flatMap(topic -> topic.partitions().stream())
                .noneMatch(partition ->
                        partition.isr().size() < partition.replicas().size());
    }
}
