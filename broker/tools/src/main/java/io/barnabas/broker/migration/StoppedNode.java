package io.barnabas.broker.migration;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.config.ConfigException;
import io.barnabas.broker.format.DirectoryIdentity;
import io.barnabas.broker.transactions.TransactionCoordinator;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.storage.checkpoint.CleanShutdown;
import io.barnabas.storage.checkpoint.DamagedFileException;
import io.barnabas.storage.checkpoint.MetaProperties;
import io.barnabas.storage.damage.SegmentList;
import io.barnabas.storage.dir.LogDirectories;
import io.barnabas.storage.dir.PartitionDirectory;
import io.barnabas.storage.file.Disk;
import io.barnabas.storage.file.RealDisk;

/**
 * The directories of a node that is not running. They stay locked until this object is closed, so that neither Kafka
 * nor Barnabas can start on them.
 */
final class StoppedNode implements Closeable {
    static final Disk DISK = new RealDisk();

    private final BrokerConfig config;
    private final List<Closeable> locks = new ArrayList<>();
    private String clusterId;

    private StoppedNode(BrokerConfig config) {
        this.config = config;
    }

    /**
     * Locks the directories that a configuration names.
     *
     * @throws ConfigException if a broker uses them, or if they do not belong to the node of the configuration
     */
    static StoppedNode lock(BrokerConfig config) throws IOException {
        var node = new StoppedNode(config);
        try {
            for (var directory : node.directories()) {
                node.lock(directory);
            }
            return node;
        } catch (IOException | RuntimeException e) {
            node.close();
            throw e;
        }
    }

    private void lock(Path directory) throws IOException {
        if (!Files.exists(directory.resolve(MetaProperties.FILE))) {
            throw new ConfigException("There are no data of a broker in " + directory
                    + ". Name the configuration file that the broker was started with.");
        }
        locks.add(DISK.lock(directory.resolve(LogDirectories.LOCK_FILE))
                .orElseThrow(() -> new ConfigException(
                        "A broker is running with its data in " + directory + ". Stop it and try again.")));
        var known = DirectoryIdentity.read(directory);
        if (known.nodeId().orElseThrow() != config.nodeId()) {
            throw new ConfigException("The data in " + directory + " belong to node "
                    + known.nodeId().orElseThrow() + ", but the configuration is that of node " + config.nodeId()
                    + ". Name the configuration file that the broker was started with.");
        }
        if (clusterId != null && !clusterId.equals(DirectoryIdentity.clusterId(known))) {
            throw new ConfigException("The data in " + directory + " belong to cluster "
                    + DirectoryIdentity.clusterId(known) + ", but those in other directories to cluster " + clusterId
                    + ". Correct log.dirs.");
        }
        clusterId = DirectoryIdentity.clusterId(known);
    }

    private LinkedHashSet<Path> directories() {
        var directories = new LinkedHashSet<Path>();
        directories.add(config.metadataLogDir());
        directories.addAll(config.logDirs());
        return directories;
    }

    String clusterId() {
        return clusterId;
    }

    /** The log directories without a clean shutdown. Their newest records have not been checked. */
    List<Path> notStoppedCleanly() {
        return config.logDirs().stream()
                .filter(directory -> !Files.exists(directory.resolve(CleanShutdown.FILE)))
                .toList();
    }

    /** The folder of a partition. */
    record Folder(TopicPartition partition, Path path) {}

    /** The folders of all partitions of topics, without copies and deleted partitions. */
    List<Folder> partitions() throws IOException {
        var found = new ArrayList<Folder>();
        for (var directory : config.logDirs()) {
            for (var name : DISK.list(directory)) {
                var path = directory.resolve(name);
                PartitionDirectory.parse(name)
                        .filter(partition -> !partition.topic().equals("__cluster_metadata"))
                        .filter(partition -> DISK.isDirectory(path))
                        .ifPresent(partition -> found.add(new Folder(partition, path)));
            }
        }
        return found;
    }

    /** The transactional ids whose transactions have not ended. */
    SortedSet<String> openTransactions() throws IOException {
        return OpenTransactions.in(partitions().stream()
                .filter(folder -> folder.partition().topic().equals(TransactionCoordinator.TOPIC))
                .map(Folder::path)
                .toList());
    }

    /** The partitions whose known damage is not repaired or given up. */
    SortedSet<String> partitionsWithHoles() throws IOException {
        var found = new TreeSet<String>();
        for (var folder : partitions()) {
            try {
                if (SegmentList.read(new RealDisk(), folder.path()).damage().hidesRecords()) {
                    found.add(folder.partition().toString());
                }
            } catch (DamagedFileException e) {
                // Most logs have no list, and a start would not believe a damaged one either.
            }
        }
        return found;
    }

    @Override
    public void close() throws IOException {
        for (var lock : locks) {
            lock.close();
        }
    }
}
