package io.barnabas.storage.log;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;

import io.barnabas.harness.SeedRange;
import io.barnabas.protocol.record.Compression;
import io.barnabas.protocol.record.RecordBatch;
import io.barnabas.protocol.record.TimestampType;
import io.barnabas.storage.file.RealDisk;
import io.barnabas.storage.store.StoredLogs;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.storage.internals.log.RecordValidationException;
import org.apache.kafka.storage.internals.log.UnifiedLog;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Appends batches with damaged records inside valid frames of each codec to our log and to Apache Kafka's. Both must
 * return the same error, or store the same. The differences that the docs list are in {@link #expected}.
 *
 * <p>{@code -Dseeds=N} tries N batches for each codec and topic, and {@code -Dseed=N} repeats one.
 */
@Tag("slow")
class DamagedRecordsAgreementTest {
    private static final SeedRange SEEDS = SeedRange.of(0, 400);
    private static final int LEADER_EPOCH = 3;
    private static final long HOUR_MS = 3_600_000;
    private static final String STORED = "stored";
    private static final String INVALID_RECORD = Errors.INVALID_RECORD.name();

    @TempDir
    Path directory;

    /** @param details the indexes of the invalid records, or what was stored */
    private record Outcome(String result, List<?> details) {}

    @Test
    void inATopicWithTheDefaults() throws Exception {
        compare(Map.of(), LogConfig.DEFAULTS);
    }

    @Test
    void inACompactedTopicWithoutOldRecords() throws Exception {
        compare(
                Map.of("cleanup.policy", "compact", "message.timestamp.before.max.ms", "" + HOUR_MS),
                LogConfig.builder().compact(true).timestampBeforeMaxMs(HOUR_MS).build());
    }

    @Test
    void inATopicWithAppendTimes() throws Exception {
        compare(
                Map.of("message.timestamp.type", "LogAppendTime"),
                LogConfig.builder().timestampType(TimestampType.LOG_APPEND_TIME).build());
    }

    @Test
    void inATopicWithItsOwnCodec() throws Exception {
        compare(
                Map.of("compression.type", "lz4"),
                LogConfig.builder()
                        .compression(Optional.of(Compression.LZ4))
                        .compressionLevel(Compression.LZ4.defaultLevel())
                        .build());
    }

    private void compare(Map<String, String> kafkas, LogConfig config) throws Exception {
        var differences = new ArrayList<String>();
        try (var kafka = new KafkaLogs()) {
            var theirs = kafka.open(directory.resolve("kafka").resolve("topic-0"), kafkas, true);
            var store = StoredLogs.open(new RealDisk(), config, directory.resolve("ours"));
            var ours = store.create(StoredLogs.partition(0), config);
            for (var codec : Compression.values()) {
                var results = new TreeMap<String, Integer>();
                for (long seed : SEEDS.stream().toArray()) {
                    // Close seeds would begin with similar numbers.
                    var random = new Random(new SplittableRandom(seed).nextLong());
                    long nowMs = System.currentTimeMillis();
                    var damage = new DamagedBatches(random, nowMs - 5_000);
                    var batch = damage.batch(codec);
                    boolean isRebuilt = config.compression().orElse(codec) != codec;
                    var kafkaOutcome = theirs(theirs, batch, isRebuilt);
                    var expected = expected(kafkaOutcome, batch);
                    var actual = ours(ours, batch, isRebuilt, nowMs);
                    results.merge(actual.result(), 1, Integer::sum);
                    if (!expected.equals(actual)) {
                        differences.add(codec + ", seed " + seed + ": " + damage + "\n  Kafka " + kafkaOutcome
                                + "\n  ours  " + actual);
                    }
                }
                assertTrue(
                        SeedRange.isOneChosen() || results.keySet().containsAll(Set.of(STORED, INVALID_RECORD)),
                        codec + ": " + results);
            }
            theirs.close();
            store.abandon();
        }
        assertEquals(0, differences.size(), () -> String.join("\n", differences));
    }

    /**
     * Kafka has no error code for some of the batches that it refuses. And it does not compare the stated size of a
     * compressed record with its fields, so it stores batches at which all of its consumers stop.
     */
    private static Outcome expected(Outcome kafkas, ByteBuffer batch) {
        boolean lacksCode = kafkas.result().equals(Errors.UNKNOWN_SERVER_ERROR.name());
        return lacksCode || !isReadableByKafkasConsumer(batch) ? new Outcome(INVALID_RECORD, List.of()) : kafkas;
    }

    private static boolean isReadableByKafkasConsumer(ByteBuffer batch) {
        try {
            KafkaLogs.records(batch).records().forEach(record -> {});
            return true;
        } catch (KafkaException | IllegalArgumentException | BufferUnderflowException | OutOfMemoryError e) {
            // The consumer allocates the stated size of a record before it reads it.
            return false;
        }
    }

    private static Outcome theirs(UnifiedLog log, ByteBuffer batch, boolean isRebuilt) throws Exception {
        long end = log.logEndOffset();
        try {
            KafkaLogs.append(log, batch, LEADER_EPOCH, false);
        } catch (RecordValidationException e) {
            return new Outcome(
                    Errors.forException(e.invalidException()).name(),
                    e.recordErrors().stream().map(error -> error.batchIndex).toList());
        } catch (RuntimeException | OutOfMemoryError e) {
            return new Outcome(Errors.forException(e).name(), List.of());
        }
        return stored(KafkaLogs.batches(log, end), isRebuilt);
    }

    private static Outcome ours(PartitionLog log, ByteBuffer batch, boolean isRebuilt, long nowMs) throws Exception {
        long end = log.view().logEndOffset();
        // Requests arrive in direct buffers.
        var direct = ByteBuffer.allocateDirect(batch.remaining())
                .put(batch.duplicate())
                .flip();
        if (log.append(direct, LEADER_EPOCH, AppendOrigin.CLIENT, nowMs) instanceof AppendResult.Rejected rejected) {
            return new Outcome(
                    rejected.error().name(),
                    rejected.recordErrors().stream()
                            .map(RecordError::batchIndex)
                            .toList());
        }
        return stored(StoredLogs.batches(log, end, 1 << 20), isRebuilt);
    }

    /**
     * Describes the one stored batch. It leaves out what may differ: the base offset, the time of the append, and how a
     * broker has compressed the records again.
     */
    private static Outcome stored(List<ByteBuffer> batches, boolean isRebuilt) {
        assertEquals(1, batches.size());
        var batch = new RecordBatch().wrap(batches.get(0), 0);
        assertTrue(batch.crcIsValid());
        boolean hasOwnTimes = batch.timestampType() == TimestampType.CREATE_TIME;
        var details = new ArrayList<Object>(List.of(
                batch.attributes(),
                batch.partitionLeaderEpoch(),
                batch.count(),
                batch.lastOffsetDelta(),
                batch.baseTimestamp(),
                hasOwnTimes ? batch.maxTimestamp() : 0));
        if (isRebuilt) {
            batch.baseOffset(0);
            KafkaLogs.records(batch.bytes())
                    .records()
                    .forEach(record -> details.add(Arrays.asList(
                            record.offset(),
                            record.timestamp(),
                            record.key(),
                            record.value(),
                            List.of(record.headers()))));
        } else {
            details.add(batch.bytes().position(RecordBatch.HEADER_SIZE_BYTES));
        }
        return new Outcome(STORED, details);
    }
}
