package io.barnabas.broker.partition;

import java.util.List;

/**
 * Connects the partitions of this broker with the other brokers of the cluster. Must not block. Called on the worker of
 * the partition unless it says otherwise.
 */
public interface Replication {
    /** For a broker that is alone in its cluster. */
    Replication NONE = new Replication() {
        @Override
        public long activeEpoch(int brokerId) {
            return -1;
        }

        @Override
        public boolean isUnfenced() {
            return true;
        }

        @Override
        public long maxLagMs() {
            return Long.MAX_VALUE;
        }

        @Override
        public void heardFrom(int brokerId) {}

        @Override
        public long lastHeardFromMs(int brokerId) {
            return Long.MIN_VALUE;
        }

        @Override
        public void follow(Partition partition) {}

        @Override
        public void changeIsr(Partition partition, int leaderEpoch, int partitionEpoch, List<InSyncReplica> isr) {}
    };

    /** The epoch of a broker that is neither fenced nor shutting down; otherwise −1. Any thread. */
    long activeEpoch(int brokerId);

    /** False if this broker has not heard from the controller for so long that others may lead instead. Any thread. */
    boolean isUnfenced();

    /** {@code replica.lag.time.max.ms}: a replica that was caught up within this time may stay in sync. Any thread. */
    long maxLagMs();

    /** A broker fetches now from partitions that this broker leads. Any thread. */
    void heardFrom(int brokerId);

    /** When {@link #heardFrom} was last called for a broker, by the steady time of the clock in ms. Any thread. */
    long lastHeardFromMs(int brokerId);

    /**
     * Called when the leadership of a partition has changed. If another broker is the leader now, this broker must
     * fetch from it; otherwise it must stop fetching the partition. Also called when a follower has deleted old
     * records, because the leader must know where its log begins.
     */
    void follow(Partition partition);

    /**
     * Asks the controller to change the in-sync replicas of a partition that this broker leads. {@link
     * Partition#isrRefused} must be called on the partition's worker if the controller refuses. An accepted change comes
     * with the metadata.
     */
    void changeIsr(Partition partition, int leaderEpoch, int partitionEpoch, List<InSyncReplica> isr);

    /** Runs a short task when this thread has run the workers that wait for it now. It may be run at once. */
    default void afterOtherWrites(Runnable task) {
        task.run();
    }
}
