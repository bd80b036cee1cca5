package io.barnabas.broker.repair;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

import io.barnabas.broker.partition.TieredReplica;
import io.barnabas.protocol.record.RecordBatches;
import io.barnabas.storage.log.ReadIsolation;
import io.barnabas.storage.repair.RangePiece;
import io.barnabas.storage.repair.RangeReader;

/**
 * The uploads of a tiered log that was never compacted. Those of a compacted one may have values whose tombstones the
 * replicas have removed.
 *
 * @param thread may wait for a disk
 */
record StoreSource(TieredReplica replica, Executor thread) implements RangeSource {
    @Override
    public CompletionStage<Answer> read(long fromOffset, long endOffset, long stableOffset) {
        var pointer = replica.pointer();
        if (fromOffset >= pointer.endOffset()) {
            return answer(RangePiece.noneBefore(Long.MAX_VALUE));
        }
        if (fromOffset < pointer.startOffset()) {
            return answer(RangePiece.noneBefore(pointer.startOffset()));
        }
        return replica.remote()
                .whenReadable(replica, fromOffset)
                .thenComposeAsync(here -> answer(downloaded(fromOffset, endOffset)), thread);
    }

    private CompletionStage<Answer> answer(RangePiece piece) {
        return CompletableFuture.completedFuture(
                new Answer(piece, replica.pointer().startOffset()));
    }

    private RangePiece downloaded(long fromOffset, long endOffset) {
        var remote = replica.remote();
        long afterGap = remote.afterGap(replica, fromOffset);
        if (afterGap > fromOffset) {
            return new RangePiece(fromOffset, afterGap, ByteBuffer.allocate(0), Long.MAX_VALUE);
        }
        try {
            var read = remote.read(
                    replica, replica.log().view(), fromOffset, RangeReader.PIECE_BYTES, ReadIsolation.LOG_END, true);
            var bytes = ByteBuffer.allocate(read.records().sizeBytes());
            read.copyTo(bytes);
            long next = fromOffset;
            int sizeBytes = 0;
            for (var batch : new RecordBatches(bytes.flip())) {
                if (batch.baseOffset() < endOffset) {
                    next = batch.nextOffset();
                    sizeBytes += batch.sizeBytes();
                }
            }
            if (!bytes.hasRemaining()) {
                throw new IOException("the download is gone again");
            }
            return new RangePiece(
                    fromOffset, sizeBytes == 0 ? endOffset : next, bytes.slice(0, sizeBytes), Long.MAX_VALUE);
        } catch (IOException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        }
    }

    @Override
    public boolean isInSync() {
        return true;
    }

    @Override
    public String toString() {
        return "the object store";
    }
}
