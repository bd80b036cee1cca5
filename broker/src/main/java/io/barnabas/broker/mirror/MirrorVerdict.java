package io.barnabas.broker.mirror;

import java.nio.ByteBuffer;
import java.util.List;

/** What {@link MirrorRules} make of an answer of the source. */
sealed interface MirrorVerdict {
    /**
     * Store these batches, which may be none.
     *
     * @param restartAt where the log must begin anew before that; −1 if it continues
     * @param lastEpoch the leader epoch of the last batch; −1 if it has none
     * @param lastTimestampMs the largest timestamp of the last batch; −1 if it has none
     */
    record Append(ByteBuffer batches, long restartAt, int lastEpoch, long lastTimestampMs) implements MirrorVerdict {}

    /** The source does not have the offset or the epoch. Its first and last offset tell why. */
    record AskForRange() implements MirrorVerdict {}

    /** The batches have a gap in which the markers of these transactions may have been. Nothing was stored. */
    record AskForTransactions(List<CopiedTransactions.Endangered> transactions) implements MirrorVerdict {}

    /** Fetch from this offset, without comparing epochs: the source has deleted everything before it. */
    record Jump(long offset) implements MirrorVerdict {}

    /** Fetch from this broker of the source, which leads in this epoch. */
    record FetchFrom(int brokerId, int leaderEpoch) implements MirrorVerdict {}

    /** Try again later. */
    record Wait(String reason) implements MirrorVerdict {}

    /** Copying more would be wrong. */
    record Stop(String reason) implements MirrorVerdict {}
}
