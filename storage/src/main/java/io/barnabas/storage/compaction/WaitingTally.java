package io.barnabas.storage.compaction;

import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;

import io.barnabas.storage.log.WaitingBytes;

/** Adds up the {@link WaitingBytes} of a log by their delete horizon. Not thread-safe. */
final class WaitingTally {
    /** Each log keeps the result on the heap. Only the earliest horizons stay apart, because they pass first. */
    private static final int MAX_HORIZONS = 16;

    private final NavigableMap<Long, WaitingBytes> markers = new TreeMap<>();
    private final NavigableMap<Long, WaitingBytes> others = new TreeMap<>();

    void add(WaitingBytes waiting) {
        var byHorizon = waiting.areMarkers() ? markers : others;
        byHorizon.merge(waiting.horizonMs(), waiting, WaitingBytes::and);
        if (byHorizon.size() > MAX_HORIZONS) {
            var latest = byHorizon
                    .pollLastEntry()
                    .getValue()
                    .and(byHorizon.pollLastEntry().getValue());
            byHorizon.put(latest.horizonMs(), latest);
        }
    }

    List<WaitingBytes> all() {
        return Stream.concat(others.values().stream(), markers.values().stream())
                .toList();
    }
}
