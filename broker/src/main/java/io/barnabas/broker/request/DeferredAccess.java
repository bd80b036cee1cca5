package io.barnabas.broker.request;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;

import io.barnabas.broker.job.CompletableFutures;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.wire.ApiMessage;

/**
 * Lets the requests of one connection wait for a {@link DeferredAuthorizer}, without a thread. Code that has no effects
 * is repeated until all its actions are decided. A handler with effects runs once, after that. Any thread.
 */
final class DeferredAccess implements Authorizer {
    /** Decisions lead to further actions. A wait for memory is a round too. */
    static final int MOST_ROUNDS = 16;

    /** What a waiting request takes besides its message: its futures, its context and a few decisions. */
    static final int REQUEST_OVERHEAD_BYTES = 2 << 10;

    private final DeferredAuthorizer authorizer;
    private final Map<ContextIdentity, RequestDecisions> inProgress = new ConcurrentHashMap<>();
    private final AuthorizerWaits waits;

    /** Completes when the last request that may overlap has begun. Fails if no later one may, as it would overtake. */
    private final AtomicReference<CompletableFuture<Void>> lastTurn =
            new AtomicReference<>(CompletableFuture.completedFuture(null));

    /** A client may send equal headers. */
    private record ContextIdentity(RequestContext context) {
        @Override
        @SuppressWarnings("ReferenceEquality")
        public boolean equals(Object other) {
            return other instanceof ContextIdentity that && that.context == context;
        }

        @Override
        public int hashCode() {
            return System.identityHashCode(context);
        }
    }

    DeferredAccess(DeferredAuthorizer authorizer) {
        this.authorizer = authorizer;
        waits = new AuthorizerWaits(authorizer.disconnected);
    }

    <Q extends ApiMessage> CompletionStage<? extends ApiMessage> call(
            Access access, Handler<Q> handler, RequestContext context, Q request, long retainedBytes) {
        if (handler.api() == ApiKey.API_VERSIONS) {
            // Nodes and health checks begin with it, and it needs no permission.
            return access.enforce(handler, context, request);
        }
        var declared = handler.declaration();
        var rounds = new DecisionRounds(
                context,
                task -> context.connection().resume(declared.cost(), task),
                MissingDecision.lacksErrorField(context, request),
                retainedBytes);
        if (access.isRepeatable()) {
            return rounds.untilDecided(
                            own -> access.enforce(handler, own, request).thenApply(ApiMessage.class::cast))
                    .whenComplete((response, failure) -> rounds.end());
        }
        var turn = new CompletableFuture<Void>();
        var before = declared.ordering() == Ordering.OVERLAPPING
                ? lastTurn.getAndSet(turn)
                : CompletableFuture.<Void>completedFuture(null);
        Function<Void, CompletionStage<ApiMessage>> begin =
                ready -> rounds.untilDecided(own -> rounds.handleOnce(access, handler, request, turn));
        // Unlike thenComposeAsync, handleAsync also passes a failure on without recursion.
        var answer = before.isDone()
                ? before.thenCompose(begin)
                : before.handleAsync((ready, failure) -> null, rounds.threads)
                        .thenCompose(ended -> before.thenCompose(begin));
        return answer.whenComplete((response, failure) -> {
            rounds.end();
            if (CompletableFutures.unwrap(failure) instanceof MissingDecision missing) {
                turn.completeExceptionally(missing);
            } else {
                turn.complete(null);
            }
        });
    }

    <T> CompletionStage<T> whenDecided(RequestContext context, Executor threads, Function<RequestContext, T> code) {
        var rounds = new DecisionRounds(context, threads, false, 0);
        return rounds.untilDecided(own -> CompletableFuture.completedFuture(code.apply(own)))
                .whenComplete((result, failure) -> rounds.end());
    }

    /** The attempts for one request. One thread at a time uses it. */
    private final class DecisionRounds {
        private final RequestContext context;
        private final RequestDecisions decisions;
        private final Executor threads;
        private final boolean lacksErrorField;
        private int roundsLeft = MOST_ROUNDS;
        private long waitingBytes;

        DecisionRounds(RequestContext outer, Executor threads, boolean lacksErrorField, long retainedBytes) {
            this.lacksErrorField = lacksErrorField;
            context = new RequestContext(
                    outer.connection(), outer.api(), outer.apiVersion(), outer.correlationId(), outer.clientId());
            decisions =
                    new RequestDecisions(authorizer.decisions, outer.principal().text(), of(outer));
            this.threads = threads;
            inProgress.put(new ContextIdentity(context), decisions);
            waitingBytes = retainedBytes + REQUEST_OVERHEAD_BYTES;
            waits.add(context.principal().text(), waitingBytes);
        }

        /** Whatever comes of an attempt with pending actions is dropped. */
        <T> CompletionStage<T> untilDecided(Function<RequestContext, CompletionStage<T>> attempt) {
            var result = CompletableFuture.completedFuture(context).thenCompose(attempt);
            // A handler may wait for minutes, and its request must not be kept for that long.
            var again = roundsLeft == 0 ? null : attempt;
            return result.handle((value, failure) -> decisions.hasPending())
                    .thenCompose(isPending ->
                            isPending ? askPending().thenComposeAsync(done -> untilDecided(again), threads) : result);
        }

        <Q extends ApiMessage> CompletionStage<ApiMessage> handleOnce(
                Access access, Handler<Q> handler, Q request, CompletableFuture<Void> turn) {
            if (access.refusal(context, request) == ErrorCode.NONE
                    && handler instanceof PreauthorizingHandler<Q> checking) {
                checking.preauthorize(context, request);
            }
            if (decisions.hasPending()) {
                return CompletableFuture.completedFuture(null);
            }
            roundsLeft = 0;
            stopWaiting();
            var answer = access.enforce(handler, context, request);
            if (!decisions.hasPending()) {
                turn.complete(null);
            }
            return answer.thenApply(response -> {
                if (response != null && decisions.hasPending()) {
                    handler.discard(response);
                }
                return response;
            });
        }

        private CompletionStage<Void> askPending() {
            if (roundsLeft-- == 0) {
                throw new MissingDecision(
                        "the resources of " + context.api() + " have changed while the authorizer was asked");
            }
            if (!decisions.tryReserve()) {
                return decisions.awaitMemory(wait -> {
                    authorizer.limitTime(wait);
                    return waits.watch(wait);
                });
            }
            var list = decisions.pendingList();
            if (list != null) {
                return askInChunks(list);
            }
            var actions = decisions.takePending();
            return ask(actions).thenAccept(allowed -> decisions.decide(actions, allowed));
        }

        private CompletionStage<Void> askInChunks(ListDecisions list) {
            return ask(list.nextChunk())
                    .thenAccept(list::decideChunk)
                    .thenComposeAsync(
                            done -> list.hasPending() ? askInChunks(list) : CompletableFuture.completedFuture(null),
                            threads);
        }

        private CompletionStage<Set<AclAction>> ask(Map<AclAction, Boolean> actions) {
            return waits.watch(authorizer.ask(context, actions)).handle((allowed, failure) -> {
                if (failure != null) {
                    var cause = CompletableFutures.unwrap(failure);
                    throw lacksErrorField ? new MissingDecision(cause.getMessage()) : new CompletionException(cause);
                }
                return allowed;
            });
        }

        private void stopWaiting() {
            waits.add(context.principal().text(), -waitingBytes);
            waitingBytes = 0;
        }

        void end() {
            stopWaiting();
            inProgress.remove(new ContextIdentity(context));
            decisions.release();
        }
    }

    void closed() {
        waits.disconnected();
    }

    boolean delaysAppends() {
        return !lastTurn.get().isDone();
    }

    <T> T snapshotOf(RequestContext context, String name, Supplier<T> list) {
        return of(context).snapshotOf(name, list);
    }

    /** Leaves the caller's thread, which may be that of a shard, because sorting and searching can take seconds. */
    <T> CompletionStage<List<T>> describable(
            RequestContext context, ResourceType type, List<T> entries, Function<T, String> name) {
        return CompletableFuture.supplyAsync(
                () -> {
                    var list = of(context).listOf(type, entries.stream().map(name));
                    return entries.stream()
                            .filter(entry -> list.allows(new AclAction(AclOperation.DESCRIBE, type, name.apply(entry))))
                            .toList();
                },
                task -> context.connection().resume(Cost.HIGH, task));
    }

    void whenMemoryIsNeeded(RequestContext context, Runnable endWait) {
        var decisions = of(context);
        if (decisions != null) {
            decisions.whenMemoryIsNeeded(endWait);
        }
    }

    /** Null if the request is not in progress. */
    private RequestDecisions of(RequestContext context) {
        return inProgress.get(new ContextIdentity(context));
    }

    boolean hasPendingActions(RequestContext context) {
        return of(context).hasPending();
    }

    @Override
    public boolean allows(
            RequestContext context, AclOperation operation, ResourceType type, String name, boolean audited) {
        return name != null && allows(context, new AclAction(operation, type, name), audited);
    }

    private boolean allows(RequestContext context, AclAction action, boolean audited) {
        var decisions = of(context);
        return decisions == null
                ? authorizer.allows(context, action.operation(), action.type(), action.name(), audited)
                : authorizer.isRightOfNode(context, action.operation(), action.type())
                        || decisions.allows(action, audited);
    }

    @Override
    public boolean allowsAny(RequestContext context, AclOperation operation, ResourceType type) {
        return allows(context, new AclAction(operation, type, null), false);
    }

    @Override
    public Authorizer forConnection() {
        return authorizer.forConnection();
    }

    /** Allows only what has been decided, and makes no action pending. */
    @Override
    public Authorizer snapshot() {
        return new Authorizer() {
            @Override
            public boolean allows(
                    RequestContext context, AclOperation operation, ResourceType type, String name, boolean audited) {
                return authorizer.isRightOfNode(context, operation, type)
                        || Boolean.TRUE.equals(of(context).find(new AclAction(operation, type, name)));
            }

            @Override
            public boolean allowsAny(RequestContext context, AclOperation operation, ResourceType type) {
                return allows(context, operation, type, null, false);
            }
        };
    }
}
