package io.barnabas.broker.registry.state;

import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

import io.barnabas.broker.registry.state.RegistryKey.KeyType;

/** The records that keep an id from getting a second meaning. */
public final class IdRecords {
    /** How many ids to leave out when registrations may have been lost. */
    public static final int SKIPPED_IDS = 10_000;

    private IdRecords() {}

    /** Leaves out so many ids in every context, also in those that only the lost records knew. */
    public static List<RegistryRecord> skip(RegistryImage image, int count) {
        var records = new ArrayList<RegistryRecord>();
        for (var context : image.highestIds.keySet()) {
            records.add(mark(highestIdKey(context), (long) image.highestId(context) + count));
        }
        records.add(mark(RegistryKey.ID_FLOOR, (long) image.storedId(RegistryKey.ID_FLOOR) + count));
        return records;
    }

    /**
     * Writes down what the image knows of another registry's deletions, before compaction removes the evidence. A
     * take-over appends these records. Each is valid without the others.
     */
    public static List<RegistryRecord> preserve(RegistryImage image) {
        var records = new ArrayList<RegistryRecord>();
        image.highestIds.keySet().forEach(context -> records.addAll(keepHighest(image, context)));
        image.vanishedIds.forEach((id, fingerprint) -> records.add(pin(id, fingerprint, 0)));
        for (var key : image.entries.spellings().keySet()) {
            if (image.entries.get(key) == null) {
                records.addAll(image.tombstones(key));
            }
        }
        return records;
    }

    static List<RegistryRecord> keepHighest(RegistryImage image, String context) {
        var key = highestIdKey(context);
        int highest = image.highestId(context);
        return image.storedId(key) < highest ? List.of(mark(key, highest)) : List.of();
    }

    static RegistryRecord pin(RegistryKey id, UUID fingerprint, int owner) {
        return id.record(JsonFields.EMPTY.with(StoredEntry.FINGERPRINT, fingerprint.toString()), owner);
    }

    private static RegistryKey highestIdKey(String context) {
        return KeyType.HIGHEST_ID.of(QualifiedSubject.ofContext(context));
    }

    private static RegistryRecord mark(RegistryKey key, long id) {
        return key.record(JsonFields.EMPTY.with(StoredEntry.HIGHEST_ID, Math.min(id, Integer.MAX_VALUE)), 0);
    }
}
