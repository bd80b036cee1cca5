package io.barnabas.broker.simulation.checkers;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

import io.barnabas.broker.simulation.Site;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.mirror.MirrorTopicState;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** What producers were told: each acknowledged record at its offset, by the cluster that has acknowledged it. */
public final class Ledger {
    /**
     * A record.
     *
     * @param value unique; null for a tombstone
     */
    public record Entry(String key, String value) {}

    private final Site target;
    private final Map<TopicPartition, NavigableMap<Long, Entry>> atSource = new TreeMap<>();
    private final Map<TopicPartition, NavigableMap<Long, Entry>> atTarget = new TreeMap<>();
    private final Map<TopicPartition, Long> starts = new HashMap<>();
    private final Set<Entry> aborted = new HashSet<>();
    private final Set<Entry> inDoubt = new HashSet<>();
    private int values;

    public Ledger(Site target) {
        this.target = target;
    }

    public Entry newEntry(String key) {
        return new Entry(key, "v" + ++values);
    }

    public void acknowledged(Site site, TopicPartition place, long baseOffset, List<Entry> entries) {
        boolean isTarget = site.equals(target);
        assertTrue(
                !isTarget || target.has(place.topic(), MirrorTopicState.MOVED),
                () -> "The target takes a write to " + place + ", which has not moved");
        var known = of(isTarget ? atTarget : atSource, place);
        for (int i = 0; i < entries.size(); i++) {
            assertNull(known.put(baseOffset + i, entries.get(i)), site + " gives an offset of " + place + " twice");
        }
    }

    /** Notes records that may be in a log although nobody has acknowledged them. */
    public void doubt(List<Entry> entries) {
        inDoubt.addAll(entries);
    }

    /** Notes that these records must not be in a log. */
    public void refused(List<Entry> entries) {
        entries.forEach(inDoubt::remove);
    }

    boolean isInDoubt(Entry entry) {
        return inDoubt.contains(entry);
    }

    public void abort(Collection<Entry> entries) {
        aborted.addAll(entries);
    }

    boolean isAborted(Entry entry) {
        return aborted.contains(entry);
    }

    public void deleteBefore(TopicPartition place, long offset) {
        starts.put(place, offset);
    }

    /** No log may begin later. */
    long start(TopicPartition place) {
        return starts.getOrDefault(place, 0L);
    }

    /** Gives up what the source has acknowledged from this offset on, because the operator was told of the loss. */
    public void writeOff(TopicPartition place, long from) {
        of(atSource, place).tailMap(from, true).clear();
    }

    /** The records that the target must have. Fails if the clusters have both taken writes. */
    NavigableMap<Long, Entry> expected(TopicPartition place) {
        var all = new TreeMap<>(of(atSource, place));
        if (target.has(place.topic(), MirrorTopicState.MOVED)) {
            long movedAt = target.mirrored(place.topic()).movedAt(place.partition());
            assertEquals(Map.of(), all.tailMap(movedAt), "Only the source has these records of " + place);
        }
        of(atTarget, place).forEach((offset, entry) -> {
            var other = all.put(offset, entry);
            assertTrue(
                    other == null || other.equals(entry),
                    () -> place + " has " + other + " and " + entry + " at " + offset);
        });
        return all.tailMap(start(place), true);
    }

    private static NavigableMap<Long, Entry> of(
            Map<TopicPartition, NavigableMap<Long, Entry>> records, TopicPartition place) {
        return records.computeIfAbsent(place, first -> new TreeMap<>());
    }
}
