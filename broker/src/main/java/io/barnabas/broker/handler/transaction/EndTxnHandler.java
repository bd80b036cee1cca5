package io.barnabas.broker.handler.transaction;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

import io.barnabas.broker.coordinator.transaction.TransactionShard;
import io.barnabas.broker.request.AbstractHandler;
import io.barnabas.broker.request.Access;
import io.barnabas.broker.request.Cost;
import io.barnabas.broker.request.Ordering;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.broker.request.ResourceType;
import io.barnabas.broker.transactions.TransactionCoordinator;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.EndTxnRequest;
import io.barnabas.protocol.message.EndTxnResponse;

/**
 * API 26 · EndTxn · v0–5. Commits or aborts a transaction.
 *
 * <p>v2: PRODUCER_FENCED instead of INVALID_PRODUCER_EPOCH. v5: the producer gets a new epoch for the next transaction
 * (KIP-890).
 */
final class EndTxnHandler extends AbstractHandler<EndTxnRequest> {
    private static final Access ACCESS = Access.to(
            AclOperation.WRITE, ResourceType.TRANSACTIONAL_ID, (EndTxnRequest request) -> request.transactionalId());

    private static final short FIRST_VERSION_WITH_FENCED = 2;
    private static final short FIRST_VERSION_THAT_RAISES_THE_EPOCH = 5;

    private final TransactionCoordinator coordinator;

    EndTxnHandler(TransactionCoordinator coordinator) {
        super(ApiKey.END_TXN, ACCESS, Cost.PER_ENTRY, Ordering.ONE_AT_A_TIME);
        this.coordinator = coordinator;
    }

    @Override
    public CompletionStage<EndTxnResponse> handle(RequestContext context, EndTxnRequest request) {
        if (request.transactionalId().isEmpty()) {
            return CompletableFuture.completedFuture(failure(context, request, ErrorCode.INVALID_REQUEST));
        }
        boolean raisesEpoch = context.apiVersion() >= FIRST_VERSION_THAT_RAISES_THE_EPOCH;
        return coordinator
                .ask(
                        request.transactionalId(),
                        (shard, now, pending) -> shard.endTransaction(now, request, raisesEpoch, pending),
                        TransactionShard::refusedEnd)
                .thenApply(response -> response.errorCode(
                        Fenced.code(response.errorCode(), context.apiVersion() >= FIRST_VERSION_WITH_FENCED)));
    }

    @Override
    public EndTxnResponse failure(RequestContext context, EndTxnRequest request, ErrorCode error) {
        return TransactionShard.refusedEnd(error);
    }
}
