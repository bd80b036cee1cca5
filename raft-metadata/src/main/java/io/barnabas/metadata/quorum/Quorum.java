package io.barnabas.metadata.quorum;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.IntPredicate;

/** This node's member of the metadata quorum, the group of nodes that agree on the metadata log. Thread-safe. */
public interface Quorum extends AutoCloseable {
    /**
     * Loads the metadata on this node's disk and joins the quorum. Called once. The listener may be called before this
     * returns. If this node is the only voter, it leads when this returns, and {@link QuorumListener#onLeaderStart} has
     * been called.
     *
     * @throws IOException with a sentence that names the file and the position, if the data on the disk is damaged
     *     and cannot be copied from other voters
     */
    void start(QuorumListener listener) throws IOException;

    /**
     * Appends a batch if this node leads in {@code term}. The stage completes on the apply thread, with the batch's
     * index, after {@link QuorumListener#onCommitted} has returned for it on this node. After a failure the outcome is
     * unknown: the batch may be committed now, later or never. A failure is an {@link IOException} and may come on any
     * thread.
     */
    CompletionStage<Long> propose(byte[] recordBatch, long term);

    /**
     * Asks a majority of the voters whether this node still leads, and fails if not. When the stage completes, on any
     * thread, the listener has all batches that any leader committed before this call.
     */
    default CompletionStage<Void> confirmLead() {
        return CompletableFuture.failedFuture(new IOException("This node does not lead."));
    }

    /** The state of the quorum as this node knows it. Sends no requests. */
    QuorumState describe();

    /** The node for which this one has voted in the current term; -1 if there is none. */
    default int votedFor() {
        return -1;
    }

    /** For how long the listener has been busy with the batches that were committed together; 0 if it is done. */
    default long applyingMs() {
        return 0;
    }

    /** The size of the last snapshot that this process wrote, or 0. */
    default long snapshotBytes() {
        return 0;
    }

    /** The time since this process wrote a snapshot, or else since it started. */
    default long snapshotAgeMs() {
        return 0;
    }

    /** The damage in this node's files, and its repairs in the last 7 days. Does not read from the disk. */
    default List<MetadataDamage> damage() {
        return List.of();
    }

    /** Whose votes an election needs. Sends no requests, but may read from the disk. */
    default VoterRoll roll() {
        var state = describe();
        return new VoterRoll(state.voters(), List.of(), state.lastIndex());
    }

    /**
     * Starts an election at once if the leader is a node whose process has ended, or if there is no leader. Otherwise
     * this node would wait for the election timeout. Does nothing unless a majority of the voters has lost the leader
     * too, or if there are no other voters.
     */
    default void startElection(int endedNodeId) {}

    /**
     * Lets this node agree to the {@link #startElection} of another one.
     *
     * @param isSilent whether this node has no connection to or from a node; it must not block
     */
    default void watch(IntPredicate isSilent) {}

    /**
     * Gives a node a vote, if this node leads. The node must be running, and counts only when it has the log. The stage
     * completes when the change is committed, on any thread. After a failure it is unknown whether the node has a vote,
     * except after {@link VoterChangeException}. Only one change at a time is possible.
     */
    default CompletionStage<Void> addVoter(int nodeId) {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("the voters are fixed"));
    }

    /** Removes a node's vote; otherwise like {@link #addVoter}. The leader may remove itself, and then resigns. */
    default CompletionStage<Void> removeVoter(int nodeId) {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("the voters are fixed"));
    }

    /**
     * Leaves the quorum without waiting for other nodes. Proposals in flight fail, the listener is no longer called,
     * and all threads end.
     */
    @Override
    void close();
}
