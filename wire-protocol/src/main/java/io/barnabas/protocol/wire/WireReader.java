package io.barnabas.protocol.wire;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

import io.barnabas.protocol.Uuid;

/**
 * Reads the primitives of Kafka's wire format (KIP-482 for the compact forms) from a big-endian buffer, from its
 * position to its limit. If the bytes do not hold what a method reads, it throws {@link MalformedMessageException} and
 * nothing else. Every stated length is compared with the available bytes before it is used. Not thread-safe.
 */
public final class WireReader {
    public static final byte[] NO_BYTES = new byte[0];
    public static final ByteBuffer NO_BUFFER = ByteBuffer.wrap(NO_BYTES).asReadOnlyBuffer();

    private static final int MAX_STRING_BYTES = Short.MAX_VALUE;
    private static final int UUID_BYTES = 2 * Long.BYTES;
    /** Approximate heap size of a decoded object without its content. */
    private static final int OBJECT_BYTES = 56;

    private final ByteBuffer buffer;
    private final long maxHeapBytes;
    private long heapBytes;
    private boolean gaveViews;
    private String expected = "";

    /** Reads from a view of the buffer; the buffer's own position stays. */
    public WireReader(ByteBuffer buffer) {
        this(buffer, Long.MAX_VALUE);
    }

    /**
     * Like {@link #WireReader(ByteBuffer)}, for messages from untrusted clients. A limit is necessary because one byte
     * of an array may become a hundred bytes on the heap.
     *
     * @param maxHeapBytes approximate limit for the heap size of the decoded message
     */
    public WireReader(ByteBuffer buffer, long maxHeapBytes) {
        this(maxHeapBytes, buffer.slice());
    }

    private WireReader(long maxHeapBytes, ByteBuffer buffer) {
        this.buffer = buffer;
        this.maxHeapBytes = maxHeapBytes;
    }

    /** Like {@link #WireReader(ByteBuffer, long)}, but moves the buffer's own position, which saves the view. */
    public static WireReader consuming(ByteBuffer buffer, long maxHeapBytes) {
        return new WireReader(maxHeapBytes, buffer.order(ByteOrder.BIG_ENDIAN));
    }

    /** Names a string that the message probably has. If it is ASCII, it is returned in place of a copy. */
    public void expect(String text) {
        expected = text;
    }

    public int remaining() {
        return buffer.remaining();
    }

    /** Approximate heap size of what was read. */
    public long heapBytes() {
        return heapBytes;
    }

    /** Whether something that was read is a view of the buffer, which must therefore not be released yet. */
    public boolean gaveViews() {
        return gaveViews;
    }

    public boolean bool() {
        return int8() != 0;
    }

    public byte int8() {
        need(Byte.BYTES);
        return buffer.get();
    }

    public short int16() {
        need(Short.BYTES);
        return buffer.getShort();
    }

    public int uint16() {
        return int16() & 0xffff;
    }

    public int int32() {
        need(Integer.BYTES);
        return buffer.getInt();
    }

    public long uint32() {
        return int32() & 0xffff_ffffL;
    }

    public long int64() {
        need(Long.BYTES);
        return buffer.getLong();
    }

    public double float64() {
        need(Double.BYTES);
        return buffer.getDouble();
    }

    public Uuid uuid() {
        need(UUID_BYTES);
        long upper = buffer.getLong();
        long lower = buffer.getLong();
        return upper == 0 && lower == 0 ? Uuid.ZERO : new Uuid(upper, lower);
    }

    /** Reads seven bits per byte, the lowest first, from at most five bytes. */
    public int unsignedVarint() {
        int value = 0;
        for (int shift = 0; shift < 35; shift += 7) {
            byte next = int8();
            value |= (next & 0x7f) << shift;
            if (next >= 0) {
                return value;
            }
        }
        throw new MalformedMessageException("a variable-length integer has more than 5 bytes");
    }

    public String string(boolean compact) {
        var value = nullableString(compact);
        if (value == null) {
            throw new MalformedMessageException("a required string is null");
        }
        return value;
    }

    public String nullableString(boolean compact) {
        int length = compact ? compactLength() : int16();
        if (length < 0) {
            return null;
        }
        if (length > MAX_STRING_BYTES) {
            throw new MalformedMessageException(
                    "a string of " + length + " bytes is longer than the limit of " + MAX_STRING_BYTES);
        }
        need(length);
        charge(length + OBJECT_BYTES);
        if (length == 0) {
            return "";
        }
        if (length == expected.length() && isNext(expected)) {
            buffer.position(buffer.position() + length);
            return expected;
        }
        if (buffer.hasArray()) {
            var text = new String(
                    buffer.array(), buffer.arrayOffset() + buffer.position(), length, StandardCharsets.UTF_8);
            buffer.position(buffer.position() + length);
            return writable(text, length);
        }
        var bytes = new byte[length];
        buffer.get(bytes);
        return writable(new String(bytes, StandardCharsets.UTF_8), length);
    }

    /** A byte beyond ASCII is negative, and so equals no character. */
    private boolean isNext(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (buffer.get(buffer.position() + i) != text.charAt(i)) {
                return false;
            }
        }
        return true;
    }

    /** A byte that is not UTF-8 becomes a character of three bytes, so a string may not fit into a record any more. */
    private static String writable(String text, int length) {
        if (length > MAX_STRING_BYTES / 3 && Utf8.sizeBytes(text) > MAX_STRING_BYTES) {
            throw new MalformedMessageException("a string is longer than the limit of " + MAX_STRING_BYTES
                    + " bytes once its bytes that are not UTF-8 are replaced");
        }
        return text;
    }

    public byte[] bytes(boolean compact) {
        return present(nullableBytes(compact));
    }

    public byte[] nullableBytes(boolean compact) {
        int length = payloadLength(compact);
        if (length <= 0) {
            return length < 0 ? null : NO_BYTES;
        }
        charge(length);
        var bytes = new byte[length];
        buffer.get(bytes);
        return bytes;
    }

    /** Returns a view, not a copy. */
    public ByteBuffer buffer(boolean compact) {
        return present(nullableBuffer(compact));
    }

    public ByteBuffer nullableBuffer(boolean compact) {
        int length = payloadLength(compact);
        return length < 0 ? null : slice(length);
    }

    /** Returns a view, not a copy. */
    public RecordBytes records(boolean compact) {
        return present(nullableRecords(compact));
    }

    public RecordBytes nullableRecords(boolean compact) {
        int length = payloadLength(compact);
        if (length <= 0) {
            return length < 0 ? null : RecordBytes.EMPTY;
        }
        return RecordBytes.of(slice(length));
    }

    /** Returns the next bytes as a view, not a copy. */
    public ByteBuffer slice(int lengthBytes) {
        need(lengthBytes);
        gaveViews = true;
        var slice = buffer.slice(buffer.position(), lengthBytes);
        buffer.position(buffer.position() + lengthBytes);
        return slice;
    }

    public int arrayLength(boolean compact) {
        int length = nullableArrayLength(compact);
        if (length < 0) {
            throw new MalformedMessageException("a required array is null");
        }
        return length;
    }

    /**
     * The length; −1 for null. It is never larger than the number of bytes left, because every element takes at least
     * one.
     */
    public int nullableArrayLength(boolean compact) {
        int length = compact ? compactLength() : int32();
        if (length < 0) {
            return -1;
        }
        if (length > buffer.remaining()) {
            throw new MalformedMessageException(
                    "an array of " + length + " elements cannot be in the remaining " + buffer.remaining() + " bytes");
        }
        charge((long) length * OBJECT_BYTES);
        return length;
    }

    /** The number of tagged fields that follow. */
    public int tagCount() {
        int count = unsignedVarint();
        if (count < 0 || count > buffer.remaining()) {
            throw new MalformedMessageException(Integer.toUnsignedString(count)
                    + " tagged fields cannot be in the remaining " + buffer.remaining() + " bytes");
        }
        return count;
    }

    /** Reads the size of a tagged field and returns the position of its end. */
    public int taggedEnd() {
        int size = unsignedVarint();
        need(size);
        return buffer.position() + size;
    }

    public void skipTo(int position) {
        buffer.position(position);
    }

    /** Checks that a tagged field had exactly the stated size. */
    public void requireAt(int position) {
        if (buffer.position() != position) {
            throw new MalformedMessageException("a tagged field is "
                    + Math.abs(buffer.position() - position)
                    + " bytes "
                    + (buffer.position() > position ? "longer" : "shorter")
                    + " than stated");
        }
    }

    public void skipTaggedFields() {
        int count = tagCount();
        for (int i = 0; i < count; i++) {
            unsignedVarint();
            skipTo(taggedEnd());
        }
    }

    public MalformedMessageException unexpectedTag(int tag, short version) {
        return new MalformedMessageException("tag " + tag + " does not exist in version " + version);
    }

    private static <T> T present(T value) {
        if (value == null) {
            throw new MalformedMessageException("a required byte field is null");
        }
        return value;
    }

    private void charge(long bytes) {
        heapBytes += bytes;
        if (heapBytes > maxHeapBytes) {
            throw new MalformedMessageException(
                    "its content would take more than " + maxHeapBytes + " bytes of memory, the limit for one message");
        }
    }

    private int payloadLength(boolean compact) {
        int length = compact ? compactLength() : int32();
        if (length >= 0) {
            need(length);
        }
        return Math.max(length, -1);
    }

    /** A compact length is stored as the length plus one; 0 stands for null. */
    private int compactLength() {
        int coded = unsignedVarint();
        if (coded < 0) {
            throw new MalformedMessageException(
                    "a length of " + Integer.toUnsignedString(coded) + " is above all limits");
        }
        return coded - 1;
    }

    private void need(int count) {
        if (count < 0 || count > buffer.remaining()) {
            throw new MalformedMessageException(
                    Integer.toUnsignedString(count) + " bytes are missing at its end; there are " + buffer.remaining());
        }
    }
}
