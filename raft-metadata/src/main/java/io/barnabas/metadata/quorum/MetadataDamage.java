package io.barnabas.metadata.quorum;

import java.nio.file.Path;

/**
 * Damage that a node has found in its files of the quorum.
 *
 * @param sinceMs when it was found or, if the node has written the file again from its memory, when that was noticed
 * @param obstacle what the repair waits for; empty if it is over
 */
public record MetadataDamage(Path file, Kind kind, long sinceMs, String obstacle) {
    /** What is wrong with the file. */
    public enum Kind {
        CHANGED_BYTES,
        CUT_SHORT,
        MISSING_FILE
    }

    public boolean isRepaired() {
        return obstacle.isEmpty();
    }

    MetadataDamage waitingFor(String newObstacle) {
        return new MetadataDamage(file, kind, sinceMs, newObstacle);
    }
}
