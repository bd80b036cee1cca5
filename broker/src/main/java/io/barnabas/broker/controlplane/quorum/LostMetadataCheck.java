package io.barnabas.broker.controlplane.quorum;

import java.io.IOException;
import java.nio.file.Path;

import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.config.ConfigException;
import io.barnabas.broker.format.LogDirContents;
import io.barnabas.metadata.image.MetadataHistory;
import io.barnabas.storage.checkpoint.DamagedFileException;
import io.barnabas.storage.checkpoint.MetadataPosition;
import io.barnabas.storage.file.RealDisk;

/**
 * Keeps a controller that has partitions but no metadata from beginning an empty cluster by itself. A wrong mount is the
 * usual cause, and all its partitions would look like those of deleted topics.
 */
public final class LostMetadataCheck {
    private static final String ABANDON = "metadata.history.abandon";

    private LostMetadataCheck() {}

    /** Whether this node is a controller with partitions, but without metadata. */
    public static boolean isLost(BrokerConfig config) throws IOException {
        var metadata = new MetadataFolders(config.metadataLogDir());
        return config.isController()
                && !metadata.isOursInUse()
                && !metadata.hasKafkaMetadata()
                && config.logDirs().stream()
                        .anyMatch(dir -> LogDirContents.somePartition(dir).isPresent());
    }

    /**
     * A node that knows other voters may start, because they have the metadata. Precondition: this controller has none.
     *
     * @param isAlone whether the configuration makes it the only voter
     * @throws ConfigException if it has partitions, and the operator has not said that their metadata is lost for good
     */
    static void refuseNewQuorum(BrokerConfig config, String clusterId, boolean isAlone) throws IOException {
        for (var dir : config.logDirs()) {
            var partition = LogDirContents.somePartition(dir);
            if (partition.isEmpty()) {
                continue;
            }
            var missing = "The cluster metadata in " + new MetadataFolders(config.metadataLogDir()).ours()
                    + " is missing, but " + dir + " holds partitions such as " + partition.get()
                    + ". Their records would be lost without it. Restore that directory, or correct metadata.log.dir. ";
            if (isAlone && !config.list(ABANDON).contains(era(dir))) {
                throw new ConfigException(missing + "If it is lost for good, set " + ABANDON + "=" + era(dir)
                        + ". The node then starts an empty cluster, and `barnabas topic restore --all` takes the"
                        + " partitions back.");
            }
            if (!isAlone
                    && config.quorumVoters().isEmpty()
                    && InitialVoters.read(config).isEmpty()) {
                throw new ConfigException(missing + "To copy it from the other controllers, run `barnabas format"
                        + " --ignore-formatted --no-initial-controllers -t " + clusterId + " -c FILE`. If all have lost"
                        + " it, give one of them --standalone instead.");
            }
        }
    }

    /** The id of the history that the logs in a directory have followed. Earlier releases stored none. */
    private static String era(Path dir) throws IOException {
        try {
            return MetadataPosition.read(new RealDisk(), dir)
                    .map(MetadataPosition::era)
                    .orElse(MetadataHistory.FIRST_ERA);
        } catch (DamagedFileException e) {
            return MetadataHistory.FIRST_ERA;
        }
    }
}
