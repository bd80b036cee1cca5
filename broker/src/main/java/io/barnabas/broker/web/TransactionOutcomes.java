package io.barnabas.broker.web;

import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

import io.barnabas.broker.client.consumer.AbortedTransactions;
import io.barnabas.protocol.record.ControlRecordType;
import io.barnabas.protocol.record.RecordBatch;

/**
 * Finds out what has become of the transactions of some records. Below the last stable offset, a Fetch response lists
 * the aborted ones. Above it, a transaction is open, or it has ended behind an open one, and then only its marker tells
 * how.
 */
final class TransactionOutcomes {
    /** What has become of a transaction. */
    enum State {
        COMMITTED,
        ABORTED,
        OPEN,
        /** The budget has ended, or the leader did not answer. */
        UNKNOWN;

        String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private final TopicLogs logs;
    private final ReadBudget budget;
    private final IdentityHashMap<ShownRecord, State> states = new IdentityHashMap<>();

    private TransactionOutcomes(TopicLogs logs, ReadBudget budget) {
        this.logs = logs;
        this.budget = budget;
    }

    /** Describes records, each with the state of its transaction. */
    static List<Map<String, Object>> describe(TopicLogs logs, List<ShownRecord> records, ReadBudget.Limits limits) {
        var transactions = new TransactionOutcomes(logs, new ReadBudget(limits));
        records.stream()
                .filter(ShownRecord::isTransactional)
                .sorted(Comparator.comparingLong(ShownRecord::offset))
                .collect(Collectors.groupingBy(ShownRecord::partition))
                .forEach(transactions::decide);
        return records.stream()
                .map(record -> record.describe(
                        record.isTransactional() ? transactions.states.getOrDefault(record, State.UNKNOWN) : null))
                .toList();
    }

    /** Each of the three steps removes the records that it has decided from the list. */
    private void decide(int partition, List<ShownRecord> undecided) {
        decideStable(partition, undecided);
        decideOpen(partition, undecided);
        decideByMarkers(partition, undecided);
    }

    private void decideStable(int partition, List<ShownRecord> undecided) {
        while (!undecided.isEmpty() && !budget.isSpent()) {
            var data = logs.fetch(Map.of(partition, undecided.get(0).offset()), budget.fetchBytes(), true)
                    .get(partition);
            var batches = data == null ? List.<RecordBatch>of() : TopicLogs.batches(data);
            if (batches.isEmpty()) {
                return;
            }
            var aborted = new AbortedTransactions(data.abortedTransactions());
            for (var batch : batches) {
                budget.use(batch.sizeBytes());
                var state = aborted.hides(batch) ? State.ABORTED : State.COMMITTED;
                while (!undecided.isEmpty() && undecided.get(0).offset() <= batch.lastOffset()) {
                    var record = undecided.remove(0);
                    // Compaction may have removed the record meanwhile.
                    states.put(record, record.offset() >= batch.baseOffset() ? state : State.UNKNOWN);
                }
            }
        }
    }

    private void decideOpen(int partition, List<ShownRecord> undecided) {
        if (undecided.isEmpty() || budget.isSpent()) {
            return;
        }
        for (var producer : logs.openTransactions(partition)) {
            settle(undecided, producer.producerId(), producer.currentTxnStartOffset(), PageCursor.END, State.OPEN);
        }
    }

    private void decideByMarkers(int partition, List<ShownRecord> undecided) {
        long offset = 0;
        while (!undecided.isEmpty() && !budget.isSpent()) {
            offset = Math.max(offset, undecided.get(0).offset());
            var data = logs.fetch(Map.of(partition, offset), budget.fetchBytes(), false)
                    .get(partition);
            var batches = data == null ? List.<RecordBatch>of() : TopicLogs.batches(data);
            if (batches.isEmpty()) {
                return;
            }
            for (var batch : batches) {
                budget.use(batch.sizeBytes());
                if (batch.isControl()) {
                    settle(undecided, batch.producerId(), PageCursor.START, batch.baseOffset(), outcome(batch));
                }
                offset = batch.nextOffset();
            }
        }
    }

    private static State outcome(RecordBatch marker) {
        var state = State.UNKNOWN;
        for (var record : marker.records()) {
            state = switch (ControlRecordType.of(record.key())) {
                case COMMIT -> State.COMMITTED;
                case ABORT -> State.ABORTED;
                default -> State.UNKNOWN;
            };
        }
        return state;
    }

    /** Decides the records of one producer from one offset up to another. */
    private void settle(List<ShownRecord> undecided, long producer, long from, long to, State state) {
        for (var each = undecided.iterator(); each.hasNext(); ) {
            var record = each.next();
            if (record.transactionProducer() == producer && record.offset() >= from && record.offset() < to) {
                states.put(record, state);
                each.remove();
            }
        }
    }
}
