package io.barnabas.storage.remote;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Which parts the cache has, and which of them may make room. A part stays while its reader goes on, so readers beyond
 * the cache's size wait for their turn, and do not take parts from each other. Its {@link PartCache} guards it.
 */
final class CachedParts {
    /** A reader that pauses for longer loses its claim. */
    private static final long IDLE_MS = 5_000;
    /** So does one that never gets to the end. */
    private static final long TURN_MS = 30_000;
    /** Limits the number of files, and the heap of their entries. */
    private static final long MIN_COST_BYTES = 128 << 10;
    /** The lists of aborted transactions take at most this fraction of the cache's size from the heap. */
    private static final int HEAP_SHARE = 32;

    static final class CacheEntry {
        final String folder;
        final UploadedPart part;
        final long costBytes;
        final CompletableFuture<Void> downloaded = new CompletableFuture<>();
        /** Null during the download. */
        CachedPart cached;

        int reads;
        private long downloadedMs;
        private long claimedUntilMs = Long.MAX_VALUE;

        private CacheEntry(String folder, UploadedPart part, long costBytes) {
            this.folder = folder;
            this.part = part;
            this.costBytes = costBytes;
        }
    }

    /** By folder and first offset. */
    private final Map<String, TreeMap<Long, CacheEntry>> entries = new HashMap<>();
    /** The one that was used last comes last. */
    private final Set<CacheEntry> byUse = new LinkedHashSet<>();

    private long bytes;

    long bytes() {
        return bytes;
    }

    /** The part that has an offset; null if there is none. */
    CacheEntry find(String folder, long offset) {
        var ofFolder = entries.get(folder);
        var floor = ofFolder == null ? null : ofFolder.floorEntry(offset);
        return floor != null && offset < floor.getValue().part.endOffset() ? floor.getValue() : null;
    }

    /**
     * Takes room for a part whose size is not known yet.
     *
     * @return the parts that had to go, whose files the caller deletes; empty if there is no room now
     */
    Optional<List<CachedPart>> reserve(long maxBytes, long nowMs) {
        var victims = new ArrayList<CacheEntry>();
        long excess = bytes + UploadedPart.MAX_BYTES - maxBytes;
        for (var oldest = byUse.iterator(); excess > 0 && oldest.hasNext(); ) {
            var entry = oldest.next();
            if (entry.claimedUntilMs <= nowMs) {
                victims.add(entry);
                excess -= entry.costBytes;
            }
        }
        if (excess > 0) {
            return Optional.empty();
        }
        victims.forEach(this::remove);
        bytes += UploadedPart.MAX_BYTES;
        return Optional.of(victims.stream().map(entry -> entry.cached).toList());
    }

    void endReservation() {
        bytes -= UploadedPart.MAX_BYTES;
    }

    /** Precondition: {@link #find} has no part at the offset for which it is wanted. */
    CacheEntry add(String folder, UploadedPart part, long fromOffset, int abortedCount) {
        long heapCost = (long) abortedCount * UploadIndex.ABORTED_HEAP_BYTES * HEAP_SHARE;
        var entry = new CacheEntry(folder, part, Math.max(MIN_COST_BYTES, Math.max(part.sizeBytes(), heapCost)));
        var ofFolder = entries.computeIfAbsent(folder, first -> new TreeMap<>());
        // After a compacted log was uploaded anew, old and new parts may overlap. Each must still be found.
        boolean overlaps =
                !ofFolder.subMap(part.firstOffset(), true, fromOffset, true).isEmpty();
        ofFolder.put(overlaps ? fromOffset : part.firstOffset(), entry);
        byUse.add(entry);
        bytes += entry.costBytes;
        return entry;
    }

    void downloaded(CacheEntry entry, CachedPart cached, long nowMs) {
        entry.cached = cached;
        entry.downloadedMs = nowMs;
        entry.claimedUntilMs = nowMs + IDLE_MS;
    }

    /** @param isFinished whether the reader needs no more of this part */
    void used(CacheEntry entry, boolean isFinished, long nowMs) {
        if (byUse.remove(entry)) {
            byUse.add(entry);
            entry.claimedUntilMs = isFinished ? nowMs : Math.min(nowMs + IDLE_MS, entry.downloadedMs + TURN_MS);
        }
    }

    /** Returns false if it was removed before. */
    boolean remove(CacheEntry entry) {
        if (!byUse.remove(entry)) {
            return false;
        }
        bytes -= entry.costBytes;
        var ofFolder = entries.get(entry.folder);
        ofFolder.values().remove(entry);
        if (ofFolder.isEmpty()) {
            entries.remove(entry.folder);
        }
        return true;
    }

    /** Removes all parts that no reader claims, and returns them. */
    List<CachedPart> removeUnclaimed(long nowMs) {
        var victims =
                byUse.stream().filter(entry -> entry.claimedUntilMs <= nowMs).toList();
        victims.forEach(this::remove);
        return victims.stream().map(entry -> entry.cached).toList();
    }
}
