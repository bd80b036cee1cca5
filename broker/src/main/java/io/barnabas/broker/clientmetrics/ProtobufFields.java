package io.barnabas.broker.clientmetrics;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Goes through the fields of one Protocol Buffers message. For one thread. */
final class ProtobufFields {
    private static final int TYPE_BITS = 3;
    private static final int VARINT = 0;
    private static final int EIGHT_BYTES = 1;
    private static final int SIZED = 2;
    private static final int FOUR_BYTES = 5;
    private static final ByteBuffer EMPTY = ByteBuffer.allocate(0);

    private final ByteBuffer rest;
    private long number;
    private boolean isSized;
    private long integer;
    private ByteBuffer value;

    ProtobufFields(ByteBuffer message) {
        rest = message.slice();
    }

    /** Moves to the next field that holds text or a message; returns false at the end. */
    boolean next() throws IOException {
        while (nextOfAnyKind()) {
            if (isSized) {
                return true;
            }
        }
        return false;
    }

    /** Also stops at numbers, whose {@link #value} is empty. */
    boolean nextOfAnyKind() throws IOException {
        if (!rest.hasRemaining()) {
            return false;
        }
        long tag = varint();
        number = tag >>> TYPE_BITS;
        if (number == 0 || tag >>> Integer.SIZE != 0) {
            throw new IOException("A field has an illegal number");
        }
        int type = (int) (tag & ((1 << TYPE_BITS) - 1));
        isSized = type == SIZED;
        integer = 0;
        value = EMPTY;
        switch (type) {
            case VARINT -> integer = varint();
            case EIGHT_BYTES -> take(Long.BYTES);
            case FOUR_BYTES -> take(Integer.BYTES);
            case SIZED -> value = take(varint());
            default -> throw new IOException("A field has a type that OTLP does not use");
        }
        return true;
    }

    /** The value of a varint field; 0 for other fields. */
    long integer() {
        return integer;
    }

    boolean is(int fieldNumber) {
        return number == fieldNumber;
    }

    ByteBuffer value() {
        return value.duplicate();
    }

    /** Writes the current field as the field {@code fieldNumber} of another message. */
    void copyTo(ByteArrayOutputStream out, int fieldNumber) {
        var bytes = new byte[value.remaining()];
        value().get(bytes);
        write(out, fieldNumber, bytes);
    }

    static void write(ByteArrayOutputStream out, int fieldNumber, byte[] content) {
        writeVarint(out, (fieldNumber << TYPE_BITS) | SIZED);
        writeVarint(out, content.length);
        out.writeBytes(content);
    }

    private static void writeVarint(ByteArrayOutputStream out, int positive) {
        int left = positive;
        for (; left > 0x7f; left >>>= 7) {
            out.write((left & 0x7f) | 0x80);
        }
        out.write(left);
    }

    private long varint() throws IOException {
        long sum = 0;
        for (int shift = 0; shift < Long.SIZE && rest.hasRemaining(); shift += 7) {
            byte next = rest.get();
            sum |= (long) (next & 0x7f) << shift;
            if (next >= 0) {
                return sum;
            }
        }
        throw new IOException("A number has no end");
    }

    private ByteBuffer take(long size) throws IOException {
        if (size < 0 || size > rest.remaining()) {
            throw new IOException("A field is longer than its message");
        }
        var taken = rest.slice(rest.position(), (int) size);
        rest.position(rest.position() + (int) size);
        return taken;
    }
}
