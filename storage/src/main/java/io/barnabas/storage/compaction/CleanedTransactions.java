package io.barnabas.storage.compaction;

import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;

import io.barnabas.protocol.record.ControlRecordType;
import io.barnabas.protocol.record.RecordBatch;
import io.barnabas.storage.producer.AbortedTransaction;
import io.barnabas.storage.producer.TransactionIndex;

/**
 * Finds out, while a compaction reads a log, which batches belong to aborted transactions and which transaction markers
 * are no longer needed. Not thread-safe.
 */
final class CleanedTransactions {
    private static final class Aborted {
        final AbortedTransaction transaction;
        boolean hasData;

        Aborted(AbortedTransaction transaction) {
            this.transaction = transaction;
        }
    }

    private final PriorityQueue<AbortedTransaction> ahead =
            new PriorityQueue<>(Comparator.comparingLong(AbortedTransaction::firstOffset));
    private final Map<Long, Aborted> aborting = new HashMap<>();
    private final Set<Long> committing = new HashSet<>();
    private TransactionIndex kept;

    /** The same state, for a trial that writes nothing. */
    CleanedTransactions copy() {
        var copy = new CleanedTransactions();
        copy.ahead.addAll(ahead);
        copy.committing.addAll(committing);
        aborting.forEach((id, aborted) -> {
            var same = new Aborted(aborted.transaction);
            same.hasData = aborted.hasData;
            copy.aborting.put(id, same);
        });
        return copy;
    }

    /** Adds aborted transactions whose records may follow. A transaction may be added twice. */
    void expect(List<AbortedTransaction> aborted) {
        ahead.addAll(aborted);
    }

    /** Sets the transaction index of the new segment. It receives the aborted transactions whose markers are kept. Null for none. */
    void keepIn(TransactionIndex index) {
        kept = index;
    }

    private void reach(long offset) {
        while (!ahead.isEmpty() && ahead.peek().firstOffset() <= offset) {
            var transaction = ahead.poll();
            aborting.computeIfAbsent(transaction.producerId(), id -> new Aborted(transaction));
        }
    }

    /** Returns whether a data batch belongs to an aborted transaction. Must be called for every data batch. */
    boolean isAborted(RecordBatch batch) {
        reach(batch.lastOffset());
        if (!batch.isTransactional()) {
            return false;
        }
        var aborted = aborting.get(batch.producerId());
        if (aborted == null) {
            committing.add(batch.producerId());
            return false;
        }
        aborted.hasData = true;
        return true;
    }

    /**
     * Returns whether a transaction marker can be removed, because no records of its transaction are left. Must be
     * called for every control batch.
     */
    boolean isNeedless(RecordBatch batch) throws IOException {
        reach(batch.lastOffset());
        ControlRecordType type;
        try (var cursor = batch.cursor()) {
            if (!cursor.advance()) {
                return true;
            }
            type = ControlRecordType.of(cursor.key());
        }
        return switch (type) {
            case COMMIT -> !committing.remove(batch.producerId());
            case ABORT -> endAborted(batch.producerId());
            default -> false;
        };
    }

    private boolean endAborted(long producerId) throws IOException {
        var aborted = aborting.remove(producerId);
        if (aborted == null || !aborted.hasData) {
            return true;
        }
        if (kept != null) {
            kept.append(aborted.transaction);
        }
        return false;
    }
}
