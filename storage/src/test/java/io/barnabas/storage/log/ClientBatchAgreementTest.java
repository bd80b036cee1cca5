package io.barnabas.storage.log;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;

import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.record.RecordBatch;
import io.barnabas.storage.file.RealDisk;
import io.barnabas.storage.store.StoredLogs;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.storage.internals.log.RecordValidationException;
import org.apache.kafka.storage.internals.log.UnifiedLog;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static io.barnabas.storage.log.Batches.record;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

/**
 * Clients send batches with wrong headers. Our log must return the same errors as Apache Kafka's log, or correct the
 * headers in the same way and store the same bytes.
 */
class ClientBatchAgreementTest {
    private static final int CRC_AT = 17;
    private static final int ATTRIBUTES_AT = 21;
    private static final int LAST_OFFSET_DELTA_AT = 23;
    private static final int BASE_TIMESTAMP_AT = 27;
    private static final int MAX_TIMESTAMP_AT = 35;
    private static final int PRODUCER_ID_AT = 43;
    private static final int PRODUCER_EPOCH_AT = 51;
    private static final int BASE_SEQUENCE_AT = 53;
    private static final int COUNT_AT = 57;

    private static final long HOUR_MS = 3_600_000;

    @TempDir
    Path directory;

    private final long nowMs = System.currentTimeMillis();

    private ByteBuffer batch(Compression codec) {
        return Batches.of(
                codec,
                record(nowMs - 3_000, "a", "value ".repeat(20)),
                record(nowMs - 1_000, "b", "value ".repeat(20)),
                record(nowMs - 2_000, "c", "value ".repeat(20)));
    }

    private Map<String, Consumer<ByteBuffer>> timestamps() {
        var all = new LinkedHashMap<String, Consumer<ByteBuffer>>();
        all.put("unchanged", batch -> {});
        long[] largest = {
            -1,
            0,
            nowMs / 1_000,
            nowMs * 1_000,
            nowMs - 3_001,
            nowMs - 3_000,
            nowMs,
            nowMs - 2 * HOUR_MS,
            nowMs + HOUR_MS / 2,
            nowMs + 2 * HOUR_MS,
            Long.MIN_VALUE,
            Long.MAX_VALUE
        };
        for (long timestamp : largest) {
            all.put(
                    "largest timestamp now + " + (timestamp - nowMs),
                    batch -> batch.putLong(MAX_TIMESTAMP_AT, timestamp));
        }
        for (long timestamp : new long[] {-1, 0, nowMs / 1_000, nowMs - 2 * HOUR_MS, nowMs + 2 * HOUR_MS}) {
            all.put(
                    "base timestamp now + " + (timestamp - nowMs),
                    batch -> batch.putLong(BASE_TIMESTAMP_AT, timestamp));
        }
        return all;
    }

    private static Map<String, Consumer<ByteBuffer>> otherFields() {
        var all = new LinkedHashMap<String, Consumer<ByteBuffer>>();
        for (int bit = 0; bit < Short.SIZE; bit++) {
            int flip = 1 << bit;
            all.put(
                    "attribute bit " + bit,
                    batch -> batch.putShort(ATTRIBUTES_AT, (short) (batch.getShort(ATTRIBUTES_AT) ^ flip)));
        }
        for (int count : new int[] {-1, 0, 1, 2, 4, Integer.MAX_VALUE}) {
            all.put("count " + count, batch -> batch.putInt(COUNT_AT, count));
            all.put("last offset delta " + count, batch -> batch.putInt(LAST_OFFSET_DELTA_AT, count));
        }
        all.put("one record too many", batch -> batch.putInt(COUNT_AT, 4).putInt(LAST_OFFSET_DELTA_AT, 3));
        all.put("one record too few", batch -> batch.putInt(COUNT_AT, 2).putInt(LAST_OFFSET_DELTA_AT, 1));
        all.put("producer without epoch and sequence", batch -> batch.putLong(PRODUCER_ID_AT, 7));
        all.put("producer without epoch", batch -> batch.putLong(PRODUCER_ID_AT, 8)
                .putInt(BASE_SEQUENCE_AT, 0));
        all.put("producer without sequence", batch -> batch.putLong(PRODUCER_ID_AT, 9)
                .putShort(PRODUCER_EPOCH_AT, (short) 0));
        all.put("sequence without producer", batch -> batch.putInt(BASE_SEQUENCE_AT, 5));
        all.put("epoch without producer", batch -> batch.putShort(PRODUCER_EPOCH_AT, (short) 5));
        all.put("producer -2", batch -> batch.putLong(PRODUCER_ID_AT, -2).putInt(BASE_SEQUENCE_AT, -2));
        all.put("base offset", batch -> batch.putLong(0, 1));
        all.put("leader epoch", batch -> batch.putInt(12, 99));
        return all;
    }

    @Test
    void wrongTimestampsAreCorrectedAsInKafka() throws Exception {
        compare("create", Map.of(), LogConfig.DEFAULTS, timestamps());
    }

    @Test
    void otherWrongFieldsAreHandledAsInKafka() throws Exception {
        compare("fields", Map.of(), LogConfig.DEFAULTS, otherFields());
    }

    private void compare(
            String name, Map<String, String> kafkas, LogConfig config, Map<String, Consumer<ByteBuffer>> changes)
            throws Exception {
        var differences = new ArrayList<String>();
        try (var kafka = new KafkaLogs()) {
            var theirs = kafka.open(directory.resolve("kafka-" + name).resolve("topic-0"), kafkas, true);
            var store = StoredLogs.open(new RealDisk(), config, directory.resolve("ours-" + name));
            var ours = store.create(StoredLogs.partition(0), config);
            for (var codec : List.of("none", "gzip", "snappy", "lz4", "zstd")) {
                for (var change : changes.entrySet()) {
                    var batch = batch(Compression.of(codec).build());
                    change.getValue().accept(batch);
                    seal(batch);
                    var expected = theirs(theirs, batch);
                    var actual = ours(ours, batch);
                    if (!expected.equals(actual) && !isKnown(expected, actual)) {
                        differences.add(
                                codec + ", " + change.getKey() + "\n  Kafka " + expected + "\n  ours  " + actual);
                    }
                }
            }
            theirs.close();
            store.abandon();
        }
        assertEquals(List.of(), differences, () -> String.join("\n", differences));
    }

    /** Kafka has no error code for the exceptions of its decompressors. */
    private static boolean isKnown(String theirs, String ours) {
        return theirs.equals(Errors.UNKNOWN_SERVER_ERROR.name()) && ours.equals(ErrorCode.INVALID_RECORD.name());
    }

    @Test
    void aBatchThatCannotBeDecompressedIsRejectedWithTheReason() throws Exception {
        var store = StoredLogs.open(new RealDisk(), LogConfig.DEFAULTS, directory);
        var log = store.create(StoredLogs.partition(0), LogConfig.DEFAULTS);
        var batch = batch(Compression.gzip().build());
        batch.put(RecordBatch.HEADER_SIZE_BYTES, "not gzip data".getBytes());
        seal(batch);
        var rejected = assertInstanceOf(AppendResult.Rejected.class, log.append(batch, 3, AppendOrigin.CLIENT, nowMs));
        assertEquals(ErrorCode.INVALID_RECORD, rejected.error());
        assertEquals(
                "Cannot decompress the records: Not in GZIP format. No consumer could read this batch of topic partition"
                        + " topic-0: check the producer's client library and its compression.",
                rejected.message());
        store.abandon();
    }

    /** Otherwise a batch of a few bytes could use up two billion offsets of a partition. */
    @Test
    void aBatchCannotHaveMoreOffsetsThanItHasRoomForRecords() throws Exception {
        var store = StoredLogs.open(new RealDisk(), LogConfig.DEFAULTS, directory);
        var log = store.create(StoredLogs.partition(0), LogConfig.DEFAULTS);
        for (var codec : List.of("none", "gzip", "snappy", "lz4", "zstd")) {
            var batch = batch(Compression.of(codec).build());
            batch.putInt(COUNT_AT, Integer.MAX_VALUE).putInt(LAST_OFFSET_DELTA_AT, Integer.MAX_VALUE - 1);
            seal(batch);
            assertEquals(ErrorCode.INVALID_RECORD.name(), ours(log, batch), codec);
        }
        store.abandon();
    }

    private static void seal(ByteBuffer batch) {
        batch.putInt(CRC_AT, (int) new RecordBatch().wrap(batch, 0).computedCrc());
    }

    /**
     * Returns the error, or the stored bytes. The base offset is left out, because it depends on the batches before.
     */
    private static String theirs(UnifiedLog log, ByteBuffer batch) throws Exception {
        long end = log.logEndOffset();
        try {
            KafkaLogs.append(log, batch, 3, false);
        } catch (RecordValidationException e) {
            return Errors.forException(e.invalidException()).name();
        } catch (RuntimeException e) {
            return Errors.forException(e).name();
        }
        return stored(KafkaLogs.batches(log, end));
    }

    private String ours(PartitionLog log, ByteBuffer batch) throws Exception {
        long end = log.view().logEndOffset();
        var result = log.append(batch, 3, AppendOrigin.CLIENT, nowMs);
        return result instanceof AppendResult.Rejected rejected
                ? rejected.error().name()
                : stored(StoredLogs.batches(log, end, 1 << 20));
    }

    private static String stored(List<ByteBuffer> batches) {
        return batches.stream().map(ClientBatchAgreementTest::hex).collect(Collectors.joining());
    }

    /** Returns all bytes except the base offset. */
    private static String hex(ByteBuffer batch) {
        var bytes = new byte[batch.limit() - Long.BYTES];
        batch.get(Long.BYTES, bytes);
        return HexFormat.of().formatHex(bytes);
    }
}
