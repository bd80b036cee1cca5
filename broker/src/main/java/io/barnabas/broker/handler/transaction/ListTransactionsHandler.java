package io.barnabas.broker.handler.transaction;

import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

import io.barnabas.broker.client.access.Operation;
import io.barnabas.broker.coordinator.transaction.TransactionFilter;
import io.barnabas.broker.coordinator.transaction.TransactionState;
import io.barnabas.broker.groups.Re2Patterns;
import io.barnabas.broker.request.Access;
import io.barnabas.broker.request.Cost;
import io.barnabas.broker.request.Declaration;
import io.barnabas.broker.request.Handler;
import io.barnabas.broker.request.Ordering;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.broker.request.ResourceType;
import io.barnabas.broker.transactions.TransactionCoordinator;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.ListTransactionsRequest;
import io.barnabas.protocol.message.ListTransactionsResponse;
import io.barnabas.storage.runtime.Clock;

/**
 * API 66 · ListTransactions · v0–2 (KIP-664). Lists the transactional ids that this broker coordinates. If the request
 * names unknown states, the response lists them.
 *
 * <p>v1: only transactions that are open for longer than some time (KIP-994). v2: only ids that match a regular
 * expression (KIP-1152).
 */
final class ListTransactionsHandler implements Handler<ListTransactionsRequest> {
    private final TransactionCoordinator coordinator;
    private final Clock clock;
    private final Re2Patterns patterns = new Re2Patterns();

    ListTransactionsHandler(TransactionCoordinator coordinator, Clock clock) {
        this.coordinator = coordinator;
        this.clock = clock;
    }

    @Override
    public ApiKey api() {
        return ApiKey.LIST_TRANSACTIONS;
    }

    @Override
    public Declaration declaration() {
        return new Declaration(Access.PER_RESOURCE, Cost.HIGH, Ordering.ONE_AT_A_TIME);
    }

    @Override
    public CompletionStage<ListTransactionsResponse> handle(RequestContext context, ListTransactionsRequest request) {
        var pattern = request.transactionalIdPattern();
        if (pattern != null && patterns.flaw(pattern).isPresent()) {
            return CompletableFuture.completedFuture(failure(context, request, ErrorCode.INVALID_REGULAR_EXPRESSION));
        }
        var unknownStates = new LinkedHashSet<String>();
        var states = EnumSet.noneOf(TransactionState.class);
        for (String name : request.stateFilters()) {
            TransactionState.named(name).ifPresentOrElse(states::add, () -> unknownStates.add(name));
        }
        Predicate<String> everyName = name -> true;
        var filter = new TransactionFilter(
                !request.stateFilters().isEmpty(),
                states,
                new HashSet<>(request.producerIdFilters()),
                request.durationFilter(),
                pattern == null || pattern.isEmpty() ? everyName : patterns.compile(pattern));
        long nowMs = clock.nowMs();
        // Null stands for a shard that does not know its ids yet.
        var lists = coordinator.readAll(
                shard -> shard.list(filter, nowMs), error -> (List<ListTransactionsResponse.TransactionState>) null);
        return CompletableFuture.allOf(lists.toArray(new CompletableFuture<?>[0]))
                .thenApply(done -> {
                    var response = new ListTransactionsResponse();
                    for (var list : lists) {
                        if (list.join() == null) {
                            return failure(context, request, ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
                        }
                        for (var id : list.join()) {
                            if (context.allowsQuietly(
                                    Operation.DESCRIBE, ResourceType.TRANSACTIONAL_ID, id.transactionalId())) {
                                response.transactionStates().add(id);
                            }
                        }
                    }
                    return response.unknownStateFilters(List.copyOf(unknownStates));
                });
    }

    @Override
    public ListTransactionsResponse failure(RequestContext context, ListTransactionsRequest request, ErrorCode error) {
        return new ListTransactionsResponse().errorCode(error.code());
    }
}
