package io.barnabas.broker.controlplane.quorum;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;

import io.barnabas.broker.format.DirectoryIdentity;
import io.barnabas.metadata.quorum.JRaftQuorum;
import io.barnabas.storage.checkpoint.MetaProperties;
import io.barnabas.storage.file.Disk;
import io.barnabas.storage.file.RealDisk;

/**
 * The folders with cluster metadata in {@code metadata.log.dir}: ours and, after a migration, that of Apache Kafka.
 * {@code meta.properties} says which of them is in use. While ours is in use, Kafka refuses to start on the directory,
 * because the file has a version that it cannot read. A migration ends with one atomic write of this file, so that
 * Kafka and Barnabas can never both start.
 *
 * @param directory the {@code metadata.log.dir}
 */
public record MetadataFolders(Path directory) {
    private static final Disk DISK = new RealDisk();
    /** Partition 0 of its metadata topic is the only one that Apache Kafka uses. */
    private static final String KAFKAS = "__cluster_metadata-0";
    /**
     * Apache Kafka refuses a log directory if one of its folders is not named like a partition. But it ignores folders
     * that are named like other partitions of its metadata topic.
     */
    private static final String OURS = "__cluster_metadata-1";
    /** If our folder contains this file, its metadata is in use only while Kafka refuses {@code meta.properties}. */
    private static final String SHARED = "shared-with-kafka";
    /** `kafka-storage.sh format` of Kafka 4.4 writes this snapshot. It does not mean that a cluster has ever run. */
    private static final String SNAPSHOT_OF_NEW_CLUSTER = "00000000000000000000-0000000000.checkpoint";

    public Path ours() {
        return directory.resolve(OURS);
    }

    public Path kafkas() {
        return directory.resolve(KAFKAS);
    }

    /** Writes a text file into our folder; it is on the disk when this returns. */
    void write(String name, List<String> lines) throws IOException {
        Files.createDirectories(ours());
        try (var channel = FileChannel.open(
                ours().resolve(name),
                StandardOpenOption.CREATE,
                StandardOpenOption.TRUNCATE_EXISTING,
                StandardOpenOption.WRITE)) {
            for (var line : lines) {
                channel.write(ByteBuffer.wrap((line + '\n').getBytes(StandardCharsets.UTF_8)));
            }
            channel.force(true);
        }
    }

    /** Reads such a file; empty if there is none. */
    Optional<List<String>> read(String name) throws IOException {
        var file = ours().resolve(name);
        return Files.exists(file) ? Optional.of(Files.readAllLines(file)) : Optional.empty();
    }

    /** Whether the metadata in our folder is in use. */
    public boolean isOursInUse() throws IOException {
        return JRaftQuorum.isKeptIn(ours()) && (!Files.exists(ours().resolve(SHARED)) || isRefusedByKafka());
    }

    /** Whether there is metadata of a cluster that has run on Apache Kafka. */
    public boolean hasKafkaMetadata() throws IOException {
        if (!Files.isDirectory(kafkas())) {
            return false;
        }
        try (var files = Files.newDirectoryStream(kafkas(), "*.{log,checkpoint}")) {
            for (var file : files) {
                if (Files.size(file) > 0 && !file.endsWith(SNAPSHOT_OF_NEW_CLUSTER)) {
                    return true;
                }
            }
            return false;
        }
    }

    /** Empties our folder. Metadata that is written there comes into use with {@link #lockOutKafka}. */
    public void emptyOurs() throws IOException {
        DISK.deleteRecursively(ours());
        DISK.createDirectory(ours());
        share();
    }

    /** Empties Kafka's folder. Our metadata stays in use until {@link #letInKafka}. */
    public void emptyKafkas() throws IOException {
        lockOutKafka();
        share();
        DISK.deleteRecursively(kafkas());
        DISK.createDirectory(kafkas());
        DISK.forceDirectory(directory);
    }

    /** Deletes our folder, which is no longer in use. */
    public void deleteOurs() throws IOException {
        DISK.deleteRecursively(ours());
    }

    private void share() throws IOException {
        DISK.replace(ours().resolve(SHARED), new byte[0]);
        DISK.forceDirectory(directory);
    }

    private boolean isRefusedByKafka() throws IOException {
        return MetaProperties.read(DISK, directory)
                .map(MetaProperties::refusedByKafka)
                .orElse(false);
    }

    /** From now on, our metadata is in use, and Kafka refuses to start. Atomic and durable. */
    public void lockOutKafka() throws IOException {
        DirectoryIdentity.lockOutKafka(directory);
    }

    /** From now on, Kafka's metadata is in use, and Barnabas refuses to start. Atomic and durable. */
    public void letInKafka() throws IOException {
        DirectoryIdentity.letInKafka(directory);
    }
}
