package io.barnabas.broker.handler.transaction;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

import io.barnabas.broker.coordinator.transaction.PartitionLists;
import io.barnabas.broker.groups.GroupCoordinator;
import io.barnabas.broker.request.AbstractHandler;
import io.barnabas.broker.request.Access;
import io.barnabas.broker.request.Cost;
import io.barnabas.broker.request.Ordering;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.broker.request.ResourceType;
import io.barnabas.broker.transactions.TransactionCoordinator;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.message.AddOffsetsToTxnRequest;
import io.barnabas.protocol.message.AddOffsetsToTxnResponse;
import io.barnabas.protocol.message.AddPartitionsToTxnRequest.AddPartitionsToTxnTransaction;
import io.barnabas.protocol.message.ApiKey;

/**
 * API 25 · AddOffsetsToTxn · v0–4. Adds a group's partition of {@code __consumer_offsets} to a transaction, so that the
 * group's offsets are committed with it. Producers with transaction version 2 do not need this request.
 *
 * <p>v2: PRODUCER_FENCED instead of INVALID_PRODUCER_EPOCH.
 */
final class AddOffsetsToTxnHandler extends AbstractHandler<AddOffsetsToTxnRequest> {
    private static final Access ACCESS = Access.to(
                    AclOperation.WRITE,
                    ResourceType.TRANSACTIONAL_ID,
                    (AddOffsetsToTxnRequest request) -> request.transactionalId())
            .and(Access.to(
                    AclOperation.READ, ResourceType.GROUP, (AddOffsetsToTxnRequest request) -> request.groupId()));

    private static final short FIRST_VERSION_WITH_FENCED = 2;

    private final TransactionCoordinator coordinator;
    private final GroupCoordinator groups;

    AddOffsetsToTxnHandler(TransactionCoordinator coordinator, GroupCoordinator groups) {
        super(ApiKey.ADD_OFFSETS_TO_TXN, ACCESS, Cost.PER_ENTRY, Ordering.ONE_AT_A_TIME);
        this.coordinator = coordinator;
        this.groups = groups;
    }

    @Override
    public CompletionStage<AddOffsetsToTxnResponse> handle(RequestContext context, AddOffsetsToTxnRequest request) {
        if (request.transactionalId().isEmpty()) {
            return CompletableFuture.completedFuture(failure(context, request, ErrorCode.INVALID_REQUEST));
        }
        var offsets = new TopicPartition(GroupCoordinator.TOPIC, groups.partitionOf(request.groupId()));
        var transaction = new AddPartitionsToTxnTransaction()
                .transactionalId(request.transactionalId())
                .producerId(request.producerId())
                .producerEpoch(request.producerEpoch())
                .topics(PartitionLists.requested(List.of(offsets)));
        return coordinator.addPartitions(transaction, false, true).thenApply(response -> {
            var error = PartitionLists.results(response.resultsByTransaction().get(0))
                    .get(offsets);
            return new AddOffsetsToTxnResponse()
                    .errorCode(Fenced.code(error.code(), context.apiVersion() >= FIRST_VERSION_WITH_FENCED));
        });
    }

    @Override
    public AddOffsetsToTxnResponse failure(RequestContext context, AddOffsetsToTxnRequest request, ErrorCode error) {
        return new AddOffsetsToTxnResponse().errorCode(error.code());
    }
}
