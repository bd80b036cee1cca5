package io.barnabas.broker.shard;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

import io.barnabas.broker.coordinator.CoordinatorRecord;
import io.barnabas.broker.coordinator.Shard;
import io.barnabas.protocol.record.RecordBatch;
import io.barnabas.protocol.record.RecordBatchBuilder;

/** Packs a coordinator's records into as few batches as their size allows. An instance packs once. */
final class Batches {
    private final Shard shard;
    private final int maxBytes;
    private final long nowMs;
    private final List<ByteBuffer> batches = new ArrayList<>(1);
    private RecordBatchBuilder builder = batch();
    private int sizeBytes = RecordBatch.HEADER_SIZE_BYTES;

    private Batches(Shard shard, int maxBytes, long nowMs) {
        this.shard = shard;
        this.maxBytes = maxBytes;
        this.nowMs = nowMs;
    }

    /** @param maxBytes the log's limit for a batch; a larger atomic unit gets its own batch, which the log rejects */
    static List<ByteBuffer> pack(Shard shard, List<Outbox.Unit> units, int maxBytes, long nowMs) {
        var batches = new Batches(shard, maxBytes, nowMs);
        for (var unit : units) {
            batches.add(unit);
        }
        batches.end();
        return batches.batches;
    }

    /** One batch with all these records, which belong to a producer's transaction. */
    static ByteBuffer inTransaction(
            Shard shard, TransactionalProducer producer, List<CoordinatorRecord> records, long nowMs) {
        var builder = new RecordBatchBuilder()
                .producer(producer.id(), producer.epoch(), 0)
                .transactional();
        for (var record : records) {
            append(shard, record, nowMs, builder);
        }
        return builder.build();
    }

    private void add(Outbox.Unit unit) {
        var records = unit.records();
        if (unit.atomic()) {
            int unitBytes = 0;
            for (int i = 0; i < records.size(); i++) {
                unitBytes += records.get(i).sizeBytes();
            }
            makeRoom(unitBytes);
        }
        for (int i = 0; i < records.size(); i++) {
            var record = records.get(i);
            if (!unit.atomic()) {
                makeRoom(record.sizeBytes());
            }
            append(shard, record, nowMs, builder);
        }
    }

    private void makeRoom(int bytes) {
        if (builder.count() > 0 && sizeBytes + bytes > maxBytes) {
            end();
            builder = batch();
            sizeBytes = RecordBatch.HEADER_SIZE_BYTES;
        }
        sizeBytes += bytes;
    }

    private static void append(Shard shard, CoordinatorRecord record, long nowMs, RecordBatchBuilder builder) {
        builder.append(nowMs, record.encodedKey(), record.encodedValue(), OwnerHeader.of(shard.ownerOf(record)));
        record.dropEncoding();
    }

    private void end() {
        if (builder.count() > 0) {
            batches.add(builder.build());
        }
    }

    /** The batch has no producer, but its records have sequence numbers, as in the batches of Kafka's coordinators. */
    private static RecordBatchBuilder batch() {
        return new RecordBatchBuilder().producer(RecordBatch.NO_PRODUCER_ID, RecordBatch.NO_PRODUCER_EPOCH, 0);
    }
}
