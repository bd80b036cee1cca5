package io.barnabas.broker.registry.state;

import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;

import io.barnabas.broker.registry.state.RegistryKey.KeyType;

/** The records that keep an id from getting a second meaning. */
public final class IdRecords {
    private static final String SERIES = "series";
    private static final String GAPS = "gaps";

    /**
     * Which of the events that may have lost registrations have been answered by leaving out ids.
     *
     * @param series null if none has
     */
    public record GapMarker(String series, int gaps) {}

    private IdRecords() {}

    public static GapMarker markerIn(RegistryImage image) {
        return readMarker(image.value(RegistryKey.ID_FLOOR).orElse(JsonFields.EMPTY));
    }

    static GapMarker readMarker(JsonFields value) {
        return new GapMarker(value.text(SERIES, null), value.integer(GAPS, 0));
    }

    /** The highest id of those contexts that have not passed a limit. */
    public static int highestUpTo(RegistryImage image, int limit) {
        return image.highestIds.values().stream().filter(id -> id <= limit).reduce(0, Math::max);
    }

    /**
     * Leaves out ids in every context, also in those that only the lost records knew. Each record has the marker, so a
     * skip that needs several batches goes on where it was.
     *
     * @param idsSince how many ids must be left out after the skip with a given marker
     */
    public static List<RegistryRecord> skip(
            RegistryImage image, int reservedId, ToLongFunction<GapMarker> idsSince, GapMarker due) {
        var applied = markerIn(image);
        var records = new ArrayList<RegistryRecord>();
        for (var context : image.highestIds.keySet()) {
            var key = highestIdKey(context);
            long count = idsSince.applyAsLong(image.value(key)
                    .filter(value -> value.has(SERIES))
                    .map(IdRecords::readMarker)
                    .orElse(applied));
            if (count > 0) {
                records.add(key.record(mark(image.highestId(context) + count, due), 0));
            }
        }
        // The floor is last, because its marker says that the skip is complete.
        long floor = Math.max(image.storedId(RegistryKey.ID_FLOOR), reservedId) + idsSince.applyAsLong(applied);
        records.add(RegistryKey.ID_FLOOR.record(mark(floor, due), 0));
        return records;
    }

    /**
     * Writes down what the image knows of another registry's deletions, before compaction removes the evidence. A
     * take-over appends these records. Each is valid without the others.
     */
    public static List<RegistryRecord> preserve(RegistryImage image) {
        var records = new ArrayList<RegistryRecord>();
        image.highestIds.keySet().forEach(context -> records.addAll(keepHighest(image, context)));
        image.vanishedIds.forEach((id, pin) -> records.add(id.record(pin, 0)));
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
        return image.storedId(key) < highest ? List.of(key.record(mark(highest), 0)) : List.of();
    }

    private static RegistryKey highestIdKey(String context) {
        return KeyType.HIGHEST_ID.of(QualifiedSubject.ofContext(context));
    }

    private static JsonFields mark(long id) {
        return JsonFields.EMPTY.with(StoredEntry.HIGHEST_ID, Math.min(id, Integer.MAX_VALUE));
    }

    private static JsonFields mark(long id, GapMarker marker) {
        return mark(id).with(SERIES, marker.series()).with(GAPS, marker.gaps());
    }
}
