package io.barnabas.storage.compaction;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;

import io.barnabas.protocol.record.RecordBatch;
import io.barnabas.storage.store.StoredLogs;

/** The batches that a test wrote to a compacted log. Computes what the log must contain after a compaction. */
final class WrittenBatches {
    private static final int IN_FLIGHT = 5;

    private final List<Written> batches = new ArrayList<>();

    /** A batch as it was written, with its offsets. */
    record Written(ByteBuffer bytes, boolean marker, boolean commit) {
        long base() {
            return bytes.getLong(0);
        }

        long last() {
            return StoredLogs.lastOffset(bytes);
        }

        RecordBatch batch() {
            return new RecordBatch().wrap(bytes, 0);
        }
    }

    record Value(long offset, String value) {}

    /**
     * The records of some batches.
     *
     * @param latest latest value of each key
     * @param all all records by offset
     */
    record Contents(Map<String, Value> latest, Map<Long, String> all) {
        Contents() {
            this(new TreeMap<>(), new HashMap<>());
        }

        /** @param aborted offsets of records of aborted transactions */
        void add(RecordBatch batch, Set<Long> aborted) {
            for (var record : batch.records()) {
                if (batch.isControl()) {
                    all.put(record.offset(), "marker");
                    continue;
                }
                var key = text(record.key());
                var value = record.hasValue() ? text(record.value()) : null;
                all.put(record.offset(), key + "=" + value + "@" + record.timestamp());
                if (aborted.contains(record.offset())) {
                    continue;
                }
                if (value == null) {
                    latest.remove(key);
                } else {
                    latest.put(key, new Value(record.offset(), value));
                }
            }
        }

        private static String text(ByteBuffer bytes) {
            return StandardCharsets.UTF_8.decode(bytes.duplicate()).toString();
        }
    }

    int count() {
        return batches.size();
    }

    /** @param back 0 for the last batch, 1 for the one before it */
    Written fromEnd(int back) {
        return batches.get(batches.size() - 1 - back);
    }

    void add(ByteBuffer bytes, boolean marker, boolean commit) {
        batches.add(new Written(bytes.duplicate(), marker, commit));
    }

    long end() {
        return batches.isEmpty() ? 0 : fromEnd(0).last() + 1;
    }

    /** Removes the batches at and above the log end offset that was found. */
    void endAt(long offset) {
        batches.removeIf(batch -> batch.last() >= offset);
    }

    private Written lastOf(long producerId) {
        for (int i = batches.size() - 1; i >= 0; i--) {
            if (!batches.get(i).marker() && batches.get(i).batch().producerId() == producerId) {
                return batches.get(i);
            }
        }
        return null;
    }

    int nextSequence(long producerId) {
        var last = lastOf(producerId);
        return last == null ? 0 : last.batch().lastSequence() + 1;
    }

    /** Whether the producer has an open transaction. */
    boolean isOpen(long producerId) {
        for (int i = batches.size() - 1; i >= 0; i--) {
            if (batches.get(i).batch().producerId() == producerId) {
                return !batches.get(i).marker();
            }
        }
        return false;
    }

    /** @param aborted the result of {@link #abortedOffsets} */
    Contents contents(Set<Long> aborted) {
        var contents = new Contents();
        for (var each : batches) {
            contents.add(each.batch(), aborted);
        }
        return contents;
    }

    /** The offsets of the markers that end the transactions of some records. */
    Set<Long> markersOf(Set<Long> offsets) {
        var producers = new HashSet<Long>();
        var markers = new HashSet<Long>();
        for (var each : batches) {
            long producerId = each.batch().producerId();
            if (each.marker()) {
                if (producers.remove(producerId)) {
                    markers.add(each.base());
                }
            } else if (LongStream.rangeClosed(each.base(), each.last()).anyMatch(offsets::contains)) {
                producers.add(producerId);
            }
        }
        return markers;
    }

    /** Offsets of records whose transaction was aborted. */
    Set<Long> abortedOffsets() {
        var open = new HashMap<Long, Set<Long>>();
        var aborted = new HashSet<Long>();
        for (var each : batches) {
            var batch = each.batch();
            if (each.marker()) {
                var offsets = open.remove(batch.producerId());
                if (!each.commit() && offsets != null) {
                    aborted.addAll(offsets);
                }
            } else if (batch.isTransactional()) {
                var offsets = open.computeIfAbsent(batch.producerId(), id -> new HashSet<>());
                for (long offset = batch.baseOffset(); offset <= batch.lastOffset(); offset++) {
                    offsets.add(offset);
                }
            }
        }
        return aborted;
    }

    /**
     * The batches of a producer that the log must recognise as duplicates, newest first. These are its last batch and
     * the ones directly before it that compaction has not removed.
     *
     * @param left base offsets of the batches in the log
     */
    List<Written> known(long producerId, Set<Long> left) {
        var known = new ArrayList<Written>();
        Written next = null;
        for (int i = batches.size() - 1; i >= 0 && known.size() < IN_FLIGHT; i--) {
            var each = batches.get(i);
            if (each.marker() || each.batch().producerId() != producerId) {
                continue;
            }
            boolean follows = next == null
                    || left.contains(each.base())
                            && each.batch().lastSequence() + 1 == next.batch().baseSequence();
            if (!follows) {
                break;
            }
            known.add(each);
            next = each;
        }
        return known;
    }
}
