package io.barnabas.broker.simulation.clients;

import java.util.List;

import io.barnabas.broker.simulation.machines.ClientConnection;
import io.barnabas.broker.simulation.machines.SimulatedCluster;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.AddOffsetsToTxnRequest;
import io.barnabas.protocol.message.AddOffsetsToTxnResponse;
import io.barnabas.protocol.message.TxnOffsetCommitRequest;
import io.barnabas.protocol.message.TxnOffsetCommitResponse;

/** Commits an offset of a group in a transaction, until the group's coordinator has accepted or refused it. */
public final class TransactionalCommit extends SimulatedClient {
    /** The first version with which the broker adds the group to the transaction (KIP-890). */
    private static final int VERSION = 5;

    private static final int OLD_VERSION = 4;
    private static final int ADD_VERSION = 4;

    private static final long MAX_PAUSE_MS = 100;

    private final TxnOffsetCommitRequest request;
    private final boolean raisesEpoch;
    /** Whether the transaction coordinator knows that the transaction commits offsets. */
    private boolean added;

    private boolean found;
    private boolean asked;
    private boolean accepted;
    private boolean refused;

    TransactionalCommit(
            SimulatedCluster cluster,
            String transactionalId,
            long producerId,
            short epoch,
            String topic,
            long offset,
            boolean raisesEpoch) {
        super(cluster, transactionalId + " offset " + offset);
        this.raisesEpoch = raisesEpoch;
        this.added = raisesEpoch;
        request = request(transactionalId, producerId, epoch, topic, offset);
    }

    public static TxnOffsetCommitRequest request(
            String transactionalId, long producerId, short epoch, String topic, long offset) {
        var request = new TxnOffsetCommitRequest()
                .transactionalId(transactionalId)
                .groupId(transactionalId)
                .producerId(producerId)
                .producerEpoch(epoch)
                .generationIdOrMemberEpoch(-1)
                .memberId("")
                .groupInstanceId(null);
        var partition = new TxnOffsetCommitRequest.TxnOffsetCommitRequestPartition()
                .partitionIndex(0)
                .committedOffset(offset)
                .committedLeaderEpoch(-1);
        request.topics()
                .add(new TxnOffsetCommitRequest.TxnOffsetCommitRequestTopic()
                        .name(topic)
                        .partitions(List.of(partition)));
        return request;
    }

    @Override
    public boolean isDone() {
        return accepted || refused;
    }

    /** Whether the producer can only abort the transaction, or has lost it to a newer epoch. */
    boolean isRefused() {
        return refused;
    }

    @Override
    void disconnected() {
        asked = false;
    }

    @Override
    void step(ClientConnection open) {
        if (!asked) {
            asked = true;
            if (found && added) {
                commit();
            } else if (found) {
                addOffsets();
            } else {
                findCoordinator((byte) (added ? 0 : 1), request.groupId(), isFound -> {
                    asked = false;
                    found = isFound;
                });
            }
        }
        stepWithin(MAX_PAUSE_MS);
    }

    private void addOffsets() {
        var adding = new AddOffsetsToTxnRequest()
                .transactionalId(request.transactionalId())
                .groupId(request.groupId())
                .producerId(request.producerId())
                .producerEpoch(request.producerEpoch());
        this.<AddOffsetsToTxnResponse>call(adding, ADD_VERSION, response -> {
            asked = false;
            var error = ErrorCode.of(response.errorCode());
            added = error == ErrorCode.NONE;
            refused = TransactionalProducer.endsTransaction(error);
            if (added || error == ErrorCode.NOT_COORDINATOR || error == ErrorCode.COORDINATOR_NOT_AVAILABLE) {
                found = false;
                leave();
            }
        });
    }

    private void commit() {
        this.<TxnOffsetCommitResponse>call(request, raisesEpoch ? VERSION : OLD_VERSION, response -> {
            asked = false;
            var error =
                    ErrorCode.of(response.topics().get(0).partitions().get(0).errorCode());
            accepted = error == ErrorCode.NONE;
            refused = TransactionalProducer.endsTransaction(error);
            if (error == ErrorCode.NOT_COORDINATOR || error == ErrorCode.COORDINATOR_NOT_AVAILABLE) {
                found = false;
                leave();
            }
        });
    }
}
