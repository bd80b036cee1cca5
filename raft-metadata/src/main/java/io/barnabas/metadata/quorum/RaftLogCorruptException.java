package io.barnabas.metadata.quorum;

import java.io.IOException;

/**
 * Thrown when the quorum's data on this disk is damaged in a place that had been written completely. If the node
 * continued, it would lose acknowledged entries.
 */
public final class RaftLogCorruptException extends IOException {
    /** With an old copy of its metadata, a voter forgets what it has confirmed, and can mislead the others. */
    static final String REMEDY = "If the other voters are up to date, give this node an empty disk, and run"
            + " `barnabas format --join HOST:PORT --config FILE`. Only if there are none, restore its metadata directory"
            + " from a backup.";

    private static final long serialVersionUID = 1;

    public RaftLogCorruptException(String message) {
        super(message);
    }
}
