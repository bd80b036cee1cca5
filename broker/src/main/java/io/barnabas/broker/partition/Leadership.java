package io.barnabas.broker.partition;

import java.util.List;

import io.barnabas.protocol.ErrorCode;

/**
 * The leader and the replicas of a partition, as this broker last learned them from the metadata. Immutable.
 *
 * @param leaderId −1 if there is no leader
 * @param epoch the leader epoch
 * @param local whether this broker is the leader
 * @param replicas the ids of the brokers with a replica
 * @param isr the ids of the in-sync replicas
 * @param partitionEpoch increases with each change of the partition, so the state with the higher epoch is newer
 * @param mode who may add records in this epoch
 * @param firstEpoch the first leader epoch in this cluster. Batches with a lower one were copied from another cluster
 * @param pending what the controller is about to change
 */
public record Leadership(
        int leaderId,
        int epoch,
        boolean local,
        List<Integer> replicas,
        List<Integer> isr,
        int partitionEpoch,
        WriteMode mode,
        int firstEpoch,
        PendingChange pending,
        List<Integer> elr) {
    public static final Leadership NONE = new Leadership(-1, -1, false, List.of(), List.of(), -1);

    /**
     * @param reassigning whether a reassignment is under way
     * @param removesLeader whether it will remove the leader's replica
     * @param handoverRequested whether the controller waits for the leader before it elects another
     */
    public record PendingChange(
            boolean reassigning, boolean removesLeader, boolean handoverRequested, List<Integer> adding) {
        static final PendingChange NONE = new PendingChange(false, false, false, List.of());

        /** Whether a reassignment gives this broker a new replica. */
        public boolean adds(int brokerId) {
            return reassigning && adding.contains(brokerId);
        }
    }

    /** The leadership of a partition that no mirror knows. */
    public Leadership(
            int leaderId, int epoch, boolean local, List<Integer> replicas, List<Integer> isr, int partitionEpoch) {
        this(
                leaderId,
                epoch,
                local,
                replicas,
                isr,
                partitionEpoch,
                WriteMode.WRITABLE,
                0,
                PendingChange.NONE,
                List.of());
    }

    /** This leadership for a partition that is or was copied from another cluster. */
    public Leadership ofCopy(WriteMode newMode, int newFirstEpoch) {
        return new Leadership(
                leaderId, epoch, local, replicas, isr, partitionEpoch, newMode, newFirstEpoch, pending, elr);
    }

    public Leadership with(WriteMode newMode) {
        return ofCopy(newMode, firstEpoch);
    }

    public Leadership with(PendingChange change) {
        return new Leadership(
                leaderId,
                epoch,
                local,
                replicas,
                isr,
                partitionEpoch,
                mode,
                firstEpoch,
                change.equals(PendingChange.NONE) ? PendingChange.NONE : change,
                elr);
    }

    public Leadership withElr(List<Integer> eligible) {
        return new Leadership(
                leaderId, epoch, local, replicas, isr, partitionEpoch, mode, firstEpoch, pending, eligible);
    }

    /** Whether a replica has all committed records, so that it may win a clean election. */
    public boolean mayElect(int brokerId) {
        return isr.contains(brokerId) || elr.contains(brokerId);
    }

    /** This leadership as it is while the elected broker cannot lead yet. */
    Leadership withoutLeader() {
        return new Leadership(-1, epoch, false, replicas, isr, partitionEpoch, mode, firstEpoch, pending, elr);
    }

    /** The leadership of a partition whose leader has the only replica. */
    public static Leadership ofSingleReplica(int leaderId, int epoch, boolean local) {
        return new Leadership(leaderId, epoch, local, List.of(leaderId), List.of(leaderId), epoch);
    }

    /**
     * Compares the leader epoch that a client sent with the current one.
     *
     * @param epochOfClient -1 skips the check
     * @return NONE, FENCED_LEADER_EPOCH (client is behind) or UNKNOWN_LEADER_EPOCH (this broker is behind)
     */
    public ErrorCode check(int epochOfClient) {
        if (epochOfClient < 0 || epochOfClient == epoch) {
            return ErrorCode.NONE;
        }
        return epochOfClient < epoch ? ErrorCode.FENCED_LEADER_EPOCH : ErrorCode.UNKNOWN_LEADER_EPOCH;
    }

    /** Whether other brokers have replicas too. */
    public boolean isReplicated() {
        return replicas.size() > 1;
    }
}
