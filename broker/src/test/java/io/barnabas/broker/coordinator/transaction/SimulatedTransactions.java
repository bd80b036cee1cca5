package io.barnabas.broker.coordinator.transaction;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;

import io.barnabas.broker.coordinator.CoordinatorRecord;
import io.barnabas.broker.coordinator.Decision;
import io.barnabas.broker.coordinator.Moment;
import io.barnabas.broker.coordinator.Pending;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.AddPartitionsToTxnRequest.AddPartitionsToTxnTransaction;
import io.barnabas.protocol.message.AddPartitionsToTxnResponse;
import io.barnabas.protocol.record.RecordBatch;
import io.barnabas.storage.producer.ProducerLedger;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * The simulated environment for one seed: a coordinator with its log, whose last records may be uncommitted; partitions
 * with the real rules for producers; a network that delays, loses and repeats messages; and producers.
 */
final class SimulatedTransactions {
    static final int PARTITIONS = 3;
    static final int TIMEOUT_MS = 20_000;
    private static final int STEPS = 1_500;
    private static final int IDS = 2;
    private static final int COMMITS_IN_PEACE = 3;
    private static final int MAX_PEACEFUL_STEPS = 20_000;
    private static final Set<ErrorCode> RETRIABLE = Set.of(
            ErrorCode.CONCURRENT_TRANSACTIONS,
            ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
            ErrorCode.NOT_COORDINATOR,
            ErrorCode.COORDINATOR_NOT_AVAILABLE);

    private final Random random;
    private final List<SimulatedPartition> partitions = new ArrayList<>();
    private final List<SimulatedProducer> producers = new ArrayList<>();
    private final List<Message> network = new ArrayList<>();
    private final Map<Integer, Boolean> outcomes = new HashMap<>();
    private final List<CoordinatorRecord> log = new ArrayList<>();
    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
    private TransactionShard shard;
    private int coordinatorEpoch;
    private int committed;
    private short transactionVersion;
    private long nextProducerId = 1_000;
    private long firstProducerId;
    private int transactions;
    private long epochMs = 1_700_000_000_000L;
    private long steadyMs;
    private boolean peace;

    /** An action that runs when this many records of the log are committed. */
    private record Waiting(int records, Runnable action) {}

    private record Message(Runnable delivery, Call<?> call) {}

    /** A request and its response. */
    static final class Call<R> implements Pending {
        private Consumer<R> answer;
        private boolean recalled;

        void whenAnswered(Consumer<R> action) {
            answer = action;
        }

        /** Drops the request, unless it has already arrived. */
        void recall() {
            recalled = true;
        }

        @SuppressWarnings("unchecked")
        void answer(Object response) {
            answer.accept((R) response);
        }
    }

    SimulatedTransactions(long seed) {
        random = new Random(seed);
        transactionVersion = (short) random.nextInt(3);
        for (int i = 0; i < PARTITIONS; i++) {
            partitions.add(new SimulatedPartition(new TopicPartition("t" + i % 2, i)));
        }
        for (int i = 0; i < IDS; i++) {
            var used = new TransactionalId("id" + i, nextProducerId++);
            int epochs = random.nextBoolean() ? 0 : TransactionalId.LAST_USABLE_EPOCH - random.nextInt(6);
            for (int epoch = -1; epoch < epochs; epoch++) {
                used.raiseEpoch(false);
            }
            used.start(TIMEOUT_MS, epochMs);
            log.add(TransactionRecords.of(used, transactionVersion));
            producers.add(new SimulatedProducer(this, used.name()));
        }
        committed = log.size();
        load();
    }

    private void load() {
        var config = new TransactionConfig(10_000, Long.MAX_VALUE / 2, 3_600_000, () -> 1_000_000);
        coordinatorEpoch++;
        shard = new TransactionShard(
                config,
                () -> transactionVersion,
                () -> !peace && random.nextInt(4) == 0 ? -1 : nextProducerId++,
                () -> firstProducerId,
                TransactionAccounts.unlimited());
        log.forEach(record -> shard.replay(
                TransactionRecords.read(record.encodedKey(), record.encodedValue()), RecordBatch.NO_PRODUCER_ID));
        take(shard.loaded(now()));
    }

    static boolean isRetriable(ErrorCode error) {
        return RETRIABLE.contains(error);
    }

    Random random() {
        return random;
    }

    short transactionVersion() {
        return transactionVersion;
    }

    int nextTransaction() {
        return ++transactions;
    }

    /** Notes the outcome of a transaction that its producer received. */
    void ended(int transaction, boolean commit) {
        outcomes.put(transaction, commit);
    }

    /** Whether a newer producer has the same transactional id. */
    boolean isReplaced(SimulatedProducer producer) {
        var others = producers.stream()
                .filter(other -> other.transactionalId().equals(producer.transactionalId()))
                .toList();
        return others.isEmpty() || others.get(others.size() - 1) != producer;
    }

    private Moment now() {
        return new Moment(epochMs, steadyMs);
    }

    void run() {
        for (int step = 0; step < STEPS; step++) {
            step();
        }
        peace = true;
        commit();
        int before = producers.size();
        for (int i = 0; i < IDS; i++) {
            producers.add(new SimulatedProducer(this, "id" + i));
        }
        var last = producers.subList(before, producers.size());
        int steps = 0;
        while (last.stream().anyMatch(producer -> producer.committed() < COMMITS_IN_PEACE)) {
            assertTrue(steps++ < MAX_PEACEFUL_STEPS, () -> "A transactional id is stuck: " + producers);
            step();
        }
        producers.clear();
        for (int i = 0; i < 10; i++) {
            pass(TIMEOUT_MS);
            while (!network.isEmpty()) {
                deliver();
            }
        }
        check();
    }

    private void step() {
        int event = random.nextInt(1_000);
        if (event < 450) {
            var producer = producers.get(random.nextInt(producers.size()));
            if (!producer.isDead()) {
                producer.act();
            }
        } else if (event < 850 || peace) {
            deliver();
            if (peace) {
                pass(random.nextInt(20));
            }
        } else if (event < 930) {
            commit();
        } else if (event < 970) {
            pass(random.nextInt(200));
        } else if (event < 975) {
            pass(random.nextInt(40_000));
        } else if (event < 980) {
            epochMs += random.nextInt(7_200_000) - 3_600_000;
        } else if (event < 985) {
            failOver();
        } else if (event < 990) {
            partitions.get(random.nextInt(PARTITIONS)).restart();
        } else if (event < 995) {
            producers.add(new SimulatedProducer(this, "id" + random.nextInt(IDS)));
        } else if (event == 995) {
            // A mirror begins.
            firstProducerId = nextProducerId;
        } else {
            transactionVersion = (short) random.nextInt(3);
        }
    }

    /** @param mayRepeat whether the network may deliver the message twice, the second time at any later moment */
    void send(Runnable delivery, Call<?> call, boolean mayRepeat) {
        int fate = peace ? 100 : random.nextInt(100);
        if (fate < 3) {
            return;
        }
        network.add(new Message(delivery, call));
        if (mayRepeat && fate < 8) {
            network.add(new Message(delivery, call));
        }
    }

    private void deliver() {
        if (!network.isEmpty()) {
            var message = network.remove(random.nextInt(network.size()));
            if (message.call == null || !message.call.recalled) {
                message.delivery.run();
            }
        }
    }

    /** Passes a request to the coordinator. The response is sent over the simulated network. */
    void ask(BiFunction<TransactionShard, Moment, Decision> request, Call<?> call) {
        take(request.apply(shard, now()));
    }

    void add(
            String transactionalId,
            long producerId,
            short epoch,
            int partition,
            boolean raisesEpoch,
            Call<ErrorCode> call) {
        var request = request(transactionalId, producerId, epoch, partition);
        var asked = new Call<AddPartitionsToTxnResponse>();
        asked.whenAnswered(response -> call.answer(errorIn(response)));
        take(shard.addPartitions(now(), request, raisesEpoch, true, asked));
    }

    private AddPartitionsToTxnTransaction request(String transactionalId, long producerId, short epoch, int partition) {
        return new AddPartitionsToTxnTransaction()
                .transactionalId(transactionalId)
                .producerId(producerId)
                .producerEpoch(epoch)
                .topics(PartitionLists.requested(
                        List.of(partitions.get(partition).name())));
    }

    private static ErrorCode errorIn(AddPartitionsToTxnResponse response) {
        return PartitionLists.results(response.resultsByTransaction().get(0))
                .values()
                .iterator()
                .next();
    }

    /**
     * Handles a Produce request. If the transaction is not open in the partition yet, the partition asks the
     * coordinator (KIP-890).
     */
    void produce(
            String transactionalId,
            long producerId,
            short epoch,
            int sequence,
            int transaction,
            int number,
            boolean adds,
            Call<ErrorCode> call) {
        var partition = partitions.get(number);
        long guard = partition.startVerification(producerId, epoch, sequence, adds);
        if (guard == ProducerLedger.STALE_EPOCH) {
            send(() -> call.answer(ErrorCode.INVALID_PRODUCER_EPOCH), null, false);
            return;
        }
        if (guard == ProducerLedger.NO_GUARD) {
            var error = partition.append(producerId, epoch, sequence, transaction, guard);
            send(() -> call.answer(error), null, false);
            return;
        }
        var request = request(transactionalId, producerId, epoch, number).verifyOnly(!adds);
        var asked = new Call<AddPartitionsToTxnResponse>();
        asked.whenAnswered(response -> {
            var error = errorIn(response);
            var result =
                    error == ErrorCode.NONE ? partition.append(producerId, epoch, sequence, transaction, guard) : error;
            send(() -> call.answer(result), null, false);
        });
        take(shard.addPartitions(now(), request, adds, true, asked));
    }

    private void take(Decision decision) {
        log.addAll(decision.records());
        decision.effects().stream()
                .filter(MarkersDue.class::isInstance)
                .forEach(effect -> waiting.add(new Waiting(log.size(), () -> write((MarkersDue) effect))));
        decision.replies()
                .forEach(reply -> waiting.add(new Waiting(log.size(), () -> {
                    var call = (Call<?>) reply.to();
                    send(() -> call.answer(reply.response()), null, false);
                })));
        if (peace || random.nextBoolean()) {
            commit();
        }
    }

    private void commit() {
        committed = log.size();
        while (!waiting.isEmpty()) {
            waiting.poll().action.run();
        }
    }

    /** Sends markers. The coordinator gets the result when each partition has responded or timed out. */
    private void write(MarkersDue due) {
        int epoch = coordinatorEpoch;
        var written = new HashSet<TopicPartition>();
        var open = new HashSet<>(due.partitions());
        for (var name : due.partitions()) {
            var partition = partitions.get(name.partition());
            boolean lost = !peace && random.nextInt(10) == 0;
            boolean answerLost = !peace && random.nextInt(10) == 0;
            Runnable arrives = () -> {
                var error = lost ? ErrorCode.REQUEST_TIMED_OUT : partition.mark(due, epoch);
                if (!answerLost && (error == ErrorCode.NONE || error == ErrorCode.INVALID_PRODUCER_EPOCH)) {
                    written.add(name);
                }
                if (open.remove(name) && open.isEmpty()) {
                    take(shard.markersWritten(now(), due, written));
                }
            };
            network.add(new Message(arrives, null));
            if (due.transactionVersion() >= 2 && random.nextInt(10) == 0) {
                network.add(new Message(() -> partition.mark(due, epoch), null));
            }
        }
    }

    /** Lets time pass, and runs all timers that are due. */
    private void pass(long ms) {
        long untilMs = steadyMs + ms;
        while (shard.nextDeadlineMs() <= untilMs) {
            long stepMs = Math.max(0, shard.nextDeadlineMs() - steadyMs);
            steadyMs += stepMs;
            epochMs += stepMs;
            take(shard.tick(now()));
            assertTrue(shard.nextDeadlineMs() > steadyMs, "A deadline was left behind");
        }
        epochMs += untilMs - steadyMs;
        steadyMs = untilMs;
    }

    /** The coordinator fails. Some of the uncommitted records and all waiting requests are lost. */
    private void failOver() {
        int kept = committed + random.nextInt(log.size() - committed + 1);
        log.subList(kept, log.size()).clear();
        committed = log.size();
        waiting.clear();
        load();
        producers.forEach(SimulatedProducer::disconnected);
    }

    private void check() {
        var fates = new HashMap<Integer, List<Boolean>>();
        for (var partition : partitions) {
            partition.read(fates);
            assertFalse(partition.isHeldBack(), () -> partition + " holds consumers back");
        }
        fates.forEach((transaction, visible) -> {
            assertEquals(1, new HashSet<>(visible).size(), () -> "Transaction " + transaction + " is partly visible");
            var told = outcomes.get(transaction);
            assertTrue(
                    told == null || told.equals(visible.get(0)),
                    () -> "Transaction " + transaction + " ended as " + visible + ", the producer was told " + told);
        });
        for (int i = 0; i < IDS; i++) {
            var state = shard.describe("id" + i).transactionState();
            assertTrue(state.startsWith("Complete") || state.equals("Empty"), state);
        }
    }
}
