package io.barnabas.metadata.image;

import java.util.List;

import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.metadata.PartitionChangeRecord;
import io.barnabas.protocol.metadata.PartitionRecord;

/**
 * One partition. Immutable; all lists are unmodifiable.
 *
 * @param replicas broker ids, the preferred leader first
 * @param directories the log directory of each replica, in the order of {@code replicas}; see {@link DirectoryIds}
 * @param isr in-sync replicas
 * @param elr eligible leader replicas (KIP-966): out of sync, but known to hold every committed record
 * @param lastKnownElr the last leader while the partition has none, otherwise empty
 * @param addingReplicas replicas that a reassignment adds
 * @param removingReplicas replicas that a reassignment removes
 * @param leader broker id, {@link #NO_LEADER} if there is none
 * @param recovering whether the leader was elected uncleanly and has not finished recovering
 * @param leaderEpoch increases with each election
 * @param partitionEpoch increases with each change
 * @param handoverRequested whether the controller waits for the leader before it elects another. Any change ends this
 */
public record PartitionImage(
        int partition,
        List<Integer> replicas,
        List<Uuid> directories,
        List<Integer> isr,
        List<Integer> elr,
        List<Integer> lastKnownElr,
        List<Integer> addingReplicas,
        List<Integer> removingReplicas,
        int leader,
        boolean recovering,
        int leaderEpoch,
        int partitionEpoch,
        boolean handoverRequested) {
    public static final int NO_LEADER = -1;
    /** Value in a change record: the leader does not change. */
    public static final int NO_LEADER_CHANGE = -2;

    private static final byte RECOVERING = 1;
    private static final byte NO_RECOVERY_CHANGE = -1;

    /** @param cluster the registered brokers. Their id objects of the log directories are reused, to save memory */
    static PartitionImage of(PartitionRecord record, ClusterImage cluster) {
        var replicas = List.copyOf(record.replicas());
        return new PartitionImage(
                record.partitionId(),
                replicas,
                shared(directories(record.directories(), replicas.size()), replicas, cluster),
                record.isr().equals(replicas) ? replicas : List.copyOf(record.isr()),
                copy(record.eligibleLeaderReplicas(), List.of()),
                copy(record.lastKnownElr(), List.of()),
                List.copyOf(record.addingReplicas()),
                List.copyOf(record.removingReplicas()),
                record.leader(),
                record.leaderRecoveryState() == RECOVERING,
                record.leaderEpoch(),
                record.partitionEpoch(),
                false);
    }

    public PartitionRecord toRecord(Uuid topicId) {
        var record = new PartitionRecord()
                .topicId(topicId)
                .partitionId(partition)
                .replicas(replicas)
                .isr(isr)
                .removingReplicas(removingReplicas)
                .addingReplicas(addingReplicas)
                .leader(leader)
                .leaderRecoveryState(recovering ? RECOVERING : 0)
                .leaderEpoch(leaderEpoch)
                .partitionEpoch(partitionEpoch)
                .directories(directories);
        if (!elr.isEmpty()) {
            record.eligibleLeaderReplicas(elr);
        }
        if (!lastKnownElr.isEmpty()) {
            record.lastKnownElr(lastKnownElr);
        }
        return record;
    }

    /** This partition after a change. A change that names a leader, even the same one, starts a new leader epoch. */
    public PartitionImage with(PartitionChangeRecord change) {
        var nextReplicas = copy(change.replicas(), replicas);
        boolean sameLeader = change.leader() == NO_LEADER_CHANGE;
        return new PartitionImage(
                partition,
                nextReplicas,
                directories(change.directories() == null ? directories : change.directories(), nextReplicas.size()),
                nextReplicas.equals(change.isr()) ? nextReplicas : copy(change.isr(), isr),
                copy(change.eligibleLeaderReplicas(), elr),
                copy(change.lastKnownElr(), lastKnownElr),
                copy(change.addingReplicas(), addingReplicas),
                copy(change.removingReplicas(), removingReplicas),
                sameLeader ? leader : change.leader(),
                change.leaderRecoveryState() == NO_RECOVERY_CHANGE
                        ? recovering
                        : change.leaderRecoveryState() == RECOVERING,
                sameLeader ? leaderEpoch : leaderEpoch + 1,
                partitionEpoch + 1,
                false);
    }

    PartitionImage withHandoverRequested() {
        return new PartitionImage(
                partition,
                replicas,
                directories,
                isr,
                elr,
                lastKnownElr,
                addingReplicas,
                removingReplicas,
                leader,
                recovering,
                leaderEpoch,
                partitionEpoch,
                true);
    }

    PartitionImage withoutElr() {
        return with(new PartitionChangeRecord()
                .partitionId(partition)
                .eligibleLeaderReplicas(List.of())
                .lastKnownElr(List.of()));
    }

    /** The directory that holds a broker's replica; {@link DirectoryIds#UNASSIGNED} if the broker has none. */
    public Uuid directoryOf(int broker) {
        int at = replicas.indexOf(broker);
        return at < 0 ? DirectoryIds.UNASSIGNED : directories.get(at);
    }

    /** The replicas after the reassignment, if there is one. */
    public List<Integer> targetReplicas() {
        return replicasWithout(removingReplicas);
    }

    /** The replicas before it, in no particular order. */
    public List<Integer> oldReplicas() {
        return replicasWithout(addingReplicas);
    }

    private List<Integer> replicasWithout(List<Integer> others) {
        return others.isEmpty()
                ? replicas
                : replicas.stream().filter(id -> !others.contains(id)).toList();
    }

    public boolean isReassigning() {
        return !addingReplicas.isEmpty() || !removingReplicas.isEmpty();
    }

    /**
     * Whether fewer replicas are in sync than required. As in Apache Kafka, replicas that a reassignment adds do not
     * count yet.
     */
    public boolean isUnderReplicated() {
        return isr.size() < replicas.size() - addingReplicas.size();
    }

    /**
     * The number of replicas that caps min.insync.replicas. One that a reassignment adds counts only while it is in
     * sync, so that a move does not stop a partition with few replicas.
     */
    public int establishedReplicas(List<Integer> inSync) {
        int count = replicas.size();
        for (int added : addingReplicas) {
            count -= inSync.contains(added) ? 0 : 1;
        }
        return Math.max(1, count);
    }

    private static <T> List<T> copy(List<T> list, List<T> otherwise) {
        return list == null ? otherwise : List.copyOf(list);
    }

    /**
     * Replaces the ids of log directories by equal ones that the brokers' registrations already use. Otherwise each
     * record would have its own objects, which would take a third of the memory of all partitions in a large cluster.
     */
    private static List<Uuid> shared(List<Uuid> directories, List<Integer> replicas, ClusterImage cluster) {
        var ids = new Uuid[directories.size()];
        for (int i = 0; i < ids.length; i++) {
            var broker = cluster.broker(replicas.get(i));
            int at = broker == null ? -1 : broker.directories().indexOf(directories.get(i));
            ids[i] = at < 0 ? directories.get(i) : broker.directories().get(at);
        }
        return List.of(ids);
    }

    /** Returns the directories in a record. Old records have none, because log directories had no ids. */
    private static List<Uuid> directories(List<Uuid> directories, int replicas) {
        if (directories.size() == replicas) {
            return List.copyOf(directories);
        }
        if (!directories.isEmpty()) {
            throw new MetadataException("A partition with " + replicas + " replicas has " + directories.size()
                    + " log directories: the metadata log is damaged or was written by an incompatible version.");
        }
        var unknown = new Uuid[replicas];
        java.util.Arrays.fill(unknown, DirectoryIds.MIGRATING);
        return List.of(unknown);
    }
}
