package io.barnabas.storage.repair;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;

import io.barnabas.protocol.record.RecordBatches;
import io.barnabas.storage.journal.JournalReplay;
import io.barnabas.storage.log.PartitionLog;

/**
 * Reads the batches of one log from the journal of a running broker. Files are reused meanwhile, so it may miss a
 * truncation. Its pieces therefore claim no high watermark, and count only with the log's own leader epochs. For one
 * thread, which asks for ascending offsets.
 */
public final class JournalReader {
    /** Each piece costs a pass over the journal. */
    private static final int PIECE_BYTES = 4 << 20;

    private final PartitionLog log;
    /** The journal has no batch from the end of the last piece up to here. */
    private long nextKnown;

    private long endOfPiece;

    public JournalReader(PartitionLog log) {
        this.log = log;
    }

    /** Like {@link RangeReader#read}. */
    public RangePiece read(long fromOffset, long endOffset) throws IOException {
        // Compaction may have removed the tombstones of earlier values.
        nextKnown = Math.max(nextKnown, log.compactionReach());
        if (fromOffset < nextKnown) {
            return RangePiece.noneBefore(nextKnown);
        }
        var out = new ByteArrayOutputStream();
        nextKnown = Long.MAX_VALUE;
        endOfPiece = fromOffset;
        try {
            new JournalReplay(log.directory()).run((partition, batches, voidFrom) -> {
                if (partition.equals(log.topicIdPartition())) {
                    take(batches, voidFrom, endOffset, out);
                }
            });
        } catch (IOException e) {
            nextKnown = 0;
            throw e;
        }
        return out.size() == 0
                ? RangePiece.noneBefore(nextKnown)
                : new RangePiece(fromOffset, endOfPiece, ByteBuffer.wrap(out.toByteArray()), 0);
    }

    private void take(ByteBuffer batches, long voidFrom, long endOffset, ByteArrayOutputStream out) {
        for (var batch : new RecordBatches(batches)) {
            if (batch.nextOffset() <= endOfPiece || batch.nextOffset() > voidFrom) {
                continue;
            }
            if (batch.baseOffset() <= endOfPiece && endOfPiece < endOffset && out.size() < PIECE_BYTES) {
                RangeReader.write(batch.bytes(), out);
                endOfPiece = batch.nextOffset();
            } else {
                nextKnown = Math.min(nextKnown, batch.baseOffset());
            }
        }
    }
}
