package io.barnabas.broker.simulation.clients;

import java.util.List;

import io.barnabas.broker.simulation.checkers.ReplicaView;
import io.barnabas.broker.simulation.machines.ClientConnection;
import io.barnabas.broker.simulation.machines.SimulatedCluster;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.ProduceResponse;

/** Sends one batch of a transaction to one partition, until the partition's leader has accepted or refused it. */
final class TransactionalWrite extends PartitionClient {
    private static final long MAX_PAUSE_MS = 100;
    /** The last version with which the broker does not add the partition to the transaction (KIP-890). */
    private static final int OLD_VERSION = 11;

    private final String transactionalId;
    private final long producerId;
    private final short epoch;
    private final int sequence;
    private final List<String> values;
    private final int version;
    private final long epochSinceMs;
    private boolean asked;
    private boolean accepted;
    private boolean refused;
    private boolean abandoned;

    TransactionalWrite(
            SimulatedCluster cluster,
            Target target,
            String transactionalId,
            long producerId,
            short epoch,
            int sequence,
            List<String> values,
            boolean raisesEpoch,
            long epochSinceMs) {
        super(cluster, transactionalId + " in " + target.history(), target);
        this.transactionalId = transactionalId;
        this.producerId = producerId;
        this.epoch = epoch;
        this.sequence = sequence;
        this.values = values;
        this.epochSinceMs = epochSinceMs;
        this.version = raisesEpoch ? Target.PRODUCE_VERSION : OLD_VERSION;
    }

    @Override
    public boolean isDone() {
        return accepted || refused;
    }

    /** The producer has begun a newer epoch, so every error is a right answer to this batch. */
    void abandon() {
        abandoned = true;
    }

    /** Whether the producer can only abort the transaction, or has lost it to a newer epoch. */
    boolean isRefused() {
        return refused;
    }

    @Override
    void disconnected() {
        super.disconnected();
        asked = false;
    }

    @Override
    void stepAtLeader(ClientConnection open) {
        if (!asked) {
            asked = true;
            var request = target.produce(events.nowMs(), transactionalId, producerId, epoch, sequence, values);
            var leader = view();
            this.<ProduceResponse>call(request, version, response -> {
                asked = false;
                answered(
                        leader, response.responses().get(0).partitionResponses().get(0));
                stepWithin(MAX_PAUSE_MS);
            });
        }
    }

    private void answered(ReplicaView leader, ProduceResponse.PartitionProduceResponse part) {
        var error = ErrorCode.of(part.errorCode());
        if (error == ErrorCode.NONE) {
            accepted = true;
            target.history().committed(leader, values, part.baseOffset());
            return;
        }
        log(error + " for " + values);
        moveOn(error);
        boolean isForgotten = error == ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER || error == ErrorCode.UNKNOWN_PRODUCER_ID;
        // A replica that begins after deleted records does not know the earlier batches of the transaction.
        if (isForgotten && !abandoned && !(sequence > 0 && target.history().mayBeDeleted(0))) {
            target.history().forgotten(toString(), values, epochSinceMs, List.of());
        }
        refused = isForgotten || TransactionalProducer.endsTransaction(error);
    }
}
