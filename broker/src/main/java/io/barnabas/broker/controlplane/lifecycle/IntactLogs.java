package io.barnabas.broker.controlplane.lifecycle;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

import io.barnabas.metadata.image.BrokerImage;
import io.barnabas.storage.dir.LogDirectory;
import io.barnabas.storage.store.LogStore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Knows how far an election can trust this broker's logs, although it was not shut down cleanly (decision 19 of
 * raft-metadata). Each log directory has two files for that. One has the broker epoch, which differs in an old copy of
 * the directory. The other has the id of the page cache, which differs after a reboot, a new mount or an error of the
 * file system. A third file has the stamp of the second, which differs if copied files were put back meanwhile.
 */
public final class IntactLogs {
    private static final Logger LOG = LoggerFactory.getLogger(IntactLogs.class);

    private final LogStore logs;
    /** As they were at the start, so that a marker never vouches for the time after an error. */
    private final Map<LogDirectory, String> pageCacheIds = new LinkedHashMap<>();

    private final boolean areCurrent;
    private final boolean areIntact;
    private final long previousBrokerEpoch;

    /**
     * Reads the files.
     *
     * @param previous the registration of the broker's last process; null if there is none
     * @param lacksRecords whether the start has found that logs are missing
     * @param isMetadataRestored whether the metadata is from a backup, and so does not know who led last
     */
    public IntactLogs(
            LogStore logs,
            Function<Path, Optional<String>> pageCacheId,
            BrokerImage previous,
            boolean lacksRecords,
            boolean isMetadataRestored) {
        this.logs = logs;
        for (var directory : logs.directories()) {
            if (directory.isOnline()) {
                pageCacheId.apply(directory.path()).ifPresent(id -> pageCacheIds.put(directory, id));
            }
        }
        var used = logs.directories().stream()
                .filter(directory -> previous != null
                        && directory.isOnline()
                        && directory
                                .id()
                                .filter(previous.directories()::contains)
                                .isPresent())
                .toList();
        this.areCurrent = !isMetadataRestored
                && !used.isEmpty()
                && used.stream()
                        .allMatch(directory -> has(directory, epochFile(directory), Long.toString(previous.epoch())));
        this.areIntact = areCurrent
                && !lacksRecords
                && pageCacheIds.keySet().containsAll(used)
                && used.equals(logs.directories())
                && used.stream()
                        .allMatch(directory -> has(directory, directory.bootMarker(), pageCacheIds.get(directory)))
                && used.stream().allMatch(IntactLogs::hasOriginalMarker);
        this.previousBrokerEpoch = areIntact ? previous.epoch() : logs.lastBrokerEpoch();
        if (!areIntact) {
            // The next process may find no sign of the loss any more.
            logs.directories().forEach(LogDirectory::noteLostWrites);
        }
    }

    /**
     * The epoch of the last process if the logs have all that it wrote; otherwise −1. A broker that registers with it
     * stays an eligible leader, so intact logs count like a clean shutdown.
     */
    public long previousBrokerEpoch() {
        return previousBrokerEpoch;
    }

    /** Whether the directories are known not to be old copies, although the power may have failed. */
    boolean areCurrent() {
        return areCurrent;
    }

    /** Whether only the process has ended, so that the operating system has kept what was not flushed. */
    boolean areIntact() {
        return areIntact;
    }

    /** Lets the next start know that the directories are current. */
    void markCurrent(long brokerEpoch) {
        logs.directories().forEach(directory -> write(directory, epochFile(directory), Long.toString(brokerEpoch)));
    }

    /** Lets the next start know that they are intact, unless their page cache is lost. */
    void markIntact() {
        pageCacheIds.forEach((directory, id) -> {
            write(directory, directory.bootMarker(), id);
            markerStamp(directory).ifPresent(stamp -> write(directory, stampFile(directory), stamp));
        });
    }

    private static boolean hasOriginalMarker(LogDirectory directory) {
        return markerStamp(directory)
                .filter(stamp -> has(directory, stampFile(directory), stamp))
                .isPresent();
    }

    private static Optional<String> markerStamp(LogDirectory directory) {
        return directory.disk().stamp(directory.bootMarker()).map(stamp -> stamp.inode() + " " + stamp.changedNanos());
    }

    /** No file can contain its own ctime. */
    private static Path stampFile(LogDirectory directory) {
        return directory.path().resolve("barnabas-boot-stamp");
    }

    private static Path epochFile(LogDirectory directory) {
        return directory.path().resolve("barnabas-broker-epoch");
    }

    private static boolean has(LogDirectory directory, Path file, String line) {
        try {
            return new String(directory.disk().readAll(file), StandardCharsets.UTF_8).equals(line + "\n");
        } catch (IOException e) {
            LOG.debug("Cannot read {}", file, e);
            return false;
        }
    }

    /** Without the file, the next start only assumes the worst. */
    private static void write(LogDirectory directory, Path file, String line) {
        try {
            if (directory.isOnline()) {
                directory.disk().replace(file, (line + "\n").getBytes(StandardCharsets.UTF_8));
            }
        } catch (IOException e) {
            LOG.debug("Cannot write {}", file, e);
        }
    }
}
