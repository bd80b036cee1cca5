package io.barnabas.storage.log;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.LongUnaryOperator;

import io.barnabas.protocol.record.Compression;
import io.barnabas.protocol.record.RecordBatch;

/**
 * Writes batches as a faulty client library might: the checksum and the compressed frame are right, but the records in
 * it may be wrong.
 */
final class DamagedBatches {
    private static final int CRC_AT = 17;
    private static final long HOUR_MS = 3_600_000;

    private enum Field {
        SIZE,
        ATTRIBUTES,
        TIMESTAMP_DELTA,
        OFFSET_DELTA,
        KEY_SIZE,
        VALUE_SIZE,
        HEADER_COUNT,
        HEADER_NAME_SIZE,
        HEADER_VALUE_SIZE
    }

    private final Random random;
    private final long createdMs;
    private final List<String> faults = new ArrayList<>();
    private final int count;
    private int statedCount;
    private Field wrongField;
    /** −1 for all records. */
    private int wrongRecord;

    private LongUnaryOperator wrongValue;

    /** For one batch. */
    DamagedBatches(Random random, long createdMs) {
        this.random = random;
        this.createdMs = createdMs;
        count = 1 + random.nextInt(6);
        statedCount = count;
    }

    ByteBuffer batch(Compression codec) throws IOException {
        if (random.nextBoolean()) {
            chooseWrongField();
        }
        var records = new ByteArrayOutputStream();
        for (int i = 0; i < count; i++) {
            writeRecord(i, records);
        }
        var content = random.nextInt(3) == 0 ? damaged(records.toByteArray()) : records.toByteArray();
        var frame = new ByteArrayOutputStream();
        try (var out = codec.compress(frame, codec.defaultLevel())) {
            out.write(content);
        }
        var batch = ByteBuffer.allocate(RecordBatch.HEADER_SIZE_BYTES + frame.size());
        batch.putLong(0)
                .putInt(batch.limit() - RecordBatch.LOG_OVERHEAD_BYTES)
                .putInt(RecordBatch.NO_LEADER_EPOCH)
                .put(RecordBatch.MAGIC)
                .putInt(0)
                .putShort(codec.id())
                .putInt(statedCount - 1)
                .putLong(createdMs)
                .putLong(createdMs + random.nextInt(count))
                .putLong(RecordBatch.NO_PRODUCER_ID)
                .putShort(RecordBatch.NO_PRODUCER_EPOCH)
                .putInt(RecordBatch.NO_SEQUENCE)
                .putInt(statedCount)
                .put(frame.toByteArray())
                .flip();
        return batch.putInt(CRC_AT, (int) new RecordBatch().wrap(batch, 0).computedCrc());
    }

    private void chooseWrongField() {
        wrongField = Field.values()[random.nextInt(Field.values().length)];
        wrongRecord = random.nextBoolean() ? -1 : random.nextInt(count);
        long[] values = wrongField == Field.TIMESTAMP_DELTA
                ? new long[] {
                    createdMs,
                    5 * HOUR_MS,
                    -5 * HOUR_MS,
                    -createdMs,
                    -createdMs - 1,
                    -createdMs - 2,
                    Long.MAX_VALUE,
                    Long.MIN_VALUE
                }
                : new long[] {0, 1, -1, -2, 50, 1 << 20, Integer.MIN_VALUE, 1L << 40};
        boolean isAdded = random.nextBoolean();
        long value = values[random.nextInt(values.length)];
        wrongValue = right -> isAdded ? right + value : value;
        faults.add(wrongField + (isAdded ? " + " : " = ") + value + " in record " + wrongRecord);
    }

    private void writeRecord(int index, ByteArrayOutputStream records) {
        var body = new ByteArrayOutputStream();
        body.write((int) value(Field.ATTRIBUTES, index, 0));
        writeVarlong(value(Field.TIMESTAMP_DELTA, index, index), body);
        writeVarlong(value(Field.OFFSET_DELTA, index, index), body);
        writeBytes(Field.KEY_SIZE, index, random.nextInt(30) - 1, body);
        // Some values are longer than a block of any codec.
        writeBytes(Field.VALUE_SIZE, index, random.nextInt(random.nextInt(60) == 0 ? 150_000 : 30) - 1, body);
        int headers = random.nextInt(3);
        writeVarlong(value(Field.HEADER_COUNT, index, headers), body);
        for (int i = 0; i < headers; i++) {
            writeBytes(Field.HEADER_NAME_SIZE, index, random.nextInt(5), body);
            writeBytes(Field.HEADER_VALUE_SIZE, index, random.nextInt(5) - 1, body);
        }
        writeVarlong(value(Field.SIZE, index, body.size()), records);
        records.writeBytes(body.toByteArray());
    }

    private long value(Field field, int index, long right) {
        return field == wrongField && (wrongRecord < 0 || wrongRecord == index) ? wrongValue.applyAsLong(right) : right;
    }

    private void writeBytes(Field size, int index, int sizeBytes, ByteArrayOutputStream out) {
        writeVarlong(value(size, index, sizeBytes), out);
        for (int i = 0; i < sizeBytes; i++) {
            out.write('a' + random.nextInt(4));
        }
    }

    private static void writeVarlong(long value, ByteArrayOutputStream out) {
        long rest = value << 1 ^ value >> 63;
        for (; (rest & ~0x7fL) != 0; rest >>>= 7) {
            out.write((int) (rest | 0x80));
        }
        out.write((int) rest);
    }

    private byte[] damaged(byte[] content) {
        int at = random.nextInt(content.length);
        switch (random.nextInt(5)) {
            case 0 -> {
                faults.add("cut off at " + at);
                return Arrays.copyOf(content, at);
            }
            case 1 -> {
                faults.add("zeros at the end");
                return Arrays.copyOf(content, content.length + 1 + random.nextInt(10));
            }
            case 2 -> {
                statedCount += random.nextBoolean() ? 1 : -1;
                faults.add(statedCount + " records stated");
            }
            case 3 -> {
                faults.add("a bit flipped at " + at);
                content[at] ^= (byte) (1 << random.nextInt(Byte.SIZE));
            }
            default -> {
                faults.add("a byte replaced at " + at);
                content[at] = (byte) random.nextInt();
            }
        }
        return content;
    }

    @Override
    public String toString() {
        return count + " records, " + faults;
    }
}
