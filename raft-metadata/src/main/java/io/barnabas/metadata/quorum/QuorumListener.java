package io.barnabas.metadata.quorum;

import java.util.Iterator;
import java.util.List;

/**
 * Receives committed batches and changes of the leader. The quorum's apply thread makes one call after the other; only
 * {@link #onFatal} has its own thread. If one of these methods throws, the node stops following the log, because its
 * state would differ from that of the other nodes.
 */
public interface QuorumListener {
    /** The next batch was committed. Indexes increase, with gaps for the protocol's own entries. */
    void onCommitted(long index, long term, byte[] recordBatch);

    /**
     * The newest committed index that the listener knows, also from other sources than this quorum. Any thread may call
     * this.
     */
    default long knownIndex() {
        return 0;
    }

    /** This node has become the leader. The listener has received everything that was committed before. */
    void onLeaderStart(long term);

    /** This node no longer leads. Batches that it proposed may still be committed. */
    void onLeaderStop();

    /** Another node leads in the term. The id is -1 if this node knows no leader. */
    void onFollowing(int leaderId, long term);

    /** The voters have changed. The ids are in ascending order. The first call may come before the first batch. */
    default void onVoters(List<Integer> voters) {}

    /**
     * Returns the state after all batches committed so far, in pieces of any format. Another thread reads the pieces
     * while more batches are committed, so the method should only remember the state, and the iterator should encode
     * it.
     */
    Iterator<byte[]> saveSnapshot();

    /** Replaces all state by that of an earlier {@link #saveSnapshot}, on this or another node. */
    void loadSnapshot(Iterator<byte[]> pieces);

    /**
     * This node can no longer follow the log, and the process should end. Called at most once; no other call follows.
     */
    void onFatal(Throwable failure);
}
