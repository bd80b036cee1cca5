package io.barnabas.storage.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;
import java.util.zip.CRC32C;

import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.record.Compression;
import io.barnabas.protocol.record.RecordBatch;
import io.barnabas.protocol.record.RecordBatchBuilder;
import io.barnabas.storage.file.RealDisk;
import io.barnabas.storage.store.LogStore;
import io.barnabas.storage.store.StoredLogs;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A batch of some kilobytes may contain more than fits into the memory. */
class DecompressionLimitsTest {
    private static final long NOW = 1_000_000;
    private static final int CRC_AT = 17;
    private static final int ATTRIBUTES_AT = 21;
    private static final int LAST_OFFSET_DELTA_AT = 23;
    private static final int COUNT_AT = 57;

    @TempDir
    Path directory;

    private LogStore store;

    @AfterEach
    void close() {
        if (store != null) {
            store.abandon();
        }
    }

    private AppendResult.Rejected rejected(LogConfig config, ByteBuffer batch) throws IOException {
        store = StoredLogs.open(new RealDisk(), config, directory);
        var log = store.create(StoredLogs.partition(0), config);
        return assertInstanceOf(AppendResult.Rejected.class, log.append(batch, 5, AppendOrigin.CLIENT, NOW));
    }

    private static RecordBatchBuilder compressed() {
        return new RecordBatchBuilder().compression(Compression.ZSTD);
    }

    @Test
    void aRecordThatCannotBeCompressedAgainIsRejected() throws IOException {
        int sizeBytes = (int) Math.min(1 << 30, Runtime.getRuntime().maxMemory() / 16);
        var config =
                LogConfig.builder().compression(Optional.of(Compression.SNAPPY)).build();
        // The first record does not have the base timestamp, so all records must be encoded again.
        var batch = compressed().deleteHorizon(NOW - 1).append(NOW, null, new byte[sizeBytes]);
        assertEquals(ErrorCode.INVALID_RECORD, rejected(config, batch.build()).error());
    }

    @Test
    @Tag("slow")
    void aPlainlyEncodedRecordIsCompressedAgainWhateverItsSize() throws IOException {
        int sizeBytes = (int) Math.min(1 << 29, Runtime.getRuntime().maxMemory() / 16);
        var config = LogConfig.builder()
                .compression(Optional.of(Compression.GZIP))
                .compressionLevel(6)
                .build();
        store = StoredLogs.open(new RealDisk(), config, directory);
        var log = store.create(StoredLogs.partition(0), config);
        var batch = compressed().append(NOW, null, new byte[sizeBytes]).build();
        assertInstanceOf(AppendResult.Appended.class, log.append(batch, 5, AppendOrigin.CLIENT, NOW));
        var stored = new RecordBatch().wrap(StoredLogs.batches(log, 0, 1 << 20).get(0), 0);
        assertEquals(Compression.GZIP, stored.compression());
        try (var records = stored.cursor()) {
            assertTrue(records.advance());
            assertEquals(sizeBytes, records.value().remaining());
        }
    }

    @Test
    void theSizeOfABatchIsKnownEvenIfItIsTooLarge() throws IOException {
        var value = new byte[2 << 20];
        var config =
                LogConfig.builder().compression(Optional.of(Compression.NONE)).build();
        var rejected = rejected(
                config,
                compressed().append(NOW, null, value).append(NOW, null, value).build());
        assertEquals(ErrorCode.MESSAGE_TOO_LARGE, rejected.error());
        int sizeBytes = new RecordBatchBuilder()
                .append(NOW, null, value)
                .append(NOW, null, value)
                .build()
                .remaining();
        assertTrue(rejected.message().startsWith("Message batch size is " + sizeBytes + " bytes"), rejected.message());
    }

    /** It is rejected anyway, and could take gigabytes. */
    @Test
    void aBatchThatIsTooLargeIsNotBuilt() throws AppendValidator.Rejection {
        var batch = new RecordBatch()
                .wrap(compressed().append(NOW, null, new byte[2 << 20]).build(), 0);
        var rebuilt = Recompression.rebuild(batch, Compression.NONE, 0, 5, LogConfig.DEFAULTS, NOW);
        assertTrue(rebuilt.finish() > 2 << 20);
        assertThrows(IllegalStateException.class, rebuilt::build);
    }

    @Test
    void onlyTheFirstInvalidRecordsAreNamed() throws IOException {
        int count = RecordChecks.MAX_ERRORS + 10;
        var batch = compressed();
        for (int i = 0; i < count; i++) {
            batch.append(NOW, (byte[]) null, null);
        }
        var rejected = rejected(LogConfig.builder().compact(true).build(), batch.build());
        assertEquals(RecordChecks.MAX_ERRORS, rejected.recordErrors().size());
        assertTrue(rejected.message().contains("due to " + count + " record errors in total"), rejected.message());
    }

    /** It took minutes to read them. */
    @Test
    void aSmallBatchCannotHaveBillionsOfRecords() throws IOException {
        var batch = compressed().append(NOW, null, new byte[10]).build();
        batch.putInt(LAST_OFFSET_DELTA_AT, Integer.MAX_VALUE - 1).putInt(COUNT_AT, Integer.MAX_VALUE);
        var crc = new CRC32C();
        crc.update(batch.slice(ATTRIBUTES_AT, batch.limit() - ATTRIBUTES_AT));
        batch.putInt(CRC_AT, (int) crc.getValue());
        var rejected = rejected(LogConfig.DEFAULTS, batch);
        assertEquals(ErrorCode.INVALID_RECORD, rejected.error());
        assertTrue(rejected.message().contains("cannot have " + Integer.MAX_VALUE + " records"), rejected.message());
    }
}
