package io.barnabas.broker.registry.store;

import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;

import io.barnabas.broker.registry.state.IdRecords;
import io.barnabas.broker.registry.state.RegistryRecord;
import io.barnabas.protocol.record.RecordBatch;
import io.barnabas.protocol.record.RecordBatchBuilder;

/** The records of one append, and the log as it will be after them. */
final class DecisionBatch {
    /** The most that the lengths, deltas and attributes of a record take. */
    private static final int RECORD_OVERHEAD_BYTES = 24;

    private final CurrentLog base;
    private final long nowMs;
    private final RecordBatchBuilder builder = new RecordBatchBuilder();
    private ReplayedLog after;
    private long sizeBytes = RecordBatch.HEADER_SIZE_BYTES;

    DecisionBatch(CurrentLog base, long nowMs) {
        this.base = base;
        this.nowMs = nowMs;
        this.after = base.log();
    }

    /** As many as fit of the records that must come before the next write, because ids may have been lost. */
    static DecisionBatch ofSkippedIds(CurrentLog base, long nowMs) {
        var batch = new DecisionBatch(base, nowMs);
        var image = base.log().image();
        var ownership = base.leader().ownership();
        var due = new IdRecords.GapMarker(ownership.gapSeries().toString(), ownership.gaps());
        ToLongFunction<IdRecords.GapMarker> idsSince = applied -> ownership.idsToSkip(
                due.series().equals(applied.series()) ? ownership.gapSeries() : null, applied.gaps());
        if (ownership.isOurs() && idsSince.applyAsLong(IdRecords.markerIn(image)) > 0) {
            var records = new ArrayList<>(IdRecords.preserve(image));
            records.addAll(IdRecords.skip(image, ownership.reservedId(), idsSince, due));
            for (var record : records) {
                if (!batch.isEmpty() && !batch.hasRoomFor(List.of(record))) {
                    return batch;
                }
                batch.add(List.of(record));
            }
        }
        return batch;
    }

    boolean hasRoomFor(List<RegistryRecord> records) {
        long bytes = records.stream()
                .mapToLong(record -> sizeOf(record.keyBytes(), record.valueBytes()))
                .sum();
        return sizeBytes + bytes <= base.maxBatchBytes();
    }

    void add(List<RegistryRecord> records) {
        for (var record : records) {
            byte[] key = record.keyBytes();
            byte[] value = record.valueBytes();
            builder.append(nowMs, key, value);
            after = after.with(key, value, base.leader().epoch());
            sizeBytes += sizeOf(key, value);
        }
    }

    private static int sizeOf(byte[] key, byte[] value) {
        return RECORD_OVERHEAD_BYTES + key.length + (value == null ? 0 : value.length);
    }

    boolean isEmpty() {
        return after.offset() == base.log().offset();
    }

    long sizeBytes() {
        return sizeBytes;
    }

    ReplayedLog after() {
        return after;
    }

    byte[] build() {
        return ReplayedLog.bytesOf(builder.build());
    }
}
