package io.barnabas.protocol.record;

import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * A growing byte array with room for a header at the beginning. If it has a limit, it only counts the bytes that would
 * exceed it.
 */
final class GrowingBytes extends OutputStream {
    private static final int NO_LIMIT = -1;

    private byte[] bytes;
    private int size;
    private int maxBytes = NO_LIMIT;
    private long droppedBytes;

    GrowingBytes(int reservedBytes, int capacityBytes) {
        bytes = new byte[Math.max(reservedBytes, capacityBytes)];
        size = reservedBytes;
    }

    void limit(int bytesToKeep) {
        maxBytes = bytesToKeep;
    }

    /** Returns false if the bytes exceed the limit; they are then counted. */
    private boolean ensure(int more) {
        if (bytes.length - size < more) {
            long wanted = Math.max((long) size + more, Math.min(2L * bytes.length, Integer.MAX_VALUE - 8));
            if (maxBytes != NO_LIMIT) {
                if ((long) size + more > maxBytes) {
                    droppedBytes += more;
                    return false;
                }
                wanted = Math.min(wanted, maxBytes);
            }
            bytes = Arrays.copyOf(bytes, Math.toIntExact(wanted));
        }
        return true;
    }

    /** Makes room in one step. Otherwise the byte that follows a large value would double the array. */
    void reserve(int more) {
        if (maxBytes == NO_LIMIT) {
            ensure(more);
        }
    }

    /** The number of bytes that were written, whether or not they were kept. */
    long writtenBytes() {
        return size + droppedBytes;
    }

    @Override
    public void write(int value) {
        if (ensure(1)) {
            bytes[size++] = (byte) value;
        }
    }

    @Override
    public void write(byte[] source, int offset, int length) {
        if (ensure(length)) {
            System.arraycopy(source, offset, bytes, size, length);
            size += length;
        }
    }

    void put(ByteBuffer source) {
        int length = source.remaining();
        if (ensure(length)) {
            source.get(source.position(), bytes, size, length);
            size += length;
        }
    }

    void varint(int value) {
        varlong(value);
    }

    void varlong(long value) {
        long rest = Varint.zigzag(value);
        while ((rest & ~0x7fL) != 0) {
            write((int) (rest & 0x7f | 0x80));
            rest >>>= 7;
        }
        write((int) rest);
    }

    void reset(int reservedBytes) {
        size = reservedBytes;
    }

    int size() {
        return size;
    }

    byte[] array() {
        return bytes;
    }

    ByteBuffer buffer() {
        return ByteBuffer.wrap(bytes, 0, size).slice();
    }
}
