package io.barnabas.storage.dir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.Uuid;
import io.barnabas.storage.file.StorageException;

/**
 * The names of partitions on a disk that may ignore case, or refuse some names. Such a name fails only its own
 * partition: it never reaches the files of another, and leaves the log directory online. Thread-safe.
 */
public record PartitionNames(LogDirectory directory) {
    /** If a crash leaves it behind, the next start deletes it. */
    private static final String PROBE = PartitionDirectory.deleteName(new TopicPartition("probe", 0), Uuid.ZERO);

    private Path pathOf(TopicPartition partition) {
        return directory.path().resolve(PartitionDirectory.name(partition));
    }

    /** Whether the directory has an entry with exactly the partition's name. */
    public boolean has(TopicPartition partition) throws IOException {
        return directory.disk().exists(pathOf(partition)) && namesake(partition).isEmpty();
    }

    /** Throws if the disk takes the partition's name for another one */
    public void ensureUsable(TopicPartition partition) throws StorageException {
        Optional<String> other;
        try {
            other = directory.disk().exists(pathOf(partition)) ? namesake(partition) : Optional.empty();
        } catch (IOException e) {
            throw directory.failUnlessOutOfDescriptors("Cannot list it", e);
        }
        if (other.isPresent()) {
            throw new StorageException(
                    "The disk of log directory " + directory + " takes the name " + partition + " for " + other.get()
                            + ". Delete the topic " + partition.topic() + ", and use another name",
                    null);
        }
    }

    /** Precondition: the disk finds something under the partition's name. Returns what, unless it has that very name. */
    private Optional<String> namesake(TopicPartition partition) throws IOException {
        var name = PartitionDirectory.name(partition);
        var names = directory.disk().list(directory.path());
        return names.contains(name)
                ? Optional.empty()
                : names.stream().filter(name::equalsIgnoreCase).findFirst().or(() -> Optional.of("a device"));
    }

    /** Creates the directory of a partition, unless it is there. */
    public void create(TopicPartition partition) throws IOException {
        try {
            directory.disk().createDirectory(pathOf(partition));
        } catch (IOException e) {
            if (directory.isFullOrOutOfDescriptors(e) || !takesOtherNames()) {
                throw e;
            }
            throw new StorageException(
                    "The disk of log directory " + directory + " refuses the name " + partition + " (" + e.getMessage()
                            + "). Delete the topic " + partition.topic() + ", and use another name",
                    e);
        }
    }

    private boolean takesOtherNames() {
        var probe = directory.path().resolve(PROBE);
        try {
            directory.disk().createDirectory(probe);
            return directory.disk().delete(probe);
        } catch (IOException e) {
            return false;
        }
    }
}
