package io.barnabas.broker.simulation.clients;

import java.util.ArrayDeque;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.barnabas.broker.simulation.checkers.ReplicaView;
import io.barnabas.broker.simulation.machines.ClientConnection;
import io.barnabas.broker.simulation.machines.SimulatedCluster;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.InitProducerIdRequest;
import io.barnabas.protocol.message.InitProducerIdResponse;
import io.barnabas.protocol.message.ProduceResponse;

/** Sends numbered records to one partition, each exactly once, with up to five batches in flight. */
public final class IdempotentProducer extends PartitionClient {
    private static final int MAX_IN_FLIGHT = 5;
    private static final int MAX_RECORDS = 4;
    private static final long MAX_PAUSE_MS = 200;

    private final int count;
    private final long maxPauseMs;
    private final BooleanSupplier mayEnd;
    private final ArrayDeque<Batch> unacknowledged = new ArrayDeque<>();
    private int created;
    private int unanswered;
    private boolean sendsAgain;
    private boolean initializing;
    private long producerId = -1;
    private short epoch;
    private int nextSequence;
    /** The last batches with this producer id, by sequence number. Their acknowledgements may come in another order. */
    private final NavigableMap<Integer, Batch> acknowledged = new TreeMap<>();

    private Batch lastAcknowledged;

    private static final class Batch {
        private final List<String> values;
        private final long createdMs;
        private int sequence;

        private Batch(List<String> values, long createdMs, int sequence) {
            this.createdMs = createdMs;
            this.values = values;
            this.sequence = sequence;
        }
    }

    /** @param count how many records to send */
    public IdempotentProducer(SimulatedCluster cluster, String name, Target target, int count) {
        this(cluster, name, target, count, MAX_PAUSE_MS, () -> false);
    }

    /** Ends earlier if it may. */
    public IdempotentProducer(
            SimulatedCluster cluster, String name, Target target, int count, long maxPauseMs, BooleanSupplier mayEnd) {
        super(cluster, name, target);
        this.count = count;
        this.maxPauseMs = maxPauseMs;
        this.mayEnd = mayEnd;
    }

    @Override
    public boolean isDone() {
        return !hasMore() && unacknowledged.isEmpty();
    }

    /**
     * Sends the last batches again, as if their responses had been lost. Whoever leads now must know them. Precondition:
     * the producer is done, and its state does not expire.
     */
    public void repeatLastBatches() {
        if (acknowledged.values().stream()
                .allMatch(batch -> batch.values.stream().allMatch(target.history()::mustKnow))) {
            unacknowledged.addAll(acknowledged.values());
            acknowledged.clear();
            sendsAgain = true;
        }
    }

    private boolean hasMore() {
        return created < count && !mayEnd.getAsBoolean();
    }

    @Override
    void disconnected() {
        super.disconnected();
        unanswered = 0;
        initializing = false;
        sendsAgain = true;
    }

    @Override
    void stepAtLeader(ClientConnection open) {
        if (producerId < 0) {
            initialize();
        } else if (sendsAgain) {
            if (unanswered == 0) {
                sendsAgain = false;
                unacknowledged.forEach(this::send);
            }
        } else if (unacknowledged.size() < MAX_IN_FLIGHT && hasMore()) {
            int records = (int) events.between(1, Math.min(MAX_RECORDS, count - created));
            var values = IntStream.range(created, created + records)
                    .mapToObj(number -> this + "-" + number)
                    .toList();
            created += records;
            values.forEach(value -> target.history().sent(value, true));
            var batch = new Batch(values, events.nowMs(), nextSequence);
            nextSequence += records;
            unacknowledged.add(batch);
            send(batch);
        }
        stepWithin(unacknowledged.isEmpty() || !sendsAgain ? maxPauseMs : MAX_PAUSE_MS);
    }

    private void initialize() {
        if (initializing) {
            return;
        }
        initializing = true;
        var request = new InitProducerIdRequest()
                .transactionalId(null)
                .transactionTimeoutMs(60_000)
                .producerId(-1)
                .producerEpoch((short) -1);
        this.<InitProducerIdResponse>call(request, 4, response -> {
            initializing = false;
            if (response.errorCode() == ErrorCode.NONE.code()) {
                producerId = response.producerId();
                epoch = response.producerEpoch();
                nextSequence = 0;
                for (var batch : unacknowledged) {
                    batch.sequence = nextSequence;
                    nextSequence += batch.values.size();
                }
                sendsAgain = true;
            } else {
                log(ErrorCode.of(response.errorCode()) + " instead of a producer id");
            }
        });
    }

    private void send(Batch batch) {
        unanswered++;
        var leader = view();
        boolean isCommitted = target.history().mustKnow(batch.values.get(0));
        var request = target.produce(events.nowMs(), (short) -1, producerId, epoch, batch.sequence, batch.values);
        this.<ProduceResponse>call(request, Target.PRODUCE_VERSION, response -> {
            unanswered--;
            answered(batch, leader, isCommitted, response);
        });
    }

    private void answered(Batch batch, ReplicaView leader, boolean wasCommitted, ProduceResponse response) {
        var part = response.responses().get(0).partitionResponses().get(0);
        var error = ErrorCode.of(part.errorCode());
        if (error == ErrorCode.NONE || error == ErrorCode.DUPLICATE_SEQUENCE_NUMBER) {
            if (unacknowledged.remove(batch)) {
                lastAcknowledged = batch;
                acknowledged.put(batch.sequence, batch);
                if (acknowledged.size() > MAX_IN_FLIGHT) {
                    acknowledged.pollFirstEntry();
                }
                target.history().committed(leader, batch.values, part.baseOffset());
            }
            return;
        }
        log(error + " for " + batch.values);
        moveOn(error);
        if (error == ErrorCode.NOT_ENOUGH_REPLICAS
                && wasCommitted
                && leader.isOfNewestLeader()
                && unacknowledged.contains(batch)) {
            target.history()
                    .check(!target.history().mustKnow(batch.values.get(0)), "refuses the committed " + batch.values);
        }
        boolean isForgotten = error == ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER || error == ErrorCode.UNKNOWN_PRODUCER_ID;
        if (isForgotten && batch == unacknowledged.peek() && !sendsAgain) {
            var last = lastAcknowledged == null ? batch : lastAcknowledged;
            target.history()
                    .forgotten(
                            toString(),
                            Stream.concat(last.values.stream(), batch.values.stream())
                                    .toList(),
                            Math.min(last.createdMs, batch.createdMs),
                            unacknowledged.stream()
                                    .flatMap(each -> each.values.stream())
                                    .toList());
            producerId = -1;
            acknowledged.clear();
        }
        sendsAgain = true;
    }
}
