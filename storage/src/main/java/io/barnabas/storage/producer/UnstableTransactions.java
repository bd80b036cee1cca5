package io.barnabas.storage.producer;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The transactions of one log that {@code read_committed} consumers must not read past: the open ones, and those whose
 * marker the high watermark has not passed. Only the log's owner uses this class.
 */
final class UnstableTransactions {
    /** Transactions without a marker: first offset to producer id. */
    private SortedMap<Long, Long> open = Collections.emptySortedMap();
    /** Transactions whose marker the high watermark has not passed: first offset to marker offset. */
    private SortedMap<Long, Long> unreplicated = Collections.emptySortedMap();

    boolean isEmpty() {
        return open.isEmpty() && unreplicated.isEmpty();
    }

    void open(long firstOffset, long producerId) {
        allocate();
        open.put(firstOffset, producerId);
    }

    /**
     * Ends an open transaction by its marker.
     *
     * @return the last stable offset once the high watermark has passed the marker
     */
    long end(long firstOffset, long markerOffset) {
        allocate();
        open.remove(firstOffset);
        unreplicated.put(firstOffset, markerOffset);
        return open.isEmpty() ? markerOffset + 1 : open.firstKey();
    }

    /** Sets the high watermark. Transactions whose markers are below it no longer hold back the last stable offset. */
    void highWatermark(long offset) {
        if (!unreplicated.isEmpty()) {
            unreplicated.values().removeIf(marker -> marker < offset);
        }
    }

    /** First offset of the oldest of these transactions; −1 if there is none. */
    long firstOffset() {
        long undecided = firstOpenOffset();
        long undelivered = unreplicated.isEmpty() ? -1 : unreplicated.firstKey();
        if (undecided < 0 || undelivered < 0) {
            return Math.max(undecided, undelivered);
        }
        return Math.min(undecided, undelivered);
    }

    /** First offset of the oldest transaction without a marker; −1 if there is none. */
    long firstOpenOffset() {
        return open.isEmpty() ? -1 : open.firstKey();
    }

    void clear() {
        open = Collections.emptySortedMap();
        unreplicated = Collections.emptySortedMap();
    }

    /** Most logs never have a transaction. */
    private void allocate() {
        if (!(open instanceof TreeMap)) {
            open = new TreeMap<>();
            unreplicated = new TreeMap<>();
        }
    }
}
