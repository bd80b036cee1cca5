package io.barnabas.storage.producer;

import java.nio.file.Path;

import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.record.EndTransactionMarker;
import io.barnabas.protocol.record.RecordBatch;
import io.barnabas.protocol.record.RecordBatchBuilder;
import io.barnabas.storage.file.RealDisk;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

class LateDuplicateTest {
    private static final short EPOCH = 0;

    @Test
    void aBatchOfTheLastTransactionDoesNotBlockTheNextOne(@TempDir Path directory) {
        var ledger =
                new ProducerLedger(new RealDisk(), directory, new TopicPartition("t", 0), ProducerSettings.DEFAULT);
        ledger.update(batch(0, 0));
        var marker = new RecordBatch().wrap(new EndTransactionMarker(true, 0).toBatch(1, EPOCH, 1_000), 0);
        marker.baseOffset(1);
        ledger.update(marker);

        long late = ledger.startVerification(1, EPOCH, 0, false, 1_000);
        assertInstanceOf(ProducerCheck.Duplicate.class, ledger.checkClient(batch(2, 0), late));

        long guard = ledger.startVerification(1, EPOCH, 1, false, 1_000);
        assertEquals(ProducerCheck.ACCEPT, ledger.checkClient(batch(2, 1), guard));
    }

    private static RecordBatch batch(long offset, int sequence) {
        var bytes = new RecordBatchBuilder()
                .baseOffset(offset)
                .producer(1, EPOCH, sequence)
                .transactional()
                .append(1_000, null, new byte[1])
                .build();
        return new RecordBatch().wrap(bytes, 0);
    }
}
