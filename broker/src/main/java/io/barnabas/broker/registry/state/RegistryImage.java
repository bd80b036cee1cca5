package io.barnabas.broker.registry.state;

import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;

import io.barnabas.broker.registry.state.RegistryKey.KeyType;
import org.pcollections.TreePMap;

import static java.nio.charset.StandardCharsets.UTF_8;

/** The state of the registry after the records of {@code _schemas} up to an offset. Immutable. */
public final class RegistryImage {
    public static final RegistryImage EMPTY =
            new RegistryImage(0, EntryTable.EMPTY, VersionTable.EMPTY, TreePMap.empty(), TreePMap.empty());

    private final long nextOffset;
    private final VersionTable versions;
    final EntryTable entries;

    // These two remember what another registry has deleted without a trace, until IdRecords writes it down. They only
    // keep ids from being used again.
    final TreePMap<String, Integer> highestIds;
    final TreePMap<RegistryKey, JsonFields> vanishedIds;

    private RegistryImage(
            long nextOffset,
            EntryTable entries,
            VersionTable versions,
            TreePMap<String, Integer> highestIds,
            TreePMap<RegistryKey, JsonFields> vanishedIds) {
        this.nextOffset = nextOffset;
        this.entries = entries;
        this.versions = versions;
        this.highestIds = highestIds;
        this.vanishedIds = vanishedIds;
    }

    /** The image after one more record. It skips what is malformed or of an unknown type. Key and value may be null. */
    public RegistryImage apply(long offset, byte[] key, byte[] value) {
        if (key == null) {
            return skip(offset);
        }
        try {
            var spelling = new String(key, UTF_8);
            var fields = JsonFields.parse(spelling);
            var known = RegistryKey.read(fields).orElse(null);
            // Redpanda's writers put the offset that they expect into the key. At another one, they have lost a race.
            if (known == null
                    || (value != null
                            && fields.has("seq")
                            && !fields.text("seq").equals(Long.toString(offset)))) {
                return skip(offset);
            }
            return value == null
                    ? with(offset, known, entries.with(known, spelling, null))
                    : withValue(offset, known, spelling, JsonFields.parse(new String(value, UTF_8)));
        } catch (RegistryException malformed) {
            return skip(offset);
        }
    }

    /** The image after these records at the next offsets. */
    public RegistryImage applyAll(List<RegistryRecord> records) {
        var image = this;
        for (var record : records) {
            image = image.apply(image.nextOffset, record.keyBytes(), record.valueBytes());
        }
        return image;
    }

    private RegistryImage withValue(long offset, RegistryKey key, String spelling, JsonFields value) {
        try {
            return with(offset, key, entries.with(key, spelling, StoredEntry.read(key, value, offset)));
        } catch (RegistryException unreadable) {
            // The registry that wrote this may have given the id to a client.
            return new RegistryImage(
                    offset + 1, entries, versions, highestIdsWith(key, value.integer("id", -1)), vanishedIds);
        }
    }

    private RegistryImage skip(long offset) {
        return new RegistryImage(offset + 1, entries, versions, highestIds, vanishedIds);
    }

    /** The versions that may differ once the entry of a key has changed. */
    List<RegistryKey> affectedBy(RegistryKey key, EntryTable changed) {
        if (changed.isPlainDeletion(key)) {
            // A CI job deletes one subject thousands of times, and each start replays that.
            int last = changed.get(key).fields().integer("version");
            return versions(key.subject()).values().stream()
                    .filter(version -> version.isLive() || version.version() > last)
                    .map(StoredVersion::key)
                    .toList();
        }
        return switch (key.type()) {
            case SCHEMA -> List.of(key);
            case DELETE_SUBJECT, CLEAR_SUBJECT ->
                changed.keys(KeyType.SCHEMA, key.subject()).toList();
            default -> List.of();
        };
    }

    private RegistryImage with(long offset, RegistryKey key, EntryTable changed) {
        var table = versions;
        var vanished = vanishedIds.minus(key);
        for (var each : affectedBy(key, changed)) {
            var before = table.of(each.subject()).get(each.number());
            var after = changed.effectiveVersion(each);
            table = table.with(each, after);
            if (before != null
                    && changed.get(before.idKey()) == null
                    && table.byId().get(before.idKey()).findAny().isEmpty()) {
                vanished = vanished.plus(before.idKey(), pinOf(before));
            }
            vanished = after == null ? vanished : vanished.minus(after.idKey());
        }
        return new RegistryImage(offset + 1, changed, table, highestIdsWith(key, changed.get(key)), vanished);
    }

    private TreePMap<String, Integer> highestIdsWith(RegistryKey key, StoredEntry entry) {
        if (entry == null) {
            return highestIds;
        }
        int id =
                switch (key.type()) {
                    case SCHEMA -> entry.version().id();
                    case HIGHEST_ID -> entry.fields().integer(StoredEntry.HIGHEST_ID);
                    case PINNED_ID -> key.number();
                    default -> -1;
                };
        return highestIdsWith(key, id);
    }

    private TreePMap<String, Integer> highestIdsWith(RegistryKey key, int id) {
        var context = key.subject().context();
        return id > highestIds.getOrDefault(context, -1) ? highestIds.plus(context, id) : highestIds;
    }

    /** The offset after the last applied record. */
    public long nextOffset() {
        return nextOffset;
    }

    /** Counts soft-deleted ones too. */
    public int subjectCount() {
        return versions.bySubject().size();
    }

    /** Counts soft-deleted ones too. */
    public int versionCount() {
        return versions.size();
    }

    /** An estimate of the heap that the records of each owner take. */
    public Map<Integer, Long> bytesByOwner() {
        return entries.bytesByOwner();
    }

    /** The contexts that have a record or a version, sorted. The default context is always the first. */
    public List<String> contexts() {
        var contexts = new TreeSet<>(Set.of(QualifiedSubject.DEFAULT_CONTEXT));
        entries.keys(KeyType.CONTEXT).forEach(key -> contexts.add(key.subject().context()));
        contextsWithSubjects().forEach(contexts::add);
        return List.copyOf(contexts);
    }

    /** The contexts that have a live or soft-deleted version, sorted. It visits one subject of each. */
    public Stream<String> contextsWithSubjects() {
        var subjects = versions.bySubject();
        return Stream.iterate(
                        subjects.ceilingKey(QualifiedSubject.DEFAULTS),
                        Objects::nonNull,
                        first -> subjects.ceilingKey(QualifiedSubject.ofContext(first.context() + Character.MIN_VALUE)))
                .map(QualifiedSubject::context);
    }

    /** For whom a context with subjects counts: the owner of its first subject's first version. */
    public int ownerOf(String context) {
        var first = versions.bySubject()
                .ceilingEntry(QualifiedSubject.ofContext(context))
                .getValue()
                .firstEntry();
        return entries.get(first.getValue().key()).owner();
    }

    /** The contexts that have ever given out an id, sorted, with the deleted ones. */
    public Set<String> contextsWithIds() {
        return highestIds.keySet();
    }

    /** The subjects of one context whose names begin alike, sorted, with the soft-deleted ones. */
    public Stream<QualifiedSubject> subjects(QualifiedSubject prefix) {
        return VersionIndex.range(
                        versions.bySubject(),
                        prefix,
                        subject -> subject.context().equals(prefix.context())
                                && subject.name().startsWith(prefix.name()))
                .map(Map.Entry::getKey);
    }

    /** The live and soft-deleted versions of a subject by their numbers. */
    public NavigableMap<Integer, StoredVersion> versions(QualifiedSubject subject) {
        return versions.of(subject);
    }

    public Stream<StoredVersion> newestFirst(QualifiedSubject subject) {
        return versions(subject).descendingMap().values().stream();
    }

    /** The highest live version. */
    public Optional<StoredVersion> latest(QualifiedSubject subject) {
        return newestFirst(subject).filter(StoredVersion::isLive).findFirst();
    }

    public Stream<StoredVersion> allVersions() {
        return versions.bySubject().values().stream().flatMap(ofSubject -> ofSubject.values().stream());
    }

    /** A version with the schema that an id means. If another registry gave the id to two texts, the first wins. */
    public Optional<StoredVersion> schemaOf(String context, int id) {
        var pin = entries.get(RegistryKey.ofId(context, id));
        if (pin == null) {
            return versionsWithId(context, id).findFirst();
        }
        // Another registry ignores our pins. If it has used a deleted id again, its clients need the new schema.
        return versionsWithId(context, id)
                .filter(version -> isPinnedTo(pin, version.fingerprint()))
                .findFirst()
                .or(() -> versionsWithId(context, id)
                        .filter(version -> entries.get(version.key()).offset() > pin.offset())
                        .findFirst());
    }

    /** Whether an id that has no schema now has had another one than this. */
    public boolean hadOtherSchema(StoredVersion version) {
        var pin = value(version.idKey()).orElse(vanishedIds.get(version.idKey()));
        return pin != null && !pin.equals(pinOf(version));
    }

    /** Has the ids of the references too, because a subject and version can name another schema after a deletion. */
    JsonFields pinOf(StoredVersion version) {
        var ids = version.content().references().stream()
                .map(reference -> referenced(version.subject(), reference)
                        .map(StoredVersion::id)
                        .orElse(-1))
                .toList();
        return JsonFields.EMPTY
                .with(StoredEntry.FINGERPRINT, version.fingerprint().toString())
                .with(StoredEntry.REFERENCED_IDS, ids);
    }

    /** The version that a reference names, even if it is soft-deleted. */
    public Optional<StoredVersion> referenced(QualifiedSubject referrer, VersionReference reference) {
        var subject = referrer.resolve(reference.subject());
        return reference.version() == VersionReference.LATEST
                ? latest(subject)
                : Optional.ofNullable(versions(subject).get(reference.version()));
    }

    private static boolean isPinnedTo(StoredEntry pin, UUID fingerprint) {
        return pin.fields().text(StoredEntry.FINGERPRINT).equals(fingerprint.toString());
    }

    public Stream<StoredVersion> versionsWithId(String context, int id) {
        return versions.byId().get(RegistryKey.ofId(context, id));
    }

    public Stream<StoredVersion> versionsWithGuid(UUID guid) {
        return versions.byGuid().get(guid);
    }

    public Stream<StoredVersion> versionsWithFingerprint(UUID fingerprint) {
        return versions.byFingerprint().get(fingerprint);
    }

    public Stream<StoredVersion> versionsWithVocabulary(long hash) {
        return versions.byVocabulary().get(hash);
    }

    /** The versions that refer to this one. Other registries have also stored references to the latest version. */
    public Stream<StoredVersion> referrersOf(StoredVersion version) {
        var toLatest = versions.byReference()
                .get(RegistryKey.ofVersion(version.subject(), VersionReference.LATEST))
                .filter(referrer -> latest(version.subject()).equals(Optional.of(version)));
        return Stream.concat(versions.byReference().get(version.key()), toLatest);
    }

    /** New ids of the context are above this one. */
    public int highestId(String context) {
        return Math.max(highestIds.getOrDefault(context, 0), storedId(RegistryKey.ID_FLOOR));
    }

    int storedId(RegistryKey key) {
        return value(key).map(fields -> fields.integer(StoredEntry.HIGHEST_ID)).orElse(0);
    }

    /** The value of a config, a mode or a context, without the fields of its key. */
    public Optional<JsonFields> value(RegistryKey key) {
        return Optional.ofNullable(entries.get(key)).map(StoredEntry::fields);
    }

    /** Deletes a key in every spelling, because compaction would bring back one that was left. */
    public List<RegistryRecord> tombstones(RegistryKey key) {
        return entries.spellingsOf(key).stream()
                .map(spelling -> new RegistryRecord(spelling, null))
                .toList();
    }
}
