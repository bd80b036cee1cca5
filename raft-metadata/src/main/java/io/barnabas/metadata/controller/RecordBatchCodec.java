package io.barnabas.metadata.controller;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

import io.barnabas.protocol.metadata.MetadataRecordTypes;
import io.barnabas.protocol.wire.ApiMessage;
import io.barnabas.protocol.wire.MalformedMessageException;
import io.barnabas.protocol.wire.WireReader;
import io.barnabas.protocol.wire.WireWriter;

/**
 * Encodes and decodes metadata records for the Raft log and for snapshots. A batch consists of the schema version (1
 * byte, now 1), the number of records, and per record: API key, version, length, and the body as Kafka encodes it. All
 * numbers after the schema version are unsigned varints. Stateless, any thread.
 */
public final class RecordBatchCodec {
    private static final byte SCHEMA_VERSION = 1;
    /** API key, version and length of an empty record. */
    private static final int MIN_RECORD_BYTES = 3;

    private RecordBatchCodec() {}

    /** Encodes each record in its newest version. */
    public static byte[] encode(List<? extends ApiMessage> records) {
        var frame = new Frame(64 + 64 * records.size());
        frame.put(SCHEMA_VERSION);
        frame.putVarint(records.size());
        for (var record : records) {
            short version = record.highestVersion();
            var body = new WireWriter(128);
            record.write(body, version);
            var bytes = body.toByteArray();
            frame.putVarint(record.apiKey());
            frame.putVarint(version);
            frame.putVarint(bytes.length);
            frame.put(bytes);
        }
        return frame.toByteArray();
    }

    /**
     * Decodes a batch.
     *
     * @throws MalformedMessageException if the bytes are not a complete batch, or were written by a newer version
     */
    public static List<ApiMessage> decode(byte[] batch) {
        var frame = ByteBuffer.wrap(batch);
        byte schema = frame.hasRemaining() ? frame.get() : 0;
        if (schema != SCHEMA_VERSION) {
            throw new MalformedMessageException("A metadata batch has schema version " + schema + ", but this version"
                    + " reads " + SCHEMA_VERSION + " only");
        }
        int count = varint(frame);
        if (count > frame.remaining() / MIN_RECORD_BYTES) {
            throw new MalformedMessageException(
                    "A metadata batch of " + batch.length + " bytes cannot hold " + count + " records");
        }
        var records = new ArrayList<ApiMessage>(count);
        for (int i = 0; i < count; i++) {
            int apiKey = varint(frame);
            int version = varint(frame);
            int length = varint(frame);
            if (length > frame.remaining()) {
                throw new MalformedMessageException(
                        "A metadata record of " + length + " bytes has only " + frame.remaining() + " left");
            }
            records.add(decode(apiKey, version, new WireReader(frame.slice(frame.position(), length))));
            frame.position(frame.position() + length);
        }
        if (frame.hasRemaining()) {
            throw new MalformedMessageException("A metadata batch is followed by " + frame.remaining() + " bytes");
        }
        return records;
    }

    /**
     * Decodes a record.
     *
     * @param reader at the record's body, which must end where the reader ends
     * @throws MalformedMessageException if the body is not such a record, or was written by a newer version
     */
    public static ApiMessage decode(int apiKey, int version, WireReader reader) {
        var record = read(apiKey, version, reader);
        if (reader.remaining() != 0) {
            throw new MalformedMessageException(
                    "A metadata record is followed by " + reader.remaining() + " unexpected bytes");
        }
        return record;
    }

    private static int varint(ByteBuffer frame) {
        int value = 0;
        for (int shift = 0; shift < 35; shift += 7) {
            if (!frame.hasRemaining()) {
                throw new MalformedMessageException("A metadata batch ends within a number");
            }
            byte next = frame.get();
            if (shift == 28 && (next & 0xf8) != 0) {
                break;
            }
            value |= (next & 0x7f) << shift;
            if (next >= 0) {
                return value;
            }
        }
        throw new MalformedMessageException("A number in a metadata batch is too large");
    }

    private static ApiMessage read(int apiKey, int version, WireReader reader) {
        if (version < 0 || version > MetadataRecordTypes.highestVersion(apiKey)) {
            throw new MalformedMessageException("A metadata record of kind " + apiKey + " has version " + version
                    + ", which this version does not know. Start the release that wrote it, or a later one");
        }
        return MetadataRecordTypes.read(apiKey, reader, (short) version);
    }

    /** A byte array that grows. */
    private static final class Frame {
        private byte[] bytes;
        private int size;

        Frame(int capacityBytes) {
            bytes = new byte[capacityBytes];
        }

        void put(byte value) {
            reserve(1);
            bytes[size++] = value;
        }

        void put(byte[] values) {
            reserve(values.length);
            System.arraycopy(values, 0, bytes, size, values.length);
            size += values.length;
        }

        void putVarint(int value) {
            int rest = value;
            while ((rest & ~0x7f) != 0) {
                put((byte) (rest & 0x7f | 0x80));
                rest >>>= 7;
            }
            put((byte) rest);
        }

        private void reserve(int more) {
            if (bytes.length - size < more) {
                bytes = Arrays.copyOf(bytes, Math.max(2 * bytes.length, size + more));
            }
        }

        byte[] toByteArray() {
            return Arrays.copyOf(bytes, size);
        }
    }
}
