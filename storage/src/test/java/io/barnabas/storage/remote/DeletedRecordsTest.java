package io.barnabas.storage.remote;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

import io.barnabas.harness.SeedRange;
import io.barnabas.protocol.record.Compression;
import io.barnabas.protocol.record.RecordBatch;
import io.barnabas.protocol.record.RecordBatchBuilder;
import io.barnabas.protocol.record.RecordBatches;
import io.barnabas.storage.repair.RangePiece;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Each part has one compressed batch of a committed transaction. The first half of the records is repaired. */
class DeletedRecordsTest {
    private static final int RECORDS = 200;
    private static final int RECORDS_A_PART = 5;

    private final Random random = new Random(SeedRange.single(1));
    private final List<Write> writes = Stream.generate(
                    () -> new Write((byte) random.nextInt(50), random.nextInt(4) == 0))
            .limit(RECORDS)
            .toList();

    private record Write(byte key, boolean deletes) {}

    @ParameterizedTest
    @ValueSource(longs = {1, 1_000, 1_000_000})
    void exactlyTheDeletedValuesGoWithAnyMemory(long heapBytes) throws IOException {
        var deleted = new DeletedRecords(this::partAt, batch -> true, 0, RECORDS / 2);
        deleted.search(RECORDS, heapBytes);

        var kept = new HashSet<Long>();
        for (int offset = 0; offset < RECORDS / 2; offset += RECORDS_A_PART) {
            for (var batch :
                    new RecordBatches(deleted.removeFrom(partAt(offset)).batches())) {
                assertTrue(batch.crcIsValid());
                assertFalse(batch.isTransactional() || batch.hasProducerId());
                batch.records().forEach(record -> kept.add(record.offset()));
            }
        }
        for (int offset = 0; offset < RECORDS / 2; offset++) {
            var write = writes.get(offset);
            assertEquals(
                    write.deletes || writes.lastIndexOf(new Write(write.key, true)) < offset,
                    kept.contains((long) offset),
                    "offset " + offset);
        }
    }

    @Test
    void whatNoReplicaMayHaveCompactedStaysAsItIs() throws IOException {
        var deleted = new DeletedRecords(this::partAt, batch -> false, 0, RECORDS / 2);
        deleted.search(RECORDS, 1_000);

        assertEquals(partAt(0), deleted.removeFrom(partAt(0)));
    }

    @Test
    void nothingIsOfferedBeforeAPartWhoseTombstonesAreLost() throws IOException {
        var deleted = new DeletedRecords(
                offset -> offset == 50 ? RangePiece.noneBefore(55) : partAt(offset), batch -> true, 0, RECORDS / 2);
        deleted.search(RECORDS, 1_000);

        assertEquals(RangePiece.noneBefore(55), deleted.removeFrom(partAt(0)));
        assertEquals(60, deleted.removeFrom(partAt(55)).endOffset());
    }

    @Test
    void aValueThatClaimsALaterOffsetStaysDeleted() throws IOException {
        assertEquals(1, recordsKept(claiming(0, 50, new byte[1]), claiming(1, 0, null)));
    }

    @Test
    void aTombstoneThatClaimsALaterOffsetDeletesNoLaterValue() throws IOException {
        assertEquals(2, recordsKept(claiming(0, 50, null), claiming(1, 0, new byte[1])));
    }

    private static int recordsKept(RangePiece... parts) throws IOException {
        var deleted = new DeletedRecords(offset -> parts[(int) offset], batch -> true, 0, parts.length);
        deleted.search(parts.length, 1_000);
        int kept = 0;
        for (var part : parts) {
            for (var batch : new RecordBatches(deleted.removeFrom(part).batches())) {
                kept += batch.count();
            }
        }
        return kept;
    }

    /** One uncompressed record, whose offset delta an append does not check. */
    private static RangePiece claiming(long offset, int delta, byte[] value) {
        var builder = new RecordBatchBuilder().baseOffset(offset);
        builder.append(1, new byte[1], value);
        // The delta follows the record's length, attributes and timestamp.
        var batch = builder.build().put(RecordBatch.HEADER_SIZE_BYTES + 3, (byte) (delta << 1));
        return new RangePiece(offset, offset + 1, batch, Long.MAX_VALUE);
    }

    private RangePiece partAt(long offset) {
        var batch = new RecordBatchBuilder()
                .compression(Compression.GZIP)
                .baseOffset(offset)
                .producer(1, (short) 0, (int) offset)
                .transactional();
        writes.subList((int) offset, (int) offset + RECORDS_A_PART)
                .forEach(write -> batch.append(1, new byte[] {write.key}, write.deletes ? null : new byte[1]));
        return new RangePiece(offset, offset + RECORDS_A_PART, batch.build(), Long.MAX_VALUE);
    }
}
