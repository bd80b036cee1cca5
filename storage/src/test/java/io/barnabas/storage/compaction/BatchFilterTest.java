package io.barnabas.storage.compaction;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;

import io.barnabas.protocol.record.Compression;
import io.barnabas.protocol.record.RecordBatch;
import io.barnabas.protocol.record.RecordBatchBuilder;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

class BatchFilterTest {
    private static final byte[] KEY = {1};

    private static int recordsAfter(RecordBatch batch, int maxHeldBytes) throws IOException {
        var latest = new OffsetMap(10, 10, offset -> {});
        latest.put(ByteBuffer.wrap(KEY), batch.lastOffset());
        latest.seenUpTo(batch.lastOffset());
        var filter = new BatchFilter(
                latest,
                ReplacedOffsets.unknown(),
                new CleanedTransactions(),
                Map.of(),
                RemovalLimit.UNLIMITED,
                100,
                0,
                0,
                0,
                maxHeldBytes);
        var kept = filter.filter(batch);
        var bytes = ByteBuffer.allocate(kept.sizeBytes());
        kept.writeTo(bytes::put);
        return new RecordBatch().wrap(bytes, 0).count();
    }

    @Test
    void aDeleteHorizonThatHasOverflowedIsSetAgain() throws IOException {
        var tombstone = new RecordBatchBuilder().deleteHorizon(-5).append(0, KEY, null);
        assertEquals(1, recordsAfter(new RecordBatch().wrap(tombstone.build(), 0), 300_000));
    }

    /** A compressed batch may contain more than the whole heap. */
    @Test
    void aBatchThatDoesNotFitIntoTheMemoryIsFilteredToo() throws IOException {
        var batch = new RecordBatch()
                .wrap(
                        new RecordBatchBuilder()
                                .compression(Compression.ZSTD)
                                .append(0, KEY, new byte[100_000])
                                .append(0, KEY, new byte[100_000])
                                .build(),
                        0);
        assertEquals(1, recordsAfter(batch, 300_000));
        assertEquals(1, recordsAfter(batch, 0));
    }
}
