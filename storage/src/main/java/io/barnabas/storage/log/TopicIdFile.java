package io.barnabas.storage.log;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

import io.barnabas.protocol.Uuid;
import io.barnabas.storage.checkpoint.DamagedFileException;
import io.barnabas.storage.checkpoint.PartitionMetadataFile;
import io.barnabas.storage.file.Disk;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The topic id of a log, and the file {@code partition.metadata} that stores it. The file is written with the first
 * record and made durable by the first flush. The log's owner writes it; any thread may force and read it.
 */
final class TopicIdFile {
    private static final Logger LOG = LoggerFactory.getLogger(TopicIdFile.class);

    private final Disk disk;
    private final Path directory;
    private volatile Uuid id;
    private volatile boolean written;
    private boolean durable;

    private TopicIdFile(Disk disk, Path directory, Uuid id, boolean written) {
        this.disk = disk;
        this.directory = directory;
        this.id = id;
        this.written = written;
    }

    static TopicIdFile of(Disk disk, Path directory, Uuid id) {
        return new TopicIdFile(disk, directory, id, false);
    }

    /**
     * Loads the topic id. A damaged file counts as missing, because the cluster metadata has the topic id too.
     *
     * @param cleanShutdown whether the log was closed, which makes the file durable
     */
    static TopicIdFile load(Disk disk, Path directory, boolean cleanShutdown) throws IOException {
        Optional<Uuid> found;
        try {
            found = PartitionMetadataFile.read(disk, directory);
        } catch (DamagedFileException e) {
            LOG.warn("{}; the topic id is taken from the cluster metadata", e.getMessage());
            disk.delete(directory.resolve(PartitionMetadataFile.FILE));
            found = Optional.empty();
        }
        var loaded = new TopicIdFile(disk, directory, found.orElse(Uuid.ZERO), found.isPresent());
        loaded.durable = cleanShutdown && found.isPresent();
        return loaded;
    }

    /** For a durable file whose content is known. */
    static TopicIdFile known(Disk disk, Path directory, Uuid id) {
        var known = new TopicIdFile(disk, directory, id, true);
        known.durable = true;
        return known;
    }

    synchronized boolean isDurable() {
        return durable;
    }

    /** {@link Uuid#ZERO} if unknown. */
    Uuid id() {
        return id;
    }

    /** Sets the id that will be written to the file. */
    synchronized void take(Uuid topicId) {
        if (!id.equals(topicId)) {
            written = false;
            durable = false;
        }
        id = topicId;
    }

    /** Sets the id of a log that had none. If the log already has records, the file is written at once and durably. */
    synchronized void adopt(Uuid topicId, boolean hasRecords) throws IOException {
        take(topicId);
        if (hasRecords) {
            PartitionMetadataFile.write(disk, directory, topicId);
            written = true;
            durable = true;
        }
    }

    /** Returns the same file for the partition's new directory. */
    synchronized TopicIdFile in(Path otherDirectory) {
        var moved = new TopicIdFile(disk, otherDirectory, id, written);
        moved.durable = durable;
        return moved;
    }

    void ensureWritten() throws IOException {
        if (!written && !id.equals(Uuid.ZERO)) {
            PartitionMetadataFile.create(disk, directory, id);
            written = true;
        }
    }

    synchronized void force() throws IOException {
        if (forceContent()) {
            disk.forceDirectory(directory);
            nameForced();
        }
    }

    /**
     * The first half of {@link #force}, for a caller that forces the directory anyway.
     *
     * @return whether the caller must force the directory and then call {@link #nameForced}
     */
    synchronized boolean forceContent() throws IOException {
        if (durable || !written) {
            return false;
        }
        try (var channel = disk.open(directory.resolve(PartitionMetadataFile.FILE))) {
            Disk.force(channel);
        }
        return true;
    }

    synchronized void nameForced() {
        durable = written;
    }
}
