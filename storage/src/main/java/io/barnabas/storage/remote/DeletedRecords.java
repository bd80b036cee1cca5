package io.barnabas.storage.remote;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;

import io.barnabas.protocol.record.OversizedRecordException;
import io.barnabas.protocol.record.RecordBatch;
import io.barnabas.protocol.record.RecordBatches;
import io.barnabas.protocol.record.RecordCursor;
import io.barnabas.protocol.record.RecordSelection;
import io.barnabas.storage.repair.RangePiece;
import io.barnabas.storage.repair.RangeReader;

/**
 * The uploaded records of a range whose keys a later upload deletes. The replicas may have removed these tombstones, so
 * a repair must not bring the records back. It holds one bit for each record. For one thread at a time.
 */
final class DeletedRecords {
    private static final int MAX_KEY_BYTES = 256;
    private static final int ENTRY_BYTES = 144;

    private final Parts parts;
    private final Predicate<RecordBatch> mayBeCompacted;
    private final long fromOffset;
    private final long endOffset;
    /** By the end offset of each part, the numbers of its deleted records. */
    private final Map<Long, BitSet> deleted = new HashMap<>();
    /** The offset of the last tombstone of each key, since the last {@link #mark}. */
    private final Map<ByteBuffer, Long> tombstones = new HashMap<>();

    private long heapBytes;
    /** The end of the last part that the store has lost, with whatever tombstones it had. */
    private long unknownBelow;

    interface Parts {
        /** The whole part that has an offset, without aborted records. One that is lost begins at its end. */
        RangePiece at(long offset) throws IOException;
    }

    DeletedRecords(Parts parts, Predicate<RecordBatch> mayBeCompacted, long fromOffset, long endOffset) {
        this.parts = parts;
        this.mayBeCompacted = mayBeCompacted;
        this.fromOffset = fromOffset;
        this.endOffset = endOffset;
    }

    long endOffset() {
        return endOffset;
    }

    /** Reads the tombstones up to an offset, and reads the range each time that they fill the memory. */
    void search(long limitOffset, long maxHeapBytes) throws IOException {
        for (long offset = fromOffset; offset < limitOffset; ) {
            var part = partAt(offset);
            for (var batch : new RecordBatches(part.batches())) {
                if (!batch.isControl() && mayBeCompacted.test(batch)) {
                    takeTombstones(batch, maxHeapBytes);
                }
            }
            offset = part.endOffset();
        }
        mark();
    }

    private RangePiece partAt(long offset) throws IOException {
        var part = parts.at(offset);
        if (part.fromOffset() > offset) {
            unknownBelow = Math.max(unknownBelow, part.endOffset());
        }
        return part;
    }

    private void takeTombstones(RecordBatch batch, long maxHeapBytes) throws IOException {
        try (var cursor = keysOf(batch)) {
            while (cursor.advance()) {
                if (cursor.hasKey() && !cursor.hasValue()) {
                    var key = ByteBuffer.allocate(cursor.key().remaining())
                            .put(cursor.key().duplicate())
                            .flip();
                    long offset = batch.compactionOffsetOf(cursor);
                    heapBytes += tombstones.put(key, offset) == null ? ENTRY_BYTES + key.remaining() : 0;
                }
                if (heapBytes > maxHeapBytes) {
                    mark();
                }
            }
        }
    }

    private void mark() throws IOException {
        for (long offset = fromOffset; offset < endOffset && !tombstones.isEmpty(); ) {
            var part = partAt(offset);
            var numbers = deleted.computeIfAbsent(part.endOffset(), first -> new BitSet());
            int number = 0;
            for (var batch : new RecordBatches(part.batches())) {
                if (!batch.isControl()) {
                    mark(batch, numbers, number);
                }
                number += batch.count();
            }
            offset = part.endOffset();
        }
        tombstones.clear();
        heapBytes = 0;
    }

    /** Tombstones stay, because the log may still have earlier values. */
    private void mark(RecordBatch batch, BitSet numbers, int firstNumber) {
        try (var cursor = keysOf(batch)) {
            while (cursor.advance()) {
                if (cursor.hasKey()
                        && cursor.hasValue()
                        && batch.compactionOffsetOf(cursor) < tombstones.getOrDefault(cursor.key(), -1L)) {
                    numbers.set(firstNumber + cursor.index());
                }
            }
        }
    }

    /** Returns what a repair may take of a part. */
    RangePiece removeFrom(RangePiece part) throws IOException {
        if (part.endOffset() <= unknownBelow) {
            return RangePiece.noneBefore(unknownBelow);
        }
        var numbers = deleted.getOrDefault(part.endOffset(), new BitSet());
        var out = new ByteArrayOutputStream();
        int number = 0;
        for (var batch : new RecordBatches(part.batches())) {
            var kept = new RecordBatch().wrap(without(batch, numbers.get(number, number + batch.count())), 0);
            // The marker may be gone too, and a transaction without one would stay open for ever.
            boolean leavesTransaction = batch.isTransactional() && !batch.isControl() && mayBeCompacted.test(batch);
            RangeReader.write(leavesTransaction ? kept.withoutProducer() : kept.bytes(), out);
            number += batch.count();
        }
        return new RangePiece(
                part.fromOffset(), part.endOffset(), ByteBuffer.wrap(out.toByteArray()), part.highWatermark());
    }

    private static ByteBuffer without(RecordBatch batch, BitSet indexes) throws IOException {
        if (indexes.isEmpty()) {
            return batch.bytes().slice();
        }
        var kept = new RecordSelection(batch);
        try (var cursor = keysOf(batch)) {
            while (cursor.advance()) {
                if (!indexes.get(cursor.index())) {
                    kept.add(cursor);
                }
            }
        }
        if (kept.count() == 0) {
            return batch.withoutRecords();
        }
        var out = new ByteArrayOutputStream();
        try {
            kept.toBatch(batch.deleteHorizonMs(), UploadedPart.MAX_BYTES)
                    .writeTo(bytes -> RangeReader.write(bytes, out));
        } catch (OversizedRecordException e) {
            // The store has the records, so they are not lost, and the repair must wait.
            throw new IOException(
                    "the batch at offset " + batch.baseOffset() + " needs a larger heap. " + e.getMessage(), e);
        }
        return ByteBuffer.wrap(out.toByteArray());
    }

    private static RecordCursor keysOf(RecordBatch batch) {
        var cursor = batch.keys();
        cursor.abridgeKeysAbove(MAX_KEY_BYTES);
        return cursor;
    }
}
