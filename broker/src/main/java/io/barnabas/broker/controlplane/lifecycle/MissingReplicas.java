package io.barnabas.broker.controlplane.lifecycle;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import io.barnabas.broker.partition.Partitions;
import io.barnabas.metadata.image.DirectoryIds;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.metadata.image.PartitionImage;
import io.barnabas.metadata.image.TopicImage;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.Uuid;
import io.barnabas.storage.dir.LogDirectory;
import io.barnabas.storage.dir.PartitionDirectory;
import io.barnabas.storage.store.LogStore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the replicas that the metadata on this disk assigns to this broker, but that are in none of its log
 * directories. While a log directory is offline, they are assumed to be there. Otherwise they are created again, empty,
 * and a warning is logged. The search runs once, at the start, so it does not see topics that are created later.
 */
public final class MissingReplicas {
    private static final Logger LOG = LoggerFactory.getLogger(MissingReplicas.class);

    private final List<TopicPartition> missing = new ArrayList<>();
    /** Replicas that have moved to a directory that has failed. The logs found in other directories are outdated. */
    private final List<TopicPartition> elsewhere = new ArrayList<>();

    private boolean lacksTrustedRecords;

    private MissingReplicas() {}

    /**
     * @param image the metadata as loaded from the disk
     * @param logs the logs found on the disks, before any new log is created
     */
    public static MissingReplicas among(MetadataImage image, int brokerId, LogStore logs) {
        var found = new MissingReplicas();
        for (TopicImage topic : image.topics().all()) {
            for (PartitionImage partition : topic.partitions()) {
                var name = new TopicPartition(topic.name(), partition.partition());
                var log = logs.log(name);
                if (!partition.replicas().contains(brokerId)) {
                    continue;
                }
                if (log.isEmpty()) {
                    // The registry skips its lost ids only after an unclean election, also of the only replica.
                    boolean needsElection = partition.replicas().size() > 1
                            || image.schemaTopic().protects(topic.name());
                    found.lacksTrustedRecords |= needsElection && isTrusted(partition, brokerId);
                    found.missing.add(name);
                } else if (log.get().directory().id().isPresent() && isOffline(partition.directoryOf(brokerId), logs)) {
                    found.elsewhere.add(name);
                }
            }
        }
        return found;
    }

    private static boolean isTrusted(PartitionImage partition, int brokerId) {
        return partition.isr().contains(brokerId)
                || partition.elr().contains(brokerId)
                || partition.lastKnownElr().contains(brokerId);
    }

    /**
     * Whether a log is missing that the controller would prefer to those of other brokers. The last shutdown
     * then does not count as clean.
     */
    public boolean lacksTrustedRecords() {
        return lacksTrustedRecords;
    }

    /** Whether a log directory has failed, and the metadata says that a replica is in none of the others. */
    static boolean isOffline(Uuid recorded, LogStore logs) {
        return !logs.offline().isEmpty()
                && !DirectoryIds.isReserved(recorded)
                && logs.directories().stream()
                        .filter(LogDirectory::isOnline)
                        .noneMatch(directory -> directory.id().equals(Optional.of(recorded)));
    }

    /**
     * Marks replicas as offline if they may be in a directory that has failed. Must be called before the metadata
     * causes new replicas to be created.
     */
    public void markOffline(LogStore logs, Partitions partitions) {
        for (TopicPartition partition : elsewhere) {
            LOG.error(
                    "The current log of {} is in a log directory that has failed, and {} has only an older copy. "
                            + "Clients get KAFKA_STORAGE_ERROR for it until the broker restarts with the failed directory "
                            + "repaired",
                    partition,
                    logs.log(partition).orElseThrow().directory());
            partitions.markOffline(partition);
        }
        if (missing.isEmpty() || logs.offline().isEmpty()) {
            return;
        }
        LOG.error(
                "{} partitions, such as {}, are missing from the log directories that work, so they must be in "
                        + "{}. Clients get KAFKA_STORAGE_ERROR for them until the broker restarts with that directory "
                        + "repaired",
                missing.size(),
                missing.get(0),
                logs.offline());
        missing.forEach(partitions::markOffline);
    }

    /**
     * Logs one line for all missing replicas that other brokers have, too, and one for each of the others. They were
     * created again.
     *
     * @param image the current metadata
     */
    public void report(MetadataImage image, LogStore logs) {
        var lost = new ArrayList<TopicPartition>();
        for (TopicPartition partition : missing) {
            var topic = image.topics().byName(partition.topic());
            var known = topic == null ? null : topic.partition(partition.partition());
            if (known != null && known.replicas().size() == 1) {
                lost.add(partition);
            }
        }
        if (missing.size() > lost.size()) {
            LOG.warn(
                    "{} partitions are missing from log.dirs {}, and are copied from other brokers again",
                    missing.size() - lost.size(),
                    logs.directories());
        }
        for (TopicPartition partition : lost) {
            logs.log(partition)
                    .ifPresent(log -> LOG.warn(
                            "The directory of partition {} is missing from log.dirs {}, so its records on this broker are "
                                    + "lost. It starts empty in {}. To get the records back, stop the broker and restore the directory",
                            partition,
                            logs.directories(),
                            log.directory().path().resolve(PartitionDirectory.name(partition))));
        }
    }
}
