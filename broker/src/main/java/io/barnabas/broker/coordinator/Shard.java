package io.barnabas.broker.coordinator;

/**
 * The state of a coordinator for one partition of its internal topic. The state is rebuilt from the partition's
 * records, and changed by events. One thread at a time uses a shard.
 *
 * <p>While the state is rebuilt, the host calls only {@link #replay} and {@link #endTransaction}. Then it calls {@link
 * #loaded} once, and events follow. After loading, the host also uses {@link #replay} and {@link #endTransaction} to
 * apply the records and markers of producers' transactions.
 */
public interface Shard {
    /**
     * Applies a record that is in the log.
     *
     * @param producerId the producer in whose transaction it was written; −1 if there is none
     */
    void replay(CoordinatorRecord record, long producerId);

    /** The owner that is stored with a record of this shard, so that its state counts for the same one after a load. */
    default int ownerOf(CoordinatorRecord record) {
        return StateOwners.ANONYMOUS;
    }

    /** Called after {@link #replay} of a record that was stored with an owner. */
    default void replayOwner(CoordinatorRecord record, int owner) {}

    /** Applies a marker in the log that ends a producer's transaction. */
    void endTransaction(long producerId, boolean committed);

    /**
     * Whether the state remains valid when this broker stays the leader in a new leader epoch. Otherwise it is rebuilt
     * from the log.
     */
    default boolean outlivesEpoch() {
        return false;
    }

    /** Starts the timers. Called once, when all records were applied. */
    Decision loaded(Moment now);

    /** Handles the timers that are due. */
    Decision tick(Moment now);

    /** No timer is due before this time of the steady clock; {@link Deadlines#NEVER} if no timer runs. */
    long nextDeadlineMs();
}
