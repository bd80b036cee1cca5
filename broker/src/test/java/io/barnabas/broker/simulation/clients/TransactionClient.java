package io.barnabas.broker.simulation.clients;

import java.util.concurrent.CompletableFuture;

import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.EndTxnRequest;
import io.barnabas.protocol.message.EndTxnResponse;
import io.barnabas.protocol.message.InitProducerIdRequest;
import io.barnabas.protocol.message.InitProducerIdResponse;
import io.barnabas.protocol.message.TxnOffsetCommitResponse;
import io.barnabas.protocol.record.RecordBatchBuilder;

import static java.util.concurrent.CompletableFuture.completedFuture;

/** A transactional producer. After a fatal error, its calls do nothing until it begins again. */
public final class TransactionClient {
    /** The version of three APIs with which each transaction has its own epoch (KIP-890). */
    private static final int VERSION = 5;

    private static final int TIMEOUT_MS = 40_000;

    private final RoutingClient client;
    private final String id;
    private final RoutingClient.Route coordinator;
    private long producerId;
    private short epoch;
    private boolean isUsable;

    public TransactionClient(RoutingClient client, String id) {
        this.client = client;
        this.id = id;
        coordinator = new RoutingClient.Route(RoutingClient.Role.TRANSACTION_COORDINATOR, id);
    }

    public CompletableFuture<Void> begin() {
        if (isUsable) {
            return completedFuture(null);
        }
        var request = new InitProducerIdRequest()
                .transactionalId(id)
                .transactionTimeoutMs(TIMEOUT_MS)
                .producerId(-1)
                .producerEpoch((short) -1);
        return client.<InitProducerIdResponse>ask(coordinator, request, VERSION, response -> response.errorCode() == 0)
                .thenAccept(response -> {
                    producerId = response.producerId();
                    epoch = response.producerEpoch();
                    isUsable = true;
                });
    }

    /** Writes the transaction's only record in this topic, and returns its offset. */
    public CompletableFuture<Long> write(String topic, TopicClient.KeyValue record) {
        var batch = new RecordBatchBuilder().producer(producerId, epoch, 0).transactional();
        return new TopicClient(client, topic)
                .write(record, TopicClient.ALL_ACKS, batch, id, error -> isFinal(error.code()))
                .thenApply(part -> part.baseOffset());
    }

    /** The group has the name of the transactional id. */
    CompletableFuture<?> commitOffset(String topic, long offset) {
        if (!isUsable) {
            return completedFuture(null);
        }
        return client.<TxnOffsetCommitResponse>ask(
                new RoutingClient.Route(RoutingClient.Role.GROUP_COORDINATOR, id),
                TransactionalCommit.request(id, producerId, epoch, topic, offset),
                VERSION,
                response -> isFinal(response.topics().get(0).partitions().get(0).errorCode()));
    }

    /** Returns whether the transaction has certainly ended in this way. */
    public CompletableFuture<Boolean> end(boolean commits) {
        if (!isUsable) {
            return completedFuture(false);
        }
        var request = new EndTxnRequest()
                .transactionalId(id)
                .producerId(producerId)
                .producerEpoch(epoch)
                .committed(commits);
        return client.<EndTxnResponse>ask(coordinator, request, VERSION, response -> isFinal(response.errorCode()))
                .thenApply(response -> {
                    producerId = response.producerId();
                    epoch = response.producerEpoch();
                    return isUsable;
                });
    }

    private boolean isFinal(short code) {
        var error = ErrorCode.of(code);
        if (TransactionalProducer.endsTransaction(error)
                || error == ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER
                || error == ErrorCode.UNKNOWN_PRODUCER_ID) {
            client.log("gives up its transaction after " + error);
            isUsable = false;
        }
        return error == ErrorCode.NONE || !isUsable;
    }
}
