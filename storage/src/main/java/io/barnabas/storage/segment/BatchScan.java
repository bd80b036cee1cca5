package io.barnabas.storage.segment;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

import io.barnabas.protocol.record.RecordBatch;

/**
 * Reads the batches of a segment file one after the other. {@link #next} reads a whole batch; {@link #nextHeader} reads
 * only its header, and {@link #load} then reads the rest if the caller needs it. Stops at the end of the file or at the
 * first bytes that are not a whole batch. Not thread-safe.
 */
public final class BatchScan {
    private static final int BUFFER_BYTES = 1 << 18;
    private static final int LENGTH_AT = 8;
    private static final int MAGIC_AT = 16;
    private static final int ATTRIBUTES_AT = 21;
    private static final int PRODUCER_ID_AT = 43;
    private static final int CONTROL = 1 << 5;

    private final FileChannel channel;
    private final long fileSize;
    private final RecordBatch batch = new RecordBatch();
    private ByteBuffer buffer;
    private long bufferPosition;
    private int position;
    private int nextPosition;

    /** @param position start of a batch */
    public BatchScan(FileChannel channel, int position, long fileSize) {
        this(channel, position, fileSize, (int) Math.min(BUFFER_BYTES, fileSize - position));
    }

    /** @param bufferBytes read at once; a larger batch gets a buffer of its own size */
    public BatchScan(FileChannel channel, int position, long fileSize, int bufferBytes) {
        this(channel, position, fileSize, ByteBuffer.allocate(Math.max(bufferBytes, RecordBatch.HEADER_SIZE_BYTES)));
    }

    /** @param buffer at least as large as a batch header; nobody else may use it meanwhile */
    public BatchScan(FileChannel channel, int position, long fileSize, ByteBuffer buffer) {
        this.buffer = buffer.clear().limit(0);
        this.channel = channel;
        this.nextPosition = position;
        this.bufferPosition = position;
        this.fileSize = fileSize;
    }

    /** Reads the next batch; returns false if there is none. Checks only its size, not its content. */
    public boolean next() throws IOException {
        if (!nextHeader()) {
            return false;
        }
        load();
        return true;
    }

    /** Like {@link #next}, but {@link #batch} is valid only after {@link #load}. */
    public boolean nextHeader() throws IOException {
        position = nextPosition;
        if (fileSize - position < RecordBatch.HEADER_SIZE_BYTES) {
            return false;
        }
        ensure(RecordBatch.HEADER_SIZE_BYTES);
        int at = at();
        long sizeBytes = (long) RecordBatch.LOG_OVERHEAD_BYTES + buffer.getInt(at + LENGTH_AT);
        if (sizeBytes < RecordBatch.HEADER_SIZE_BYTES
                || sizeBytes > fileSize - position
                || buffer.get(at + MAGIC_AT) != 2) {
            return false;
        }
        nextPosition = position + (int) sizeBytes;
        return true;
    }

    /** Whether the current batch changes the producer state: it has a producer id or is a control batch. */
    public boolean concernsProducers() {
        return buffer.getLong(at() + PRODUCER_ID_AT) != RecordBatch.NO_PRODUCER_ID
                || (buffer.getShort(at() + ATTRIBUTES_AT) & CONTROL) != 0;
    }

    public int sizeBytes() {
        return nextPosition - position;
    }

    public long baseOffset() {
        return buffer.getLong(at());
    }

    /** The base offset that follows the current batch; −1 if no header does. The current batch stays valid. */
    public long peekBaseOffset() throws IOException {
        if (fileSize - nextPosition < Long.BYTES) {
            return -1;
        }
        long at = nextPosition - bufferPosition;
        if (at + Long.BYTES <= buffer.limit()) {
            return buffer.getLong((int) at);
        }
        var bytes = ByteBuffer.allocate(Long.BYTES);
        return channel.read(bytes, nextPosition) == Long.BYTES ? bytes.getLong(0) : -1;
    }

    /** Reads the current batch. */
    public void load() throws IOException {
        ensure(nextPosition - position);
        batch.wrap(buffer, at());
    }

    private int at() {
        return (int) (position - bufferPosition);
    }

    private void ensure(int bytes) throws IOException {
        long at = position - bufferPosition;
        if (at >= 0 && at + bytes <= buffer.limit()) {
            return;
        }
        keepFrom(at);
        if (bytes > buffer.capacity()) {
            buffer = ByteBuffer.allocate(bytes).put(buffer.flip());
        }
        bufferPosition = position;
        buffer.limit((int) Math.min(buffer.capacity(), fileSize - position));
        while (buffer.hasRemaining()) {
            if (channel.read(buffer, bufferPosition + buffer.position()) < 0) {
                throw new EOFException(
                        "File ends at " + (bufferPosition + buffer.position()) + ", expected " + fileSize);
            }
        }
        buffer.flip();
    }

    /** Keeps the part of the batch that is in the buffer already, so that it is not read again. */
    private void keepFrom(long at) {
        if (at >= 0 && at < buffer.limit()) {
            buffer.position((int) at).compact();
        } else {
            buffer.clear();
        }
    }

    /** The current batch. The object is reused, so it is valid only until the next step. */
    public RecordBatch batch() {
        return batch;
    }

    /** Position of the current batch; after the last batch, the position behind it. */
    public int position() {
        return position;
    }
}
