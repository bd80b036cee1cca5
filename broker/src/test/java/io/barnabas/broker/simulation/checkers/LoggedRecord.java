package io.barnabas.broker.simulation.checkers;

import io.barnabas.broker.simulation.clients.RecordFormat;
import io.barnabas.protocol.record.Record;
import io.barnabas.protocol.record.RecordBatch;

/** A committed record of a {@link CommittedLog}, with what has become of it. */
public final class LoggedRecord {
    enum State {
        /** Without a transaction, or of a committed one. */
        VISIBLE,
        OPEN,
        ABORTED,
        /** A loss may have taken the marker of its transaction, which can then end either way. */
        IN_DOUBT,
        MARKER
    }

    final long offset;
    /** Null for a marker, like the key. */
    final String id;

    final String key;
    final boolean isTombstone;
    final long producerId;
    public final long timestampMs;
    State state;
    /** Null unless its transaction has ended. */
    LoggedRecord marker;
    /** Whether compaction may have removed it for a record that was lost afterwards. */
    boolean mayBeReplaced;
    /** When a consumer last asked for it and got it. */
    long shownMs = Long.MIN_VALUE;
    /** When a consumer first found that compaction had removed it. */
    long missedMs = Long.MAX_VALUE;

    LoggedRecord(RecordBatch batch, Record record) {
        offset = record.offset();
        id = batch.isControl() ? null : RecordFormat.idOf(record);
        key = batch.isControl() ? null : RecordFormat.text(record.key());
        isTombstone = record.value() == null;
        producerId = batch.producerId();
        timestampMs = record.timestamp();
        state = batch.isControl() ? State.MARKER : batch.isTransactional() ? State.OPEN : State.VISIBLE;
    }

    @Override
    public String toString() {
        return (isTombstone ? "the tombstone " : "") + id + (key == null ? "" : " with " + key) + " at " + offset + " ("
                + state + ")";
    }
}
