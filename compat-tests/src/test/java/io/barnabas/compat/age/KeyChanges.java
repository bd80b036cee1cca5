package io.barnabas.compat.age;

import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** The ways in which the keys of a topic change on a day. A null value is a tombstone. */
final class KeyChanges {
    private static final int KEYS_A_DAY = 20;
    private static final int LIFE_DAYS = 10;

    private KeyChanges() {}

    /** The same keys change every day, so compaction empties whole segments. One of them is deleted for the day. */
    static Map<String, String> ofSameKeys(int day) {
        var changes = new TreeMap<String, String>();
        for (int key = 0; key < KEYS_A_DAY; key++) {
            changes.put("key-" + key, key == day % KEYS_A_DAY ? null : value(day));
        }
        return changes;
    }

    /** Each key is new, changes once, and is deleted after some days. Those of the first day stay for ever. */
    static Map<String, String> ofPassingKeys(int day) {
        var changes = new TreeMap<String, String>();
        for (int key = 0; key < KEYS_A_DAY / 2; key++) {
            changes.put(key(day, key), value(day));
            if (day > 1) {
                changes.put(key(day - 1, key), value(day));
            }
            if (day > LIFE_DAYS) {
                changes.put(key(day - LIFE_DAYS, key), null);
            }
        }
        return changes;
    }

    /** Like {@link #ofPassingKeys}, but half of the keys get no tombstone, and are left to the retention. */
    static Map<String, String> ofAbandonedKeys(int day) {
        var changes = ofPassingKeys(day);
        for (int key = 0; key < KEYS_A_DAY / 4; key++) {
            changes.remove(key(day - LIFE_DAYS, key));
        }
        return changes;
    }

    private static String key(int day, int number) {
        return String.format(Locale.ROOT, "key-%05d-%d", day, number);
    }

    private static String value(int day) {
        return String.format(Locale.ROOT, "%0100d", day);
    }
}
