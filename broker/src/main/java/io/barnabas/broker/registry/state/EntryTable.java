package io.barnabas.broker.registry.state;

import java.util.Map;
import java.util.stream.Stream;

import io.barnabas.broker.registry.state.RegistryKey.KeyType;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * The last value of each key, which is what compaction leaves. The versions are derived from this alone, so brokers
 * agree however far the log was compacted when they read it.
 *
 * @param spellings the spellings of each key whose last record is not a tombstone
 */
record EntryTable(
        TreePMap<RegistryKey, StoredEntry> entries,
        TreePMap<RegistryKey, TreePSet<String>> spellings,
        TreePMap<Integer, Long> bytesByOwner) {
    static final EntryTable EMPTY = new EntryTable(TreePMap.empty(), TreePMap.empty(), TreePMap.empty());

    private static final long RANK_BEFORE_CLEARING = 1L << 62;

    StoredEntry get(RegistryKey key) {
        return entries.get(key);
    }

    TreePSet<String> spellingsOf(RegistryKey key) {
        return spellings.getOrDefault(key, TreePSet.<String>empty());
    }

    /** Null stands for a tombstone. */
    EntryTable with(RegistryKey key, String spelling, StoredEntry entry) {
        var left = entry == null
                ? spellingsOf(key).minus(spelling)
                : spellingsOf(key).plus(spelling);
        return new EntryTable(
                entry == null ? entries.minus(key) : entries.plus(key, entry),
                left.isEmpty() ? spellings.minus(key) : spellings.plus(key, left),
                count(count(bytesByOwner, get(key), -1), entry, 1));
    }

    private static TreePMap<Integer, Long> count(TreePMap<Integer, Long> bytes, StoredEntry entry, int sign) {
        if (entry == null) {
            return bytes;
        }
        long sum = bytes.getOrDefault(entry.owner(), 0L) + sign * entry.heapBytes();
        return sum == 0 ? bytes.minus(entry.owner()) : bytes.plus(entry.owner(), sum);
    }

    Stream<RegistryKey> keys(KeyType type) {
        return keysFrom(type, QualifiedSubject.DEFAULTS);
    }

    /** The keys of one subject, or of a whole context. */
    Stream<RegistryKey> keys(KeyType type, QualifiedSubject scope) {
        return keysFrom(type, scope)
                .takeWhile(key -> scope.equals(key.subject())
                        || scope.equals(key.subject().wholeContext()));
    }

    private Stream<RegistryKey> keysFrom(KeyType type, QualifiedSubject first) {
        return VersionIndex.range(entries, new RegistryKey(type, first, Integer.MIN_VALUE), key -> key.type() == type)
                .map(Map.Entry::getKey);
    }

    /** A version as the later DELETE_SUBJECT and CLEAR_SUBJECT records leave it. Null if it is gone. */
    StoredVersion effectiveVersion(RegistryKey key) {
        var entry = get(key);
        if (entry == null) {
            return null;
        }
        long deletedAt = deletedAt(key, entry);
        long clearedAt = lastClearedAt(key.subject());
        if (deletedAt < clearedAt) {
            return null;
        }
        // A second DELETE_SUBJECT replaces the first, and so brings cleared versions back as soft-deleted ones. They
        // must not take their ids from what has been imported since.
        long rank = entry.offset() + (entry.offset() < clearedAt ? RANK_BEFORE_CLEARING : 0);
        return entry.version().with(deletedAt != Long.MAX_VALUE, rank);
    }

    private long deletedAt(RegistryKey key, StoredEntry entry) {
        if (entry.version().deleted()) {
            return entry.offset();
        }
        var deletion = get(KeyType.DELETE_SUBJECT.of(key.subject()));
        boolean applies = deletion != null
                && deletion.offset() > entry.offset()
                && deletion.fields().integer("version") >= key.number();
        return applies ? deletion.offset() : Long.MAX_VALUE;
    }

    /** Whether the key has a DELETE_SUBJECT that cannot bring cleared versions back. */
    boolean isPlainDeletion(RegistryKey key) {
        return key.type() == KeyType.DELETE_SUBJECT && get(key) != null && lastClearedAt(key.subject()) < 0;
    }

    private long lastClearedAt(QualifiedSubject subject) {
        return Math.max(clearedAt(subject), clearedAt(subject.wholeContext()));
    }

    private long clearedAt(QualifiedSubject scope) {
        var clearing = get(KeyType.CLEAR_SUBJECT.of(scope));
        return clearing == null ? -1 : clearing.offset();
    }
}
