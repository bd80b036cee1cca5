package io.barnabas.protocol.record;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads the records of one batch, one after the other, and decompresses them on the way. Checks every length, and that
 * the batch has exactly as many records as it states. Closes itself after the last record and when it throws an
 * exception. Close it yourself if you stop earlier.
 *
 * <pre>{@code
 * try (var cursor = batch.walk()) {
 *     while (cursor.advance()) {
 *         use(cursor.offset(), cursor.hasKey());
 *     }
 * }
 * }</pre>
 */
public final class RecordCursor implements AutoCloseable {
    private static final int MIN_RECORD_BYTES = 7;
    private static final int PRESIZED_HEADERS = 8;
    /** Approximate heap size of a record without its content, and of each of its keys, values and header parts. */
    private static final int OBJECT_BYTES = 64;

    private final boolean keepsKeys;
    private final boolean keepsPayload;
    private final int count;
    private final long baseOffset;
    private final long baseTimestamp;
    /** The append time that all records have; Long.MIN_VALUE if they have their own timestamps. */
    private final long appendTimestamp;

    private final RecordInput input;
    private int maxSizeBytes = Integer.MAX_VALUE;
    private long heapLeftBytes = Long.MAX_VALUE;
    private long maxTotalBytes = Long.MAX_VALUE;
    private int maxWholeKeyBytes = Integer.MAX_VALUE;
    private int index = -1;
    private boolean sequential = true;
    private boolean plain = true;
    private long contentStart;
    private long bodyEnd;
    private int offsetDelta;
    private long timestamp;
    private int keySizeBytes;
    private int valueSizeBytes;
    private ByteBuffer key;
    private ByteBuffer value;
    private List<Header> headers = List.of();

    /** @param keepsPayload whether to keep keys, values and headers */
    RecordCursor(RecordBatch batch, boolean keepsKeys, boolean keepsPayload) {
        this.keepsKeys = keepsKeys;
        this.keepsPayload = keepsPayload;
        this.count = batch.count();
        this.baseOffset = batch.baseOffset();
        this.baseTimestamp = batch.baseTimestamp();
        this.appendTimestamp =
                batch.timestampType() == TimestampType.LOG_APPEND_TIME ? batch.maxTimestamp() : Long.MIN_VALUE;
        if (count < 0) {
            throw new CorruptRecordsException("The batch states a negative number of records: " + count);
        }
        this.input = new RecordInput(batch.compression(), batch.recordBytes());
        if ((long) count * MIN_RECORD_BYTES > input.maxRemaining() && batch.compression() == Compression.NONE) {
            throw new CorruptRecordsException(
                    "The batch states " + count + " records, but has only " + input.maxRemaining() + " bytes for them");
        }
    }

    /**
     * Makes {@link #advance} throw {@link OversizedRecordException} at a record larger than this, without decompressing
     * it.
     */
    public void refuseAbove(int sizeBytes) {
        maxSizeBytes = sizeBytes;
    }

    /** Makes {@link #advance} throw an exception when all records together are larger than this. */
    public void limitTotal(long maxBytes) {
        maxTotalBytes = maxBytes;
    }

    /**
     * Makes {@link #advance} throw {@link OversizedRecordException} when the content of the following records takes
     * more heap than this. A batch of some kilobytes may contain gigabytes, or millions of empty headers. Call it again
     * before each record if you do not keep the earlier ones.
     *
     * @param maxBytes approximate limit. The bytes of an uncompressed batch do not count, because they are not copied
     */
    public void limitHeap(long maxBytes) {
        heapLeftBytes = maxBytes;
    }

    /**
     * Makes {@link #key} return only so many bytes of a longer key, followed by the SHA-256 of its other bytes. The result
     * still identifies the key, because it is longer than any key that stays whole.
     */
    public void abridgeKeysAbove(int sizeBytes) {
        maxWholeKeyBytes = sizeBytes;
    }

    private void charge(int sizeBytes) {
        heapLeftBytes -= OBJECT_BYTES + (input.copies() ? sizeBytes : 0);
        if (heapLeftBytes < 0) {
            throw new OversizedRecordException(
                    "Record " + index + " does not fit into the memory for decompressed records");
        }
    }

    /**
     * Moves to the next record. Returns false after the last one.
     *
     * @throws CorruptRecordsException if the records do not match the batch header
     */
    public boolean advance() {
        try {
            if (index + 1 >= count) {
                if (index < count) {
                    index = count;
                    if (!input.atEnd()) {
                        throw new CorruptRecordsException(
                                "The batch holds more bytes than its " + count + " records take");
                    }
                    input.close();
                }
                return false;
            }
            index++;
            read();
            return true;
        } catch (CorruptRecordsException e) {
            index = count;
            input.close();
            throw e;
        }
    }

    private void read() {
        int sizeBytes = input.varint();
        if (sizeBytes < 0 || sizeBytes > input.maxRemaining()) {
            throw new CorruptRecordsException("Record " + index + " states a size of " + sizeBytes + " bytes, but "
                    + input.maxRemaining() + " are left");
        }
        if (sizeBytes > maxSizeBytes) {
            throw new OversizedRecordException(
                    "Record " + index + " takes " + sizeBytes + " bytes, but the limit is " + maxSizeBytes);
        }
        if (input.position() + sizeBytes > maxTotalBytes) {
            throw new CorruptRecordsException("The batch holds more than " + maxTotalBytes + " bytes of records");
        }
        if (keepsPayload) {
            charge(0);
        }
        bodyEnd = input.position() + sizeBytes;
        plain &= input.int8() == 0;
        long timestampDelta = input.varlong();
        plain &= index > 0 || timestampDelta == 0;
        timestamp = appendTimestamp == Long.MIN_VALUE ? baseTimestamp + timestampDelta : appendTimestamp;
        offsetDelta = input.varint();
        sequential &= offsetDelta == index;
        contentStart = input.position();
        keySizeBytes = input.varint();
        key = keySizeBytes > maxWholeKeyBytes ? abridgedKey() : payload(keySizeBytes, keepsKeys);
        valueSizeBytes = input.varint();
        value = payload(valueSizeBytes, keepsPayload);
        readHeaders();
        if (input.position() != bodyEnd) {
            throw new CorruptRecordsException("Record " + index + " states a size of " + sizeBytes
                    + " bytes, but takes " + (sizeBytes + input.position() - bodyEnd));
        }
    }

    private ByteBuffer abridgedKey() {
        MessageDigest digest;
        try {
            digest = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Every JVM must have SHA-256", e);
        }
        long keyEnd = input.position() + keySizeBytes;
        var abridged =
                ByteBuffer.allocate(maxWholeKeyBytes + digest.getDigestLength()).put(payload(maxWholeKeyBytes, true));
        while (input.position() < keyEnd) {
            digest.update(input.piece((int) (keyEnd - input.position())));
        }
        return abridged.put(digest.digest()).flip();
    }

    private void readHeaders() {
        int headerCount = input.varint();
        if (headerCount < 0 || headerCount > bodyEnd - input.position()) {
            throw new CorruptRecordsException("Record " + index + " states " + headerCount + " headers");
        }
        headers = headerCount == 0 || !keepsPayload
                ? List.of()
                : new ArrayList<>(Math.min(headerCount, PRESIZED_HEADERS));
        for (int i = 0; i < headerCount; i++) {
            int nameSizeBytes = input.varint();
            if (nameSizeBytes < 0) {
                throw new CorruptRecordsException("A header of record " + index + " has no name");
            }
            var name = payload(nameSizeBytes, keepsPayload);
            var content = payload(input.varint(), keepsPayload);
            if (keepsPayload) {
                headers.add(new Header(name, content));
            }
        }
    }

    private ByteBuffer payload(int sizeBytes, boolean keeps) {
        if (sizeBytes < 0) {
            plain &= sizeBytes == -1;
            return null;
        }
        if (sizeBytes > bodyEnd - input.position()) {
            throw new CorruptRecordsException("A field of record " + index + " states a size of " + sizeBytes
                    + " bytes, more than the record has");
        }
        if (keeps) {
            charge(sizeBytes);
            return input.take(sizeBytes);
        }
        input.skip(sizeBytes);
        return null;
    }

    /** Position of the record in its batch, from 0. */
    public int index() {
        return index;
    }

    public long offset() {
        return baseOffset + offsetDelta;
    }

    /** Whether all records so far have the deltas 0, 1, 2, … */
    public boolean offsetsSequential() {
        return sequential;
    }

    /** Whether {@link RecordBatchBuilder} would give the records so far exactly the bytes that they have. */
    public boolean isPlainlyEncoded() {
        return plain && sequential && appendTimestamp == Long.MIN_VALUE && input.varintsAreShortest();
    }

    /** Milliseconds since 1970, −1 for none. */
    public long timestamp() {
        return timestamp;
    }

    /** The bytes that key, value and headers take before compression, with their lengths. */
    public long contentBytes() {
        return bodyEnd - contentStart;
    }

    public boolean hasKey() {
        return keySizeBytes >= 0;
    }

    public boolean hasValue() {
        return valueSizeBytes >= 0;
    }

    /** Null if the record has no key. Not for a cursor that was created by {@link RecordBatch#walk}. */
    public ByteBuffer key() {
        return key;
    }

    /** Null for a tombstone. Only for a cursor that was created by {@link RecordBatch#cursor}. */
    public ByteBuffer value() {
        return value;
    }

    /** The record as an object. Only for a cursor that was created by {@link RecordBatch#cursor}. */
    public Record record() {
        if (!keepsPayload) {
            throw new IllegalStateException("This cursor skips payloads; use RecordBatch.cursor()");
        }
        return new Record(offset(), timestamp, key, value, headers);
    }

    @Override
    public void close() {
        index = count;
        input.close();
    }
}
