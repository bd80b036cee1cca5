package io.barnabas.protocol.tier;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Names a backup. The keys of one cluster sort by time, and a listing needs no object.
 *
 * @param cluster the {@link StoreLayout#name} of the cluster that has made it
 */
public record BackupName(String cluster, long timeMs) {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd-HHmmss.SSS", Locale.ROOT).withZone(ZoneOffset.UTC);
    private static final Pattern KEY =
            Pattern.compile(StoreLayout.BACKUPS + "([\\w-]{0,64}\\.[0-9a-f]{16})/(\\d{8}-\\d{6}\\.\\d{3})");

    /** Empty for a key that we have not made. */
    public static Optional<BackupName> ofKey(String key) {
        var parts = KEY.matcher(key);
        try {
            return parts.matches()
                    ? Optional.of(new BackupName(
                                    parts.group(1),
                                    TIME.parse(parts.group(2), Instant::from).toEpochMilli()))
                            .filter(name -> name.key().equals(key))
                    : Optional.empty();
        } catch (DateTimeParseException e) {
            return Optional.empty();
        }
    }

    /** What users call it. */
    public String name() {
        return TIME.format(Instant.ofEpochMilli(timeMs));
    }

    public String key() {
        return layout().backups() + name();
    }

    public StoreLayout layout() {
        return new StoreLayout(cluster);
    }

    /** Whether its cluster has this id, or this name in the store. */
    public boolean isOf(String wanted) {
        return cluster.equals(wanted) || cluster.startsWith(wanted + ".");
    }
}
