package io.barnabas.protocol.record;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;

/**
 * Reads the records of a batch and decompresses them. It trusts no stated length: the memory it allocates is limited by
 * the bytes that are really there.
 */
final class RecordInput implements AutoCloseable {
    private static final int FIRST_STEP_BYTES = 64 * 1024;

    /** Null if the records are not compressed. */
    private final BlockInputStream stream;

    private ByteBuffer window;
    /** The unread part of the window. Its own position is not used, because each byte would have to store it. */
    private int at;

    private int end;
    private boolean varintsAreShortest = true;
    /** Position of the window in the decompressed stream. */
    private long windowStart;

    RecordInput(Compression compression, ByteBuffer records) {
        if (compression == Compression.NONE) {
            stream = null;
            window = records;
            at = records.position();
            end = records.limit();
            return;
        }
        window = BlockInputStream.NO_BLOCK;
        try {
            var content = compression.decompress(records);
            stream = content instanceof BlockInputStream blocks ? blocks : new StreamBlocks(content);
        } catch (IOException | RuntimeException e) {
            throw damaged(e);
        }
    }

    static CorruptRecordsException damaged(Exception cause) {
        var reason = Objects.requireNonNullElse(cause.getMessage(), "the data ends in the middle");
        return new CorruptRecordsException("Cannot decompress the records: " + reason, cause);
    }

    /** Whether {@link #take} returns copies, because the records are compressed. */
    boolean copies() {
        return stream != null;
    }

    /** Bytes read so far. */
    long position() {
        return windowStart + at;
    }

    /** The number of bytes left; if it is not known, the maximum. */
    long maxRemaining() {
        return stream == null ? end - at : Integer.MAX_VALUE;
    }

    boolean atEnd() {
        return at == end && !refill();
    }

    private boolean refill() {
        if (stream == null) {
            return false;
        }
        ByteBuffer next;
        try {
            next = stream.readBlock();
        } catch (OversizedRecordException e) {
            throw e;
        } catch (IOException | RuntimeException e) {
            throw damaged(e);
        }
        if (next == null) {
            return false;
        }
        windowStart += end;
        window = next;
        at = 0;
        end = next.limit();
        return true;
    }

    byte int8() {
        if (atEnd()) {
            throw new CorruptRecordsException("The records end in the middle of a record");
        }
        return window.get(at++);
    }

    /** Whether each number so far has the encoding that a writer would give it. */
    boolean varintsAreShortest() {
        return varintsAreShortest;
    }

    int varint() {
        byte first = int8();
        return first >= 0 ? (first >>> 1) ^ -(first & 1) : restOfVarint(first & 0x7f);
    }

    private int restOfVarint(int firstBits) {
        int value = firstBits;
        for (int shift = 7; shift < 35; shift += 7) {
            byte next = int8();
            value |= (next & 0x7f) << shift;
            if (next >= 0) {
                varintsAreShortest &= next != 0 && value >>> shift == next;
                return (value >>> 1) ^ -(value & 1);
            }
        }
        throw new CorruptRecordsException("A variable-length integer has more than 5 bytes");
    }

    long varlong() {
        long value = 0;
        for (int shift = 0; shift < 70; shift += 7) {
            byte next = int8();
            value |= (next & 0x7fL) << shift;
            if (next >= 0) {
                varintsAreShortest &= shift == 0 || (next != 0 && value >>> shift == next);
                return (value >>> 1) ^ -(value & 1);
            }
        }
        throw new CorruptRecordsException("A variable-length integer has more than 10 bytes");
    }

    void skip(int sizeBytes) {
        int left = sizeBytes;
        while (left > end - at) {
            left -= end - at;
            at = end;
            if (!refill()) {
                throw new CorruptRecordsException("The records end in the middle of a record");
            }
        }
        at += left;
    }

    /** Returns at least one of the next bytes, without a copy. They are valid until the next read. */
    ByteBuffer piece(int maxBytes) {
        if (atEnd()) {
            throw new CorruptRecordsException("The records end in the middle of a record");
        }
        var piece = window.slice(at, Math.min(maxBytes, end - at));
        at += piece.remaining();
        return piece;
    }

    /** Returns the next bytes. They are a slice of the batch, or a copy if the batch is compressed. */
    ByteBuffer take(int sizeBytes) {
        if (stream == null) {
            if (sizeBytes > end - at) {
                throw new CorruptRecordsException("The records end in the middle of a record");
            }
            var slice = window.slice(at, sizeBytes);
            at += sizeBytes;
            return slice;
        }
        var bytes = new byte[Math.min(sizeBytes, Math.max(FIRST_STEP_BYTES, end - at))];
        int count = 0;
        while (count < sizeBytes) {
            if (atEnd()) {
                throw new CorruptRecordsException("The records end in the middle of a record");
            }
            if (count == bytes.length) {
                bytes = Arrays.copyOf(bytes, (int) Math.min(sizeBytes, 2L * bytes.length));
            }
            int step = Math.min(bytes.length - count, end - at);
            window.get(at, bytes, count, step);
            at += step;
            count += step;
        }
        return ByteBuffer.wrap(bytes);
    }

    @Override
    public void close() {
        if (stream != null) {
            try {
                stream.close();
            } catch (IOException e) {
                throw damaged(e);
            }
        }
    }
}
