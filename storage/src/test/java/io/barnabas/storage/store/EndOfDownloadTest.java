package io.barnabas.storage.store;

import java.io.IOException;
import java.util.List;

import io.barnabas.protocol.record.RecordBatch;
import io.barnabas.storage.log.AppendOrigin;
import io.barnabas.storage.log.LogConfig;
import io.barnabas.storage.log.TieredStart;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** The uploads of a compacted log end in a gap if records that were never uploaded have replaced their last ones. */
class EndOfDownloadTest extends InjuredLogFixture {
    @BeforeEach
    void downloadOneRecord() throws IOException {
        log.reconfigure(LogConfig.builder().compact(true).build());
        new TieredStart(log).beginDownload(0, NOW);
        StoredLogs.append(log, batch().putInt(12, 1), 1, AppendOrigin.REPLICATION, NOW);
    }

    private List<String> batches() throws IOException {
        return StoredLogs.batches(log, 0, 1_000).stream()
                .map(bytes -> new RecordBatch().wrap(bytes, 0))
                .map(batch -> batch.count() + " up to " + batch.nextOffset() + " in " + batch.partitionLeaderEpoch())
                .toList();
    }

    /** A follower that cannot reach the log end never joins the ISR, and so no producer can move that end. */
    @Test
    void aBatchWithoutRecordsLeadsReadersToTheLogEnd() throws IOException {
        new TieredStart(log).endDownload(5, 3, NOW);

        assertEquals(5, log.view().logEndOffset());
        assertEquals(List.of("1 up to 1 in 1", "0 up to 5 in 3"), batches());
    }

    @Test
    void withoutAGapNothingIsAdded() throws IOException {
        new TieredStart(log).endDownload(1, 1, NOW);

        assertEquals(List.of("1 up to 1 in 1"), batches());
    }
}
