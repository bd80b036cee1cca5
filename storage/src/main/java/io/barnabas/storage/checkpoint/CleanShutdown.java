package io.barnabas.storage.checkpoint;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.regex.Pattern;

import io.barnabas.storage.file.Disk;
import io.barnabas.storage.file.OwnFile;

/**
 * The marker of a clean shutdown in a log directory: {@code .kafka_cleanshutdown}, JSON with version 0 and the broker's
 * epoch (KIP-966). If it exists at the next start, no segment needs to be scanned.
 */
public final class CleanShutdown {
    public static final String FILE = ".kafka_cleanshutdown";

    /** Follows the marker in a directory with many logs, and is worthless without it. */
    public static final String SUMMARY_FILE = OwnFile.SHUTDOWN_SUMMARY.fileName();

    public static final long UNKNOWN_EPOCH = -1;

    private static final Pattern EPOCH = Pattern.compile("\"brokerEpoch\"\\s*:\\s*(-?\\d{1,19})");

    /** Apache Kafka and earlier releases ignore this field, and write a marker without it. */
    private static final String LISTS = "\"listsSegments\":true";

    private CleanShutdown() {}

    /** Writes the marker, durably. Precondition: all logs and checkpoints of the directory are durable. */
    public static void mark(Disk disk, Path logDirectory, long brokerEpoch) throws IOException {
        var text = "{\"version\":0,\"brokerEpoch\":" + brokerEpoch + "," + LISTS + "}";
        disk.replace(logDirectory.resolve(FILE), text.getBytes(StandardCharsets.UTF_8));
    }

    /** The broker's epoch at the shutdown; empty if the marker's text states none. */
    public static OptionalLong brokerEpoch(String text) {
        var found = EPOCH.matcher(text);
        try {
            return found.find() ? OptionalLong.of(Long.parseLong(found.group(1))) : OptionalLong.empty();
        } catch (NumberFormatException e) {
            return OptionalLong.empty();
        }
    }

    /** Whether the broker that wrote this marker kept the lists of segments up to date. */
    public static boolean hadLists(String text) {
        return text.contains(LISTS);
    }

    /**
     * Removes the marker, durably. Must be called before the first write of this run, so that a later crash does not
     * look like a clean shutdown.
     *
     * @return whether there was a marker
     */
    public static boolean consume(Disk disk, Path logDirectory) throws IOException {
        var summary = logDirectory.resolve(SUMMARY_FILE);
        if (disk.exists(summary)) {
            disk.delete(summary);
        }
        boolean wasMarked = disk.delete(logDirectory.resolve(FILE));
        // Also after a kill: a power loss must not bring back other checkpoints than those that this start has read.
        disk.forceDirectory(logDirectory);
        return wasMarked;
    }
}
