package io.barnabas.metadata.quorum;

import java.io.IOException;
import java.nio.file.Path;

/**
 * Thrown when the quorum's data on this disk is damaged in a place that had been written completely. If the node
 * continued, it would lose acknowledged entries.
 */
public final class RaftLogCorruptException extends IOException {
    private static final long serialVersionUID = 1;

    private final String file;
    private final MetadataDamage.Kind kind;

    public RaftLogCorruptException(String message) {
        this(Path.of(""), MetadataDamage.Kind.CHANGED_BYTES, message);
    }

    static RaftLogCorruptException ofBadSector(Path directory, IOException failure) {
        return new RaftLogCorruptException(
                directory,
                MetadataDamage.Kind.CHANGED_BYTES,
                "The disk cannot read a file of the metadata in " + directory + " (" + failure.getMessage() + ").");
    }

    RaftLogCorruptException(Path file, MetadataDamage.Kind kind, String message) {
        super(message);
        this.file = file.toString();
        this.kind = kind;
    }

    RaftLogCorruptException withRemedy(String remedy) {
        return new RaftLogCorruptException(Path.of(file), kind, getMessage() + " " + remedy);
    }

    MetadataDamage damage(long sinceMs, String obstacle) {
        return new MetadataDamage(Path.of(file), kind, sinceMs, obstacle);
    }
}
