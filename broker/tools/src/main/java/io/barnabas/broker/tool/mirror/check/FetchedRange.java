package io.barnabas.broker.tool.mirror.check;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

import io.barnabas.broker.client.consumer.AbortedTransactions;
import io.barnabas.protocol.message.FetchResponse.AbortedTransaction;
import io.barnabas.protocol.record.CorruptRecordsException;
import io.barnabas.protocol.record.RecordBatch;
import io.barnabas.protocol.record.RecordBatches;

/**
 * All that a partition holds from the offset that was asked for up to {@code next}.
 *
 * @param bytes whole batches of format 2. The first may begin below the offset that was asked for
 * @param end how far the partition could be read: its high watermark, or its last stable offset
 * @param oldFormatAt the first offset in format 0 or 1 that came with the answer, also beyond {@code next}; or -1
 */
public record FetchedRange(
        Kind kind, ByteBuffer bytes, long next, long end, List<AbortedTransaction> aborted, long oldFormatAt) {
    /** What is at these offsets. */
    public enum Kind {
        /** Batches, or a gap that compaction has left. */
        BATCHES,
        /** Nothing, because the log begins at {@code next}. */
        DELETED,
        /** Records in format 0 or 1. */
        OLD_FORMAT
    }

    private static final int MAGIC_AT = 16;
    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

    static FetchedRange without(Kind kind, long next, long end) {
        return new FetchedRange(kind, NOTHING, next, end, List.of(), -1);
    }

    /**
     * Takes the entries of an answer as far as they are whole and of one kind.
     *
     * @return a piece whose {@code next} is {@code offset} if there is no whole entry
     */
    static FetchedRange of(ByteBuffer answer, long offset, long end, List<AbortedTransaction> aborted) {
        var bytes = answer.slice();
        var batch = new RecordBatch();
        long next = offset;
        int at = 0;
        for (; isWhole(bytes, at) && !isOld(bytes, at); at += batch.sizeBytes()) {
            RecordBatches.sizeBytesAt(bytes, at);
            next = Math.max(next, batch.wrap(bytes, at).nextOffset());
        }
        long oldFormatAt = isWhole(bytes, at) ? next : -1;
        if (at > 0 || oldFormatAt < 0) {
            return new FetchedRange(Kind.BATCHES, bytes.slice(0, at), next, end, aborted, oldFormatAt);
        }
        for (; isWhole(bytes, at) && isOld(bytes, at); at += (int) RecordBatch.statedSizeBytes(bytes, at)) {
            // An old entry states the offset of its last record.
            next = Math.max(next, bytes.getLong(at) + 1);
        }
        return new FetchedRange(Kind.OLD_FORMAT, NOTHING, next, end, List.of(), oldFormatAt);
    }

    private static boolean isWhole(ByteBuffer bytes, int at) {
        if (bytes.limit() - at <= MAGIC_AT) {
            return false;
        }
        long sizeBytes = RecordBatch.statedSizeBytes(bytes, at);
        if (sizeBytes <= MAGIC_AT) {
            throw new CorruptRecordsException("A batch states an impossible size of " + sizeBytes + " bytes");
        }
        return sizeBytes <= bytes.limit() - at;
    }

    private static boolean isOld(ByteBuffer bytes, int at) {
        byte magic = bytes.get(at + MAGIC_AT);
        return magic == 0 || magic == 1;
    }

    /** All batches. Each step returns the same object with the next one. */
    public RecordBatches batches() {
        return new RecordBatches(bytes);
    }

    /** The batches that begin below an offset. */
    List<RecordBatch> batchesBelow(long offset) {
        var found = new ArrayList<RecordBatch>();
        for (var batch : batches()) {
            if (batch.baseOffset() >= offset) {
                break;
            }
            found.add(new RecordBatch().wrap(bytes, batch.position()));
        }
        return found;
    }

    /** Those of them that have records for a consumer: no markers, and nothing that is known to be aborted. */
    List<RecordBatch> committedBelow(long offset) {
        var transactions = new AbortedTransactions(aborted);
        var found = new ArrayList<RecordBatch>();
        for (var batch : batchesBelow(offset)) {
            if (!transactions.hides(batch) && !batch.isControl() && batch.count() > 0) {
                found.add(batch);
            }
        }
        return found;
    }
}
