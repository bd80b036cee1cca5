package io.barnabas.broker.repair;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

import io.barnabas.storage.file.StorageException;
import io.barnabas.storage.repair.LogCheck;

/** The segments of a replica whose reads have failed at every try so far. Thread-safe. */
final class UnreadSegments {
    /** A network volume that reconnects is back within this time. */
    static final long PATIENCE_MS = 30_000;

    /** The steady time of the first failure, by base offset. */
    private final Map<Long, Long> sinceMs = new ConcurrentHashMap<>();

    void add(Set<Long> segmentOffsets, long steadyMs) {
        segmentOffsets.forEach(base -> sinceMs.putIfAbsent(base, steadyMs));
    }

    boolean isEmpty() {
        return sinceMs.isEmpty();
    }

    /** Keeps only those that fail again, and may still recover. */
    void readAgain(LogCheck check, long steadyMs) throws StorageException {
        for (var each : new TreeMap<>(sinceMs).entrySet()) {
            long base = each.getKey();
            if (check.view().extentAt(base).segment().baseOffset() == base) {
                check.checkAgain(base, steadyMs - each.getValue() >= PATIENCE_MS);
            }
            if (!check.unread().contains(base)) {
                sinceMs.remove(base);
            }
        }
    }
}
