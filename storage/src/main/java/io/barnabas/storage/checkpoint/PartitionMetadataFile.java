package io.barnabas.storage.checkpoint;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;

import io.barnabas.protocol.Uuid;
import io.barnabas.storage.file.Disk;

/**
 * Reads and writes {@code partition.metadata}, which holds the topic id of a partition directory in two lines:
 * {@code version: 0} and {@code topic_id: …}.
 */
public final class PartitionMetadataFile {
    public static final String FILE = "partition.metadata";
    private static final int LINES = 2;
    private static final Pattern SEPARATOR = Pattern.compile(":\\s+");

    private PartitionMetadataFile() {}

    /**
     * Returns the topic id. Empty if there is no such file, or if it is empty, as it may be after a power loss.
     *
     * @throws DamagedFileException if the file has no valid topic id
     */
    public static Optional<Uuid> read(Disk disk, Path partitionDirectory) throws IOException {
        var file = partitionDirectory.resolve(FILE);
        byte[] bytes;
        try {
            bytes = disk.readAll(file);
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
        if (bytes.length == 0) {
            return Optional.empty();
        }
        var lines = new String(bytes, StandardCharsets.UTF_8).lines().toList();
        if (lines.size() < LINES) {
            throw CheckpointText.damaged(file, "it should have " + LINES + " lines");
        }
        // Like Kafka, this also reads later versions, which only add lines. A downgrade therefore works.
        if (CheckpointText.number(file, value(file, lines.get(0))) < 0) {
            throw CheckpointText.damaged(file, "its version is negative");
        }
        try {
            var topicId = Uuid.parse(value(file, lines.get(1)));
            if (topicId.equals(Uuid.ZERO)) {
                throw CheckpointText.damaged(file, "the topic id is zero");
            }
            return Optional.of(topicId);
        } catch (IllegalArgumentException e) {
            throw CheckpointText.damaged(file, e.getMessage());
        }
    }

    private static String value(Path file, String line) throws IOException {
        var fields = SEPARATOR.split(line);
        if (fields.length != 2) {
            throw CheckpointText.damaged(file, "the line '" + line + "' should be a name and a value");
        }
        return fields[1];
    }

    /** Writes the file, durably. */
    public static void write(Disk disk, Path partitionDirectory, Uuid topicId) throws IOException {
        disk.replace(partitionDirectory.resolve(FILE), content(topicId));
    }

    /**
     * Creates the file without waiting for the disk; after a power loss it may be empty or missing. Precondition: there
     * is no such file yet.
     */
    public static void create(Disk disk, Path partitionDirectory, Uuid topicId) throws IOException {
        disk.write(partitionDirectory.resolve(FILE), content(topicId));
    }

    private static byte[] content(Uuid topicId) {
        return ("version: 0\ntopic_id: " + topicId).getBytes(StandardCharsets.UTF_8);
    }
}
