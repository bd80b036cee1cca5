package io.barnabas.broker.client.consumer;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;

import io.barnabas.protocol.message.FetchResponse.AbortedTransaction;
import io.barnabas.protocol.record.ControlRecordType;
import io.barnabas.protocol.record.RecordBatch;

/** The aborted transactions among the records of one response. */
public final class AbortedTransactions {
    private final Queue<AbortedTransaction> ahead = new ArrayDeque<>();
    private final Set<Long> producers = new HashSet<>();

    public AbortedTransactions(List<AbortedTransaction> transactions) {
        if (transactions != null) {
            transactions.stream()
                    .sorted(Comparator.comparingLong(AbortedTransaction::firstOffset))
                    .forEach(ahead::add);
        }
    }

    /** Whether a batch belongs to an aborted transaction. The batches must be given in order. */
    public boolean hides(RecordBatch batch) {
        while (!ahead.isEmpty() && ahead.element().firstOffset() <= batch.lastOffset()) {
            producers.add(ahead.remove().producerId());
        }
        if (batch.isControl() && producers.contains(batch.producerId())) {
            for (var marker : batch.records()) {
                if (ControlRecordType.of(marker.key()) == ControlRecordType.ABORT) {
                    producers.remove(batch.producerId());
                }
            }
        }
        return batch.isTransactional() && producers.contains(batch.producerId());
    }
}
