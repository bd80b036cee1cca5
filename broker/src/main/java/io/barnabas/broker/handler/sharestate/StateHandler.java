package io.barnabas.broker.handler.sharestate;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

import io.barnabas.broker.coordinator.share.StateAnswer;
import io.barnabas.broker.coordinator.share.StateCall;
import io.barnabas.broker.job.CompletableFutures;
import io.barnabas.broker.request.AbstractHandler;
import io.barnabas.broker.request.Access;
import io.barnabas.broker.request.Cost;
import io.barnabas.broker.request.Ordering;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.broker.share.state.ShareCoordinator;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.wire.ApiMessage;

/**
 * Passes each partition of a request to the share coordinator. The response has one result for each, in the order of
 * the request; other brokers rely on that.
 */
abstract class StateHandler<Q extends ApiMessage> extends AbstractHandler<Q> {
    private final ShareCoordinator coordinator;

    StateHandler(ApiKey api, ShareCoordinator coordinator) {
        // Requests overlap, because one connection carries those of all groups, and each waits for a commit.
        super(api, Access.cluster(AclOperation.CLUSTER_ACTION), Cost.PER_ENTRY, Ordering.OVERLAPPING);
        this.coordinator = coordinator;
    }

    /** Whether the request lacks something, so that Kafka does nothing and answers without results. */
    abstract boolean isIgnored(Q request);

    abstract List<StateCall> calls(Q request);

    abstract ApiMessage emptyResponse();

    /** Builds the response from the answers to {@link #calls}, which are supplied one after the other. */
    abstract ApiMessage response(Q request, Supplier<StateAnswer> answers);

    @Override
    public final CompletionStage<ApiMessage> handle(RequestContext context, Q request) {
        if (isIgnored(request)) {
            return CompletableFuture.completedFuture(emptyResponse());
        }
        var answers = calls(request).stream().map(coordinator::ask).toList();
        return CompletableFutures.inOrder(answers).thenApply(all -> response(request, all.iterator()::next));
    }

    @Override
    public final ApiMessage failure(RequestContext context, Q request, ErrorCode error) {
        return response(request, () -> StateAnswer.refused(error));
    }
}
