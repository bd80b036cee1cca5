package io.barnabas.broker.simulation.checkers;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

import io.barnabas.broker.simulation.clients.Target;
import io.barnabas.broker.simulation.machines.EventQueue;
import io.barnabas.broker.simulation.machines.SimulatedCluster;
import io.barnabas.protocol.TopicIdPartition;

/**
 * The transactions of all simulated producers, and the records that consumers with {@code read_committed} have read.
 * Checks that each transaction is visible as a whole or not at all, together with its offset.
 */
public final class TransactionHistory {
    public static final String STATE_TOPIC = "__transaction_state";

    private final List<Transaction> transactions = new ArrayList<>();
    private final Map<String, Transaction> byValue = new HashMap<>();
    private final Set<String> read = new HashSet<>();
    private final Set<String> whole = new HashSet<>();
    private final Map<String, Long> fetchedOffsets = new TreeMap<>();
    private final EventQueue events;
    private final Losses losses;
    private boolean mayHaveLost;

    public TransactionHistory(SimulatedCluster cluster) {
        events = cluster.events();
        losses = cluster.losses();
    }

    /** How a transaction ended, as far as its producer knows. */
    public enum Outcome {
        UNKNOWN,
        COMMITTED,
        ABORTED
    }

    /** One transaction, with the values of all records that its producer has sent. */
    public final class Transaction {
        private final String producer;
        private final int number;
        private final long producerId;
        private final long beganMs = events.nowMs();
        private final Set<TopicIdPartition> partitions = new HashSet<>();
        private final Set<CommittedLog> logs = new LinkedHashSet<>();
        private final Set<String> values = new HashSet<>();
        /** When all its markers were certainly committed. */
        private long finishedMs = Long.MAX_VALUE;
        /** −1 if it commits none. */
        private long offset = -1;

        private Outcome outcome = Outcome.UNKNOWN;

        private Transaction(String producer, long producerId, int number) {
            this.producerId = producerId;
            this.producer = producer;
            this.number = number;
        }

        public void sent(Target target, String value) {
            partitions.add(target.id());
            target.history().log().ifPresent(logs::add);
            values.add(value);
            byValue.put(value, this);
        }

        /** Called when the producer begins to commit an offset, which is higher than those of earlier transactions. */
        public void committedOffset(long offset) {
            this.offset = offset;
        }

        public void ended(Outcome outcome) {
            this.outcome = outcome;
        }

        private boolean isTouched() {
            return mayHaveLost
                    || losses.touch(
                            id -> partitions.contains(id)
                                    || id.topic().equals(STATE_TOPIC)
                                    || (offset >= 0 && id.topic().equals(GroupHistory.TOPIC)),
                            beganMs,
                            finishedMs);
        }

        private void checkMarkers() {
            for (var log : logs) {
                if (log.hasOpen(values) && !isTouched()) {
                    throw new AssertionError(this + " is finished, but " + log + " has not committed its marker");
                }
            }
        }

        /** Precondition: all records are known. */
        private boolean isCommitted() {
            return outcome == Outcome.UNKNOWN ? whole.containsAll(values) : outcome == Outcome.COMMITTED;
        }

        private void check() {
            if (losses.excuse("transactions", isTouched())) {
                return;
            }
            long visible = values.stream().filter(whole::contains).count();
            boolean right =
                    switch (outcome) {
                        case COMMITTED -> visible == values.size();
                        case ABORTED -> visible == 0;
                        case UNKNOWN -> visible == 0 || visible == values.size();
                    };
            if (!right) {
                throw new AssertionError(visible + " of " + values.size() + " records of " + this
                        + " are visible. Its outcome was " + outcome + ". Records: " + values);
            }
        }

        @Override
        public String toString() {
            return "transaction " + number + " of " + producer;
        }
    }

    public Transaction begin(String producer, long producerId, int number) {
        var transaction = new Transaction(producer, producerId, number);
        transactions.add(transaction);
        return transaction;
    }

    /** Called when a coordinator has shown that it has finished the transactions of a producer before this one. */
    public void finishedBefore(String producer, int number) {
        for (var transaction : transactions) {
            if (transaction.producer.equals(producer)
                    && transaction.number < number
                    && transaction.finishedMs == Long.MAX_VALUE) {
                transaction.finishedMs = events.nowMs();
                transaction.checkMarkers();
            }
        }
    }

    /** Whether the coordinator may have forgotten what it told a producer since this time. */
    public boolean mayHaveLostStateSince(long timeMs) {
        return mayHaveLost || losses.excuse("producer epochs", losses.touchSince(Losses.inTopic(STATE_TOPIC), timeMs));
    }

    public boolean knows(long producerId) {
        return transactions.stream().anyMatch(transaction -> transaction.producerId == producerId);
    }

    /** Whether a transaction of this producer may hang, because its marker or its state is lost. */
    public boolean mayHang(long producerId) {
        return transactions.stream()
                .anyMatch(transaction -> transaction.producerId == producerId && transaction.isTouched());
    }

    /** The partitions with records of transactions that are checked. */
    public Set<TopicIdPartition> checkedPartitions() {
        return transactions.stream()
                .filter(transaction -> !transaction.isTouched())
                .flatMap(transaction -> transaction.partitions.stream())
                .collect(Collectors.toSet());
    }

    /** Called when a consumer has read a record. Records without a transaction are ignored. */
    public void read(String value) {
        if (!byValue.containsKey(value)) {
            return;
        }
        read.add(value);
        if (byValue.get(value).outcome == Outcome.ABORTED && !byValue.get(value).isTouched()) {
            throw new AssertionError("A consumer has read " + value + " of an aborted transaction");
        }
    }

    /** Called after the last event, with the values of all records of one partition. */
    public void complete(Iterable<String> values) {
        values.forEach(whole::add);
    }

    /** Called after {@link #complete} for all partitions. */
    public void check() {
        transactions.forEach(Transaction::check);
        for (var value : read) {
            if (!whole.contains(value) && !byValue.get(value).isTouched()) {
                throw new AssertionError("A consumer has read " + value + ", which is not visible any more");
            }
        }
        fetchedOffsets.forEach(this::checkOffset);
    }

    /** Called after the last event, with the offset that the transactions of a producer have committed; −1 for none. */
    public void fetchedOffset(String producer, long offset) {
        fetchedOffsets.put(producer, offset);
    }

    private void checkOffset(String producer, long offset) {
        var earlier = new HashSet<>(Set.of(-1L));
        var possible = new HashSet<>(earlier);
        for (var transaction : transactions) {
            if (transaction.producer.equals(producer) && transaction.offset >= 0) {
                earlier.add(transaction.offset);
                if (transaction.isTouched()) {
                    // Compaction may have removed the offsets before a lost one.
                    possible.addAll(earlier);
                } else if (transaction.isCommitted()) {
                    possible.clear();
                    possible.add(transaction.offset);
                }
            }
        }
        if (!possible.contains(offset)) {
            throw new AssertionError("The transactions of " + producer + " have committed offset " + offset
                    + ", but it should be one of " + possible);
        }
    }

    /** Called when any record may be lost by right, of any partition. */
    public void recordsLost() {
        mayHaveLost = true;
    }

    public boolean mayHaveLost() {
        return mayHaveLost;
    }
}
