package io.barnabas.protocol.tier;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.BiFunction;
import java.util.zip.CRC32C;

import io.barnabas.protocol.wire.MalformedMessageException;
import io.barnabas.protocol.wire.Message;
import io.barnabas.protocol.wire.WireReader;
import io.barnabas.protocol.wire.WireWriter;

/** Encodes what tiering stores: an int16 format version, the uint32 CRC-32C of the rest, and a message. */
public final class TierCodec {
    private static final short VERSION = 0;
    private static final int CRC_AT = Short.BYTES;
    private static final int MESSAGE_AT = CRC_AT + Integer.BYTES;

    private TierCodec() {}

    public static byte[] encode(Message message) {
        var writer = new WireWriter();
        writer.int16(VERSION);
        writer.int32(0);
        message.write(writer, VERSION);
        var bytes = writer.toByteArray();
        ByteBuffer.wrap(bytes).putInt(CRC_AT, crc(bytes));
        return bytes;
    }

    /**
     * Reads what {@link #encode} has written.
     *
     * @param name what the bytes are, for the message of a failure
     * @throws IOException if they are damaged, or have a newer format
     */
    public static <M> M decode(String name, byte[] bytes, BiFunction<WireReader, Short, M> read) throws IOException {
        return decode(name, bytes, Long.MAX_VALUE, read);
    }

    /** A message that would take more than {@code maxHeapBytes} counts as damaged. */
    public static <M> M decode(String name, byte[] bytes, long maxHeapBytes, BiFunction<WireReader, Short, M> read)
            throws IOException {
        var buffer = ByteBuffer.wrap(bytes);
        if (bytes.length < MESSAGE_AT || buffer.getInt(CRC_AT) != crc(bytes)) {
            throw new IOException(name + " is damaged: its content does not match its checksum");
        }
        if (buffer.getShort(0) != VERSION) {
            throw new IOException(name + " has format " + buffer.getShort(0) + ", which only a later release can read");
        }
        try {
            return read.apply(new WireReader(buffer.position(MESSAGE_AT), maxHeapBytes), VERSION);
        } catch (MalformedMessageException e) {
            throw new IOException(name + " is damaged: " + e.getMessage(), e);
        }
    }

    private static int crc(byte[] bytes) {
        var crc = new CRC32C();
        crc.update(bytes, MESSAGE_AT, bytes.length - MESSAGE_AT);
        return (int) crc.getValue();
    }
}
