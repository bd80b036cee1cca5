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
    private final Clock clock;
    /** The last voter with metadata that this one heard of while it had none itself; null if there is none. */
    private volatile Heard heard;

    private record Heard(int nodeId, long atNanos) {}

    /** @param history of the committed metadata of this node */
    public VoterHistories(Supplier<MetadataHistory> history, Clock clock) {
        this.history = history;
        this.clock = clock;
    }

    Position position() {
        return history.get().position();
    }

    /**
     * Returns the reason why this node must not work with another voter; null if it may.
     *
     * @param theirs has a negative index if the other node's release does not send its position
     */
    String objection(int nodeId, Position theirs) {
        if (theirs.index() < 0) {
            return null;
        }
        var own = history.get();
        if (own.contradicts(theirs)) {
            return "the metadata of node " + nodeId + " has another history than that of this node. One of them was"
                    + " formatted again or restored from a backup. Both keep their files. Give the wrong one its newest"
                    + " volume back, or an empty one: see \"Lost metadata\" in docs/guides/recover.md.";
        }
        return own.position().index() == 0 ? objectionToNewCluster(nodeId, theirs) : null;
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
