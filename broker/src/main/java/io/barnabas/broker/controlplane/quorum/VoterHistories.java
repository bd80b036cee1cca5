package io.barnabas.broker.controlplane.quorum;

import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import io.barnabas.metadata.image.MetadataHistory;
import io.barnabas.metadata.image.MetadataHistory.Position;
import io.barnabas.storage.runtime.Clock;

/**
 * Compares the metadata of other voters with that of this one, in each message of the quorum. Raft relies on voters that
 * never forget. Voters that came back empty or from a backup could elect each other, and overwrite the log of the only
 * voter that still has everything. Any thread.
 */
public final class VoterHistories {
    /** Longer than the pauses between the attempts of a voter to be elected. */
    private static final long REMEMBERED_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final Supplier<MetadataHistory> history;
    private final LockedOutNodes lockedOut;
    private final Clock clock;
    /** The last voter with metadata that this one heard of while it had none itself; null if there is none. */
    private volatile Heard heard;

    private record Heard(int nodeId, long atNanos) {}

    /** @param history of the committed metadata of this node */
    public VoterHistories(Supplier<MetadataHistory> history, LockedOutNodes lockedOut, Clock clock) {
        this.history = history;
        this.lockedOut = lockedOut;
        this.clock = clock;
    }

    Position position() {
        return history.get().position();
    }

    /** The era of a voter that was found to have another history; empty for any other. That voter may not know it. */
    String refusedEraOf(int nodeId) {
        return lockedOut
                .positionOf(nodeId)
                .filter(history.get()::contradicts)
                .map(Position::era)
                .orElse("");
    }

    /** Like the other {@code objection}, for a voter that has sent the result of its {@link #refusedEraOf}. */
    String objection(int nodeId, Position theirs, String refusedEra) {
        var objection = objection(nodeId, theirs);
        return objection == null && refusedEra.equals(position().era()) ? otherHistory(nodeId) : objection;
    }

    /**
     * Returns the reason why this node must not work with another voter; null if it may.
     *
     * @param theirs has a negative index if the other node's release does not send its position
     */
    String objection(int nodeId, Position theirs) {
        lockedOut.heard(nodeId, theirs);
        if (theirs.index() < 0) {
            return null;
        }
        var own = history.get();
        if (own.contradicts(theirs)) {
            return otherHistory(nodeId);
        }
        return own.position().index() == 0 ? objectionToNewCluster(nodeId, theirs) : null;
    }

    private static String otherHistory(int nodeId) {
        return "the metadata of node " + nodeId + " has another history than that of this node. A voter was"
                + " formatted again, or has returned with an old copy of its disk. The side without a majority is"
                + " locked out, although it may have records that the other lacks. Both keep their files. Before"
                + " you empty a disk or elect leaders, see \"A voter is locked out\" in docs/guides/recover.md.";
    }

    private String objectionToNewCluster(int nodeId, Position theirs) {
        if (theirs.index() > 0) {
            heard = new Heard(nodeId, clock.nanoTime());
            return null;
        }
        var last = heard;
        if (last == null || last.nodeId == nodeId || clock.nanoTime() - last.atNanos > REMEMBERED_NANOS) {
            return null;
        }
        return "node " + nodeId + " and this node have no metadata, but node " + last.nodeId + " has. They do not start"
                + " a new cluster. If no controller becomes active, see \"Most controllers are lost\" in"
                + " docs/guides/recover.md.";
    }
}
