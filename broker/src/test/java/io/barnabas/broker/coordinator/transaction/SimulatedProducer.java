package io.barnabas.broker.coordinator.transaction;

import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;

import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.EndTxnRequest;
import io.barnabas.protocol.message.EndTxnResponse;
import io.barnabas.protocol.message.InitProducerIdRequest;
import io.barnabas.protocol.message.InitProducerIdResponse;

/** A transactional producer as a program uses it: it begins, writes, commits or aborts, and starts again after errors. */
final class SimulatedProducer {
    /** A request without a response is sent again after this many steps. */
    private static final int PATIENCE = 12;

    private final SimulatedTransactions world;
    private final String transactionalId;
    /** Whether it uses transaction version 2. */
    private boolean raisesEpoch;

    private long producerId = -1;
    private short epoch = -1;
    private final int[] sequences = new int[SimulatedTransactions.PARTITIONS];
    private final Set<Integer> added = new HashSet<>();
    /** The transaction that is open; 0 if there is none. */
    private int transaction;

    private int batchesLeft;
    private int partition;
    private boolean commits;

    private SimulatedTransactions.Call<?> waitingFor;
    private Runnable again;
    private int waited;
    /** The InitProducerId request that must succeed before the producer continues. */
    private Runnable unfinished;

    private boolean dead;
    private int committed;

    SimulatedProducer(SimulatedTransactions world, String transactionalId) {
        this.world = world;
        this.transactionalId = transactionalId;
    }

    String transactionalId() {
        return transactionalId;
    }

    boolean isDead() {
        return dead;
    }

    int committed() {
        return committed;
    }

    void act() {
        if (waitingFor != null) {
            if (++waited > PATIENCE) {
                // Without a new epoch for each transaction, the coordinator cannot distinguish a late request from a
                // new one.
                if (!raisesEpoch) {
                    waitingFor.recall();
                }
                waitingFor = null;
                again.run();
            }
        } else if (unfinished != null) {
            var request = unfinished;
            unfinished = null;
            request.run();
        } else if (producerId < 0) {
            start();
        } else if (transaction == 0) {
            begin();
        } else if (batchesLeft > 0) {
            write();
        } else {
            end();
        }
    }

    private <R> void call(Consumer<SimulatedTransactions.Call<R>> request, Consumer<R> answer, Runnable repeated) {
        var call = new SimulatedTransactions.Call<R>();
        call.whenAnswered(response -> {
            if (waitingFor == call) {
                waitingFor = null;
                answer.accept(response);
            }
        });
        waitingFor = call;
        waited = 0;
        again = repeated;
        world.send(() -> request.accept(call), call, true);
    }

    private void start() {
        raisesEpoch = world.transactionVersion() >= 2;
        initialize(-1, (short) -1);
    }

    /** @param lastId −1 for a new producer, otherwise the producer continues after an error (KIP-360) */
    private void initialize(long lastId, short lastEpoch) {
        var request = new InitProducerIdRequest()
                .transactionalId(transactionalId)
                .transactionTimeoutMs(SimulatedTransactions.TIMEOUT_MS)
                .producerId(lastId)
                .producerEpoch(lastEpoch);
        this.<InitProducerIdResponse>call(
                call -> world.ask((shard, now) -> shard.initProducerId(now, "User:a", request, call), call),
                response -> {
                    var error = ErrorCode.of(response.errorCode());
                    if (error == ErrorCode.NONE) {
                        use(response.producerId(), response.producerEpoch());
                        transaction = 0;
                    } else if (SimulatedTransactions.isRetriable(error)) {
                        unfinished = () -> initialize(lastId, lastEpoch);
                    } else {
                        fail();
                    }
                },
                () -> initialize(lastId, lastEpoch));
    }

    private void use(long nextId, short nextEpoch) {
        if (nextEpoch < 0 || nextEpoch == Short.MAX_VALUE) {
            throw new AssertionError("No producer may have the epoch " + nextEpoch);
        }
        if (producerId != nextId || epoch != nextEpoch) {
            Arrays.fill(sequences, 0);
        }
        producerId = nextId;
        epoch = nextEpoch;
    }

    private void begin() {
        transaction = world.nextTransaction();
        added.clear();
        batchesLeft = 1 + world.random().nextInt(4);
        commits = world.random().nextInt(4) > 0;
        partition = world.random().nextInt(SimulatedTransactions.PARTITIONS);
    }

    private void write() {
        if (raisesEpoch || added.contains(partition)) {
            produce();
        } else {
            this.<ErrorCode>call(
                    call -> world.add(transactionalId, producerId, epoch, partition, false, call),
                    error -> {
                        if (error == ErrorCode.NONE) {
                            added.add(partition);
                        } else if (!SimulatedTransactions.isRetriable(error)) {
                            fail();
                        }
                    },
                    this::write);
        }
    }

    private void produce() {
        int sequence = sequences[partition];
        long asId = producerId;
        short asEpoch = epoch;
        int number = transaction;
        int to = partition;
        boolean adds = raisesEpoch;
        this.<ErrorCode>call(
                call -> world.produce(transactionalId, asId, asEpoch, sequence, number, to, adds, call),
                error -> {
                    if (error == ErrorCode.NONE) {
                        sequences[to]++;
                        batchesLeft--;
                        partition = world.random().nextInt(SimulatedTransactions.PARTITIONS);
                    } else if (!SimulatedTransactions.isRetriable(error)) {
                        fail();
                    }
                },
                this::produce);
    }

    private void end() {
        var request = new EndTxnRequest()
                .transactionalId(transactionalId)
                .producerId(producerId)
                .producerEpoch(epoch)
                .committed(commits);
        boolean raises = raisesEpoch;
        this.<EndTxnResponse>call(
                call -> {
                    // As in act: a copy that the network delivers later would end the next transaction.
                    if (!raises) {
                        call.recall();
                    }
                    world.ask((shard, now) -> shard.endTransaction(now, request, raises, call), call);
                },
                response -> {
                    var error = ErrorCode.of(response.errorCode());
                    if (error == ErrorCode.NONE) {
                        ended(response);
                    } else if (!SimulatedTransactions.isRetriable(error)) {
                        fail();
                    }
                },
                this::end);
    }

    private void ended(EndTxnResponse response) {
        world.ended(transaction, commits);
        committed += commits ? 1 : 0;
        transaction = 0;
        if (raisesEpoch) {
            use(response.producerId(), response.producerEpoch());
            if (world.transactionVersion() < 2) {
                producerId = -1;
            }
        } else if (world.transactionVersion() >= 2) {
            // The client has learned of the new transaction.version, and switches to it between two transactions.
            raisesEpoch = true;
            initialize(producerId, epoch);
        }
    }

    /** Handles an error. The program creates a new producer, or continues with this one. */
    private void fail() {
        boolean goesOn = producerId >= 0 && world.random().nextInt(3) == 0;
        long lastId = producerId;
        short lastEpoch = epoch;
        producerId = -1;
        transaction = 0;
        if (world.isReplaced(this)) {
            dead = true;
        } else if (goesOn) {
            initialize(lastId, lastEpoch);
        }
    }

    /** The coordinator has failed, and waiting requests get no response. */
    void disconnected() {
        waited = waitingFor == null ? 0 : PATIENCE;
    }

    @Override
    public String toString() {
        return transactionalId + " as " + producerId + "/" + epoch + " in " + transaction
                + (waitingFor == null ? "" : ", waits");
    }
}
