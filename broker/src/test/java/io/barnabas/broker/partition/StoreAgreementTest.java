package io.barnabas.broker.partition;

import java.io.IOException;
import java.nio.file.Path;

import io.barnabas.protocol.record.RecordBatchBuilder;
import io.barnabas.protocol.tier.TierPointer;
import io.barnabas.storage.file.SimulatedDisk;
import io.barnabas.storage.log.AppendOrigin;
import io.barnabas.storage.log.LogConfig;
import io.barnabas.storage.log.PartitionLog;
import io.barnabas.storage.log.TieredRange;
import io.barnabas.storage.log.TieredStart;
import io.barnabas.storage.store.LogStore;
import io.barnabas.storage.store.StoredLogs;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class StoreAgreementTest {
    private static final long NOW = 1_000_000;

    private LogStore store;
    private PartitionLog log;

    /** Its only record is of leader epoch 1, and only the store has it. */
    @BeforeEach
    void createLog() throws IOException {
        var config = LogConfig.builder().build();
        store = StoredLogs.open(new SimulatedDisk(), config, Path.of("/a"));
        log = store.create(StoredLogs.partition(0), config);
        log.append(new RecordBatchBuilder().append(NOW, null, new byte[1]).build(), 1, AppendOrigin.CLIENT, NOW);
        log.advanceHighWatermark(1);
        new TieredStart(log).follow(new TieredRange(0, 1));
        assertEquals(1, log.deleteSegmentsUpTo(1, NOW));
    }

    @AfterEach
    void close() {
        store.abandon();
    }

    private boolean needsRestart(int uploadedEpoch) {
        var pointer = TierPointer.first("folder/", 0).endingWith("upload", 1, uploadedEpoch, 1, NOW);
        return new StoreAgreement(log, pointer).needsRestart();
    }

    @Test
    void anEmptyLogContinuesTheUploadsOfItsEpoch() {
        assertFalse(needsRestart(1));
    }

    /** Local retention has deleted records that an unclean election had replaced. */
    @Test
    void anEmptyLogDoesNotContinueTheUploadsOfALaterEpoch() {
        assertTrue(needsRestart(2));
    }
}
