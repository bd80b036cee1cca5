package io.barnabas.broker.registry.log;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;

import io.barnabas.broker.client.consumer.AbortedTransactions;
import io.barnabas.protocol.message.FetchResponse.AbortedTransaction;
import io.barnabas.protocol.record.CorruptRecordsException;
import io.barnabas.protocol.record.RecordBatches;
import io.barnabas.storage.log.ReadResult;

/**
 * The whole batches of one read, without markers and aborted transactions.
 *
 * @param firstOffset where the first batch of any kind begins
 * @param hasGaps whether the log has no record for some of the offsets that were read
 */
@SuppressWarnings("ArrayRecordComponent") // The bytes go into a message, and chunks are never compared.
record CommittedChunk(byte[] batches, long firstOffset, long nextOffset, boolean hasGaps) {
    /** Releases the files of the read, which began at the offset {@code from}. */
    static CommittedChunk of(ReadResult read, long from) throws IOException {
        var bytes = ByteBuffer.allocate(read.records().sizeBytes());
        read.copyTo(bytes);
        if (!bytes.flip().hasRemaining()) {
            long end = Math.max(from, read.view().lastStableOffset());
            return new CommittedChunk(new byte[0], end, end, end > from);
        }
        var aborted = new AbortedTransactions(read.abortedTransactions().stream()
                .map(each ->
                        new AbortedTransaction().producerId(each.producerId()).firstOffset(each.firstOffset()))
                .toList());
        var kept = new ByteArrayOutputStream(bytes.remaining());
        long next = from;
        long records = 0;
        for (var batch : new RecordBatches(bytes)) {
            if (!batch.crcIsValid()) {
                throw new CorruptRecordsException("The batch at offset " + next + " has a wrong checksum");
            }
            if (!aborted.hides(batch) && !batch.isControl()) {
                kept.write(bytes.array(), batch.position(), batch.sizeBytes());
            }
            records += batch.count();
            next = batch.nextOffset();
        }
        if (next <= from) {
            throw new CorruptRecordsException("No complete batch was found at offset " + from);
        }
        return new CommittedChunk(kept.toByteArray(), bytes.getLong(0), next, records < next - from);
    }
}
