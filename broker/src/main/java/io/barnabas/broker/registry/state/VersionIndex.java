package io.barnabas.broker.registry.state;

import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

import org.pcollections.TreePMap;

/** An immutable index from a property to the versions that have it, in the order of their ranks. */
final class VersionIndex<K extends Comparable<K>> {
    private record RankedKey<K extends Comparable<K>>(K key, long rank) implements Comparable<RankedKey<K>> {
        @Override
        public int compareTo(RankedKey<K> other) {
            int order = key.compareTo(other.key);
            return order != 0 ? order : Long.compare(rank, other.rank);
        }
    }

    private final Function<StoredVersion, List<K>> keysOf;
    private final TreePMap<RankedKey<K>, StoredVersion> entries;

    VersionIndex(Function<StoredVersion, List<K>> keysOf) {
        this(keysOf, TreePMap.<RankedKey<K>, StoredVersion>empty());
    }

    private VersionIndex(Function<StoredVersion, List<K>> keysOf, TreePMap<RankedKey<K>, StoredVersion> entries) {
        this.keysOf = keysOf;
        this.entries = entries;
    }

    /** Either may be null. */
    VersionIndex<K> replace(StoredVersion before, StoredVersion after) {
        var changed = entries;
        if (before != null) {
            for (var key : keysOf.apply(before)) {
                changed = changed.minus(new RankedKey<>(key, before.rank()));
            }
        }
        if (after != null) {
            for (var key : keysOf.apply(after)) {
                changed = changed.plus(new RankedKey<>(key, after.rank()), after);
            }
        }
        return new VersionIndex<>(keysOf, changed);
    }

    Stream<StoredVersion> get(K key) {
        return range(entries, new RankedKey<>(key, Long.MIN_VALUE), found -> found.key()
                        .equals(key))
                .map(Map.Entry::getValue);
    }

    /** The entries from a key on, while their keys pass a test. Only those that the caller takes are visited. */
    static <A, B> Stream<Map.Entry<A, B>> range(NavigableMap<A, B> map, A from, Predicate<A> isWithin) {
        return Stream.iterate(
                map.ceilingEntry(from),
                entry -> entry != null && isWithin.test(entry.getKey()),
                entry -> map.higherEntry(entry.getKey()));
    }
}
