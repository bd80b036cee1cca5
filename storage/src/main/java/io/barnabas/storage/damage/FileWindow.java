package io.barnabas.storage.damage;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/** Reads a file through one small buffer, so that a damaged length cannot make it allocate a large one. For one thread. */
final class FileWindow {
    private static final int MAX_BYTES = 128 << 10;

    private final WholeBatches.Reads reads;
    private final int sizeBytes;
    private final ByteBuffer window;
    private int start;

    FileWindow(WholeBatches.Reads reads, int sizeBytes) {
        this.reads = reads;
        this.sizeBytes = sizeBytes;
        this.window = ByteBuffer.allocate(Math.min(MAX_BYTES, sizeBytes)).limit(0);
    }

    int sizeBytes() {
        return sizeBytes;
    }

    /** The result is valid until the next call. Precondition: the file has these bytes. */
    ByteBuffer slice(int position, int bytes) throws IOException {
        if (bytes > window.capacity()) {
            return fill(ByteBuffer.allocate(bytes), position);
        }
        if (position < start || position - start > window.limit() - bytes) {
            start = position;
            fill(window.clear().limit(Math.min(window.capacity(), sizeBytes - position)), position);
        }
        return window.slice(position - start, bytes);
    }

    /** Takes these bytes into the window if they fit, so that a later look at their start needs no second read. */
    void readAhead(int from, int end) throws IOException {
        if (end - from <= window.capacity()) {
            slice(from, end - from);
        }
    }

    /** The first position of a byte from a position on; the file's size if there is none. */
    int indexOf(byte value, int from) throws IOException {
        var bytes = window.array();
        for (int at = from; at < sizeBytes; at = start + window.limit()) {
            readAhead(at, at + 1);
            for (int i = at - start, end = window.limit(); i < end; i++) {
                if (bytes[i] == value) {
                    return start + i;
                }
            }
        }
        return sizeBytes;
    }

    long checksum(int from, int end) throws IOException {
        var crc = new CRC32C();
        for (int at = from, bytes; at < end; at += bytes) {
            bytes = Math.min(window.capacity(), end - at);
            crc.update(slice(at, bytes));
        }
        return crc.getValue();
    }

    private ByteBuffer fill(ByteBuffer buffer, int position) throws IOException {
        while (buffer.hasRemaining()) {
            if (reads.read(buffer, (long) position + buffer.position()) < 0) {
                throw new EOFException("The file ends before position " + (position + buffer.limit()));
            }
        }
        return buffer.flip();
    }
}
