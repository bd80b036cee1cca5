package io.barnabas.broker.history;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.controlplane.lifecycle.RefusedBrokerException;
import io.barnabas.metadata.image.MetadataHistory;
import io.barnabas.metadata.image.MetadataHistory.Position;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.storage.checkpoint.DamagedFileException;
import io.barnabas.storage.checkpoint.MetadataPosition;
import io.barnabas.storage.checkpoint.PartitionMetadataFile;
import io.barnabas.storage.dir.PartitionDirectory;
import io.barnabas.storage.file.Disk;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks at the start that the cluster's metadata continues the metadata that the logs of this broker have followed. It
 * must come before anything that changes a log because of the metadata, which includes the recovery after a crash.
 */
public final class HistoryCheck {
    public static final String ABANDON = "metadata.history.abandon";

    private static final Logger LOG = LoggerFactory.getLogger(HistoryCheck.class);

    private final BrokerConfig config;
    private final Disk disk;
    private final MetadataImage image;

    /** @param image everything that the active controller had committed when this broker started */
    public HistoryCheck(BrokerConfig config, Disk disk, MetadataImage image) {
        this.config = config;
        this.disk = disk;
        this.image = image;
    }

    /** Logs that belong to other metadata. */
    private record Mismatch(Path directory, String era, String finding) {}

    /**
     * Returns whether the logs belong to other metadata, and the configuration says to give that up.
     *
     * @throws RefusedBrokerException if they do, and the configuration does not
     */
    public boolean abandons() {
        List<Mismatch> mismatches = config.logDirs().stream()
                .flatMap(directory -> mismatch(directory).stream())
                .toList();
        for (var mismatch : mismatches) {
            if (!config.list(ABANDON).contains(mismatch.era)) {
                throw new RefusedBrokerException(refusal(mismatch));
            }
            LOG.warn(
                    "{} {}. The broker uses the cluster's metadata anyway, because {} names {}. It keeps the logs that"
                            + " this metadata lacks in directories whose names end with -stray",
                    mismatch.directory,
                    mismatch.finding,
                    ABANDON,
                    mismatch.era);
        }
        return !mismatches.isEmpty();
    }

    private String refusal(Mismatch mismatch) {
        var given = config.list(ABANDON);
        return "The cluster's metadata has another history than this broker's logs: " + mismatch.directory + " "
                + mismatch.finding
                + ". The controllers were formatted again, restored from a backup, or belong to a copy"
                + " of this cluster. No records were deleted. Give the controllers their newest volumes back, and start"
                + " this broker again. If those are lost for good, set " + ABANDON + "=" + mismatch.era
                + ", after reading \"Lost metadata\" in docs/guides/recover.md."
                + (given.isEmpty() ? "" : " The key is set, but does not have this id.");
    }

    private Optional<Mismatch> mismatch(Path directory) {
        try {
            var stored = storedPosition(directory);
            if (stored.isEmpty()) {
                return strangers(directory);
            }
            var followed = new Position(stored.get().era(), stored.get().index());
            return image.history().contains(followed)
                    ? Optional.empty()
                    : Optional.of(new Mismatch(
                            directory,
                            followed.era(),
                            "has followed the metadata up to " + followed + ", which the cluster's metadata, now at "
                                    + image.history().position() + ", does not contain"));
        } catch (IOException e) {
            LOG.debug("Cannot read {}. The error is reported when the directory is opened", directory, e);
            return Optional.empty();
        }
    }

    private Optional<MetadataPosition> storedPosition(Path directory) throws IOException {
        try {
            return MetadataPosition.read(disk, directory);
        } catch (DamagedFileException e) {
            LOG.warn("{}. So the broker cannot tell whether the cluster's metadata is from a backup", e.getMessage());
            return Optional.empty();
        }
    }

    /**
     * Earlier releases stored no position. Their logs show at least a controller that came back empty, because it knows
     * neither the broker nor any of its topics.
     */
    private Optional<Mismatch> strangers(Path directory) throws IOException {
        if (image.cluster().broker(config.nodeId()) != null) {
            return Optional.empty();
        }
        String stranger = null;
        for (var name : disk.list(directory)) {
            var path = directory.resolve(name);
            if (PartitionDirectory.parse(name).isPresent() && disk.isDirectory(path)) {
                var topicId = PartitionMetadataFile.read(disk, path);
                if (topicId.isPresent() && image.topics().byId(topicId.get()) != null) {
                    return Optional.empty();
                }
                stranger = topicId.isPresent() ? name : stranger;
            }
        }
        return Optional.ofNullable(stranger)
                .map(name -> new Mismatch(
                        directory,
                        MetadataHistory.FIRST_ERA,
                        "has partitions such as " + name + ", but the cluster knows neither these nor this broker"));
    }
}
