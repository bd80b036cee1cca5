package io.barnabas.broker.backup;

import java.util.Optional;
import java.util.regex.Pattern;

import io.barnabas.protocol.tier.BackupName;

/**
 * Says that a backup was made before others whose names have earlier times, because a clock has gone back (decision 95).
 * The object's key holds all its data, so listing the backups needs no further request.
 *
 * @param orderMs the time at which the backup is sorted in
 */
record BackupOrderNote(BackupName backup, long orderMs) {
    private static final String INFIX = ".order-";
    private static final Pattern KEY = Pattern.compile("(.*)" + Pattern.quote(INFIX) + "(-?\\d{1,18})");

    /** Empty for any other object. */
    static Optional<BackupOrderNote> ofKey(String key) {
        var parts = KEY.matcher(key);
        return parts.matches()
                ? BackupName.ofKey(parts.group(1))
                        .map(name -> new BackupOrderNote(name, Long.parseLong(parts.group(2))))
                : Optional.empty();
    }

    String key() {
        return backup.key() + INFIX + orderMs;
    }
}
