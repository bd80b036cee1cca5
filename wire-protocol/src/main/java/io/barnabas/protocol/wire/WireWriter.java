package io.barnabas.protocol.wire;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

import io.barnabas.protocol.Uuid;

/**
 * Writes the primitives of Kafka's wire format into an array that grows. Larger records are not copied but become
 * separate chunks between the written bytes. Not thread-safe.
 */
public final class WireWriter {
    private static final VarHandle SHORT = MethodHandles.byteArrayViewVarHandle(short[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
    private static final int DEFAULT_CAPACITY_BYTES = 256;
    /** Records up to this size are copied, because that costs less than to send one more chunk. */
    private static final int SMALL_RECORDS_BYTES = 512;
    /** Enough for the records of three partitions, and what lies around them. */
    private static final int FIRST_CHUNKS = 7;
    /** Below half of G1's smallest region. A larger array needs adjacent free regions, which a full heap may lack. */
    static final int PIECE_BYTES = 256 << 10;

    private final int maxBytes;
    private final boolean divides;
    private final ArrayList<Chunk> sealed = new ArrayList<>(0);
    private int sealedBytes;
    private int uncopiedBytes;
    private byte[] memory;
    /** Start of the bytes that are not yet part of a chunk. */
    private int start;

    private int position;
    /** The bytes in finished pieces since the last records. They count against {@link #maxBytes}. */
    private int bytesOfPieces;

    private int openTaggedFields;

    public WireWriter() {
        this(DEFAULT_CAPACITY_BYTES);
    }

    public WireWriter(int initialCapacityBytes) {
        this(initialCapacityBytes, Integer.MAX_VALUE, false);
    }

    /**
     * Creates a writer for the network, which divides a large message into {@link #chunks} of modest size.
     *
     * @param maxBytes maximum number of bytes between two chunks of records; more cause a {@link
     *     MessageTooLargeException}
     */
    public WireWriter(int initialCapacityBytes, int maxBytes) {
        this(initialCapacityBytes, maxBytes, true);
    }

    private WireWriter(int initialCapacityBytes, int maxBytes, boolean divides) {
        memory = new byte[initialCapacityBytes];
        this.maxBytes = maxBytes;
        this.divides = divides;
    }

    public int sizeBytes() {
        return sealedBytes + position - start;
    }

    /** The size without the records that became chunks of their own: the capacity that would have been enough. */
    public int copiedBytes() {
        return sizeBytes() - uncopiedBytes;
    }

    public void bool(boolean value) {
        int8((byte) (value ? 1 : 0));
    }

    public void int8(byte value) {
        room(Byte.BYTES);
        memory[position++] = value;
    }

    public void int16(short value) {
        room(Short.BYTES);
        SHORT.set(memory, position, value);
        position += Short.BYTES;
    }

    public void uint16(int value) {
        int16((short) value);
    }

    public void int32(int value) {
        room(Integer.BYTES);
        INT.set(memory, position, value);
        position += Integer.BYTES;
    }

    public void uint32(long value) {
        int32((int) value);
    }

    public void int64(long value) {
        room(Long.BYTES);
        LONG.set(memory, position, value);
        position += Long.BYTES;
    }

    public void float64(double value) {
        int64(Double.doubleToRawLongBits(value));
    }

    public void uuid(Uuid value) {
        int64(value.mostSignificantBits());
        int64(value.leastSignificantBits());
    }

    public void unsignedVarint(int value) {
        int rest = value;
        while ((rest & ~0x7f) != 0) {
            int8((byte) (rest | 0x80));
            rest >>>= 7;
        }
        int8((byte) rest);
    }

    public void string(String value, boolean compact) {
        int length = Utf8.sizeBytes(value);
        if (length > Short.MAX_VALUE) {
            throw new IllegalStateException("a string of " + length + " bytes is too long to be written");
        }
        if (compact) {
            unsignedVarint(length + 1);
        } else {
            int16((short) length);
        }
        room(length);
        Utf8.write(value, length, memory, position);
        position += length;
    }

    public void nullableString(String value, boolean compact) {
        if (value != null) {
            string(value, compact);
        } else if (compact) {
            unsignedVarint(0);
        } else {
            int16((short) -1);
        }
    }

    public void bytes(byte[] value, boolean compact) {
        arrayLength(value.length, compact);
        bytes(value);
    }

    public void nullableBytes(byte[] value, boolean compact) {
        if (value == null) {
            nullArray(compact);
        } else {
            bytes(value, compact);
        }
    }

    /** Writes only the content, without its length. */
    public void bytes(byte[] value) {
        room(value.length);
        System.arraycopy(value, 0, memory, position, value.length);
        position += value.length;
    }

    public void buffer(ByteBuffer value, boolean compact) {
        arrayLength(value.remaining(), compact);
        copy(value);
    }

    public void nullableBuffer(ByteBuffer value, boolean compact) {
        if (value == null) {
            nullArray(compact);
        } else {
            buffer(value, compact);
        }
    }

    public void records(RecordBytes value, boolean compact) {
        arrayLength(value.sizeBytes(), compact);
        records(value);
    }

    public void nullableRecords(RecordBytes value, boolean compact) {
        if (value == null) {
            nullArray(compact);
        } else {
            records(value, compact);
        }
    }

    /** Writes only the content, without its length. */
    public void records(RecordBytes value) {
        var chunks = value.chunks();
        for (int i = 0; i < chunks.size(); i++) {
            var chunk = chunks.get(i);
            if (chunk instanceof Chunk.Bytes bytes && bytes.sizeBytes() <= SMALL_RECORDS_BYTES) {
                copy(bytes.buffer());
            } else {
                sealed.ensureCapacity(FIRST_CHUNKS);
                seal();
                bytesOfPieces = 0;
                sealed.add(chunk);
                sealedBytes = Math.addExact(sealedBytes, chunk.sizeBytes());
                uncopiedBytes += chunk.sizeBytes();
            }
        }
    }

    public void arrayLength(int length, boolean compact) {
        if (compact) {
            unsignedVarint(length + 1);
        } else {
            int32(length);
        }
    }

    /** Writes a null array. Null bytes and null records are written in the same way. */
    public void nullArray(boolean compact) {
        if (compact) {
            unsignedVarint(0);
        } else {
            int32(-1);
        }
    }

    /**
     * Begins a tagged field whose size is not known yet. Pass the result to {@link #endTagged}. Precondition: no
     * records are written in between.
     */
    public int beginTagged(int tag) {
        unsignedVarint(tag);
        room(1);
        openTaggedFields++;
        return ++position - start;
    }

    public void endTagged(int begun) {
        int from = start + begun;
        int size = position - from;
        int sizeOfSize = 1;
        for (int rest = size >>> 7; rest != 0; rest >>>= 7) {
            sizeOfSize++;
        }
        // One byte was reserved for the size. If the size needs more bytes, the field has to move.
        room(sizeOfSize - 1);
        from = start + begun;
        if (sizeOfSize > 1) {
            System.arraycopy(memory, from, memory, from + sizeOfSize - 1, size);
        }
        position = from - 1;
        unsignedVarint(size);
        position += size;
        openTaggedFields--;
    }

    /** Returns what was written, in order. Nothing may be written afterwards. */
    public List<Chunk> chunks() {
        seal();
        return sealed;
    }

    /** Returns a copy of what was written. Throws IllegalStateException if a part of it is in a file. */
    public byte[] toByteArray() {
        if (sealed.isEmpty()) {
            return Arrays.copyOfRange(memory, start, position);
        }
        var all = ByteBuffer.allocate(sizeBytes());
        for (var chunk : sealed) {
            if (!(chunk instanceof Chunk.Bytes bytes)) {
                throw new IllegalStateException("a part of the message is in a file");
            }
            all.put(bytes.buffer().duplicate());
        }
        return all.put(memory, start, position - start).array();
    }

    /**
     * Returns what was written as one buffer, without a copy if it is in one piece. Nothing may be written afterwards.
     */
    public ByteBuffer toByteBuffer() {
        return sealed.isEmpty()
                ? ByteBuffer.wrap(memory, start, position - start).slice()
                : ByteBuffer.wrap(toByteArray());
    }

    public static IllegalStateException notAtVersion(String field, short version) {
        return new IllegalStateException(field + " is set, but version " + version + " does not have it");
    }

    public static IllegalStateException notNullable(String field, short version) {
        return new IllegalStateException(field + " is null, which version " + version + " does not allow");
    }

    private void copy(ByteBuffer from) {
        int length = from.remaining();
        room(length);
        from.get(from.position(), memory, position, length);
        position += length;
    }

    private void seal() {
        if (position > start) {
            sealed.add(new Chunk.Bytes(ByteBuffer.wrap(memory, start, position - start)));
            sealedBytes += position - start;
            start = position;
        }
    }

    private void room(int count) {
        if (memory.length - position < count) {
            grow(count);
        }
    }

    /**
     * Begins a new piece, or moves the bytes that are not yet part of a chunk to a larger array. The chunks keep the
     * old array.
     */
    private void grow(int count) {
        int used = position - start;
        int needed = Math.addExact(used, count);
        if (needed > maxBytes - bytesOfPieces) {
            throw new MessageTooLargeException("the message would have more than " + maxBytes + " bytes");
        }
        long doubled = 2L * used + DEFAULT_CAPACITY_BYTES;
        // A tagged field must stay in one array, because endTagged may shift its bytes to insert their length.
        if (divides && doubled > PIECE_BYTES && openTaggedFields == 0) {
            seal();
            bytesOfPieces += used;
            memory = new byte[Math.max(count, PIECE_BYTES)];
            start = 0;
            position = 0;
            return;
        }
        var larger = new byte[Math.max(needed, (int) Math.min(doubled, Integer.MAX_VALUE - 8))];
        System.arraycopy(memory, start, larger, 0, used);
        memory = larger;
        start = 0;
        position = used;
    }
}
