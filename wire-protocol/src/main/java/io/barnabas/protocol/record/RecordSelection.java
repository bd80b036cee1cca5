package io.barnabas.protocol.record;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.OptionalLong;
import java.util.zip.CRC32C;

import io.barnabas.protocol.heap.HeapShare;

/**
 * Some records of a batch, of which it makes a new batch with the same offsets, producer and codec. It holds one bit
 * for each record, and copies the records in pieces from the decompressor to the compressor. It and its result are
 * valid only as long as the source is. Not thread-safe.
 */
public final class RecordSelection {
    private static final int MAX_PREFIX_BYTES = 21;

    private final RecordBatch source;
    private final BitSet selected = new BitSet();
    private int count;
    private long firstTimestampMs;
    private long maxTimestampMs = Long.MIN_VALUE;
    private long lastOffset;
    private boolean offsetsRise = true;

    public RecordSelection(RecordBatch source) {
        this.source = source;
        this.lastOffset = source.baseOffset() - 1;
    }

    /** Selects the record at which a cursor of the source stands. */
    public void add(RecordCursor record) {
        selected.set(record.index());
        if (count++ == 0) {
            firstTimestampMs = record.timestamp();
        }
        maxTimestampMs = Math.max(maxTimestampMs, record.timestamp());
        long offset = source.compactionOffsetOf(record);
        offsetsRise &= offset > lastOffset;
        lastOffset = offset;
    }

    public int count() {
        return count;
    }

    /**
     * Precondition: a record is selected.
     *
     * @param maxHeldBytes a larger batch is encoded twice: now for the size and the checksum in its header, and again
     *     while it is written
     * @throws IllegalArgumentException if the offsets of the selected records do not rise
     * @throws OversizedRecordException if the batch would grow by more than {@link HeapShare#UNPACKED_RECORD}
     */
    public StreamedBatch toBatch(OptionalLong deleteHorizonMs, int maxHeldBytes) throws IOException {
        if (!offsetsRise) {
            throw new IllegalArgumentException(
                    "The offsets within the batch at offset " + source.baseOffset() + " do not rise");
        }
        var header = header(deleteHorizonMs);
        var held = new GrowingBytes(RecordBatch.HEADER_SIZE_BYTES, Math.min(source.sizeBytes(), maxHeldBytes));
        held.limit(maxHeldBytes);
        int crc = encode(header, held::put);
        // The producer may have compressed a hundred times better, and readers hold a stored batch in memory.
        if (held.writtenBytes() > source.sizeBytes() + HeapShare.UNPACKED_RECORD.bytes()) {
            throw new OversizedRecordException("Compressed again, it would grow from " + source.sizeBytes() + " to "
                    + held.writtenBytes() + " bytes");
        }
        header.putInt(RecordBatch.CRC_AT, crc);
        header.putInt(RecordBatch.LENGTH_AT, Math.toIntExact(held.writtenBytes()) - RecordBatch.LOG_OVERHEAD_BYTES);
        if (held.writtenBytes() == held.size()) {
            return StreamedBatch.of(held.buffer().put(0, header, 0, RecordBatch.HEADER_SIZE_BYTES));
        }
        return new StreamedBatch(header, sink -> {
            if (encode(header, sink) != crc) {
                throw new IllegalStateException(
                        "The codec gave two different results for the batch at offset " + source.baseOffset());
            }
        });
    }

    /** Complete but for the length and the checksum. */
    private ByteBuffer header(OptionalLong deleteHorizonMs) {
        var header = source.withoutRecords();
        int attributes = header.getShort(RecordBatch.ATTRIBUTES_AT)
                | source.compression().id()
                | (deleteHorizonMs.isPresent() ? RecordBatch.DELETE_HORIZON_BIT : 0);
        return header.putShort(RecordBatch.ATTRIBUTES_AT, (short) attributes)
                .putLong(RecordBatch.BASE_TIMESTAMP_AT, deleteHorizonMs.orElse(firstTimestampMs))
                .putLong(RecordBatch.MAX_TIMESTAMP_AT, maxTimestampMs)
                .putInt(RecordBatch.COUNT_AT, count);
    }

    /** Gives the sink what follows the header, and returns the checksum of the batch. */
    private int encode(ByteBuffer header, StreamedBatch.Sink sink) throws IOException {
        var output = new ChecksummedOutput(sink);
        output.crc.update(header.duplicate().position(RecordBatch.ATTRIBUTES_AT));
        var codec = source.compression();
        try (var records = codec.compress(output, codec.defaultLevel())) {
            copyRecords(header.getLong(RecordBatch.BASE_TIMESTAMP_AT), records);
        }
        if (output.failure != null) {
            throw output.failure;
        }
        return (int) output.crc.getValue();
    }

    private void copyRecords(long baseTimestampMs, OutputStream to) throws IOException {
        boolean hasAppendTime = source.timestampType() == TimestampType.LOG_APPEND_TIME;
        var prefix = new GrowingBytes(0, MAX_PREFIX_BYTES);
        try (var input = new RecordInput(source.compression(), source.recordBytes());
                var scratch = new ScratchArray()) {
            var piece = scratch.atLeast(ScratchArray.KEPT_BYTES);
            for (int index = 0; index < selected.length(); index++) {
                int sizeBytes = input.varint();
                if (!selected.get(index)) {
                    input.skip(sizeBytes);
                    continue;
                }
                long end = input.position() + sizeBytes;
                byte attributes = input.int8();
                long createdMs = source.baseTimestamp() + input.varlong();
                long timestampDelta = (hasAppendTime ? source.maxTimestamp() : createdMs) - baseTimestampMs;
                int offsetDelta = source.compactionDeltaOf(index, input.varint());
                int left = (int) (end - input.position());
                prefix.reset(0);
                prefix.varint(
                        Math.addExact(left, Byte.BYTES + Varint.sizeOf(timestampDelta) + Varint.sizeOf(offsetDelta)));
                prefix.write(attributes);
                prefix.varlong(timestampDelta);
                prefix.varint(offsetDelta);
                to.write(prefix.array(), 0, prefix.size());
                while (left > 0) {
                    var next = input.piece(Math.min(left, piece.length));
                    int length = next.remaining();
                    next.get(piece, 0, length);
                    to.write(piece, 0, length);
                    left -= length;
                }
            }
        }
    }

    /** Keeps a failure of the sink from the codec, which would not free its native memory after one. */
    private static final class ChecksummedOutput extends OutputStream {
        final CRC32C crc = new CRC32C();
        final StreamedBatch.Sink sink;
        IOException failure;

        ChecksummedOutput(StreamedBatch.Sink sink) {
            this.sink = sink;
        }

        @Override
        public void write(int value) {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) {
            if (failure != null) {
                return;
            }
            crc.update(bytes, offset, length);
            try {
                sink.take(ByteBuffer.wrap(bytes, offset, length));
            } catch (IOException e) {
                failure = e;
            }
        }
    }
}
