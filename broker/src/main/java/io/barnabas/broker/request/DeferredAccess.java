package io.barnabas.broker.request;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;

import io.barnabas.broker.job.CompletableFutures;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.wire.ApiMessage;

/**
 * Lets the requests of one connection wait for a {@link DeferredAuthorizer}, without a thread. Code that has no effects
 * is repeated until all its questions are decided. A handler with effects runs once, after that. Any thread.
 */
final class DeferredAccess implements Authorizer {
    /** Answers lead to further questions, and a list may grow meanwhile. */
    static final int MOST_ROUNDS = 16;

    private final DeferredAuthorizer authorizer;
    private final Map<ContextIdentity, RequestDecisions> inProgress = new ConcurrentHashMap<>();
    private final Map<DecisionRounds, CompletableFuture<?>> unanswered = new ConcurrentHashMap<>();

    /** Completes when the last request that may overlap has begun. Fails if no later one may, as it would overtake. */
    private final AtomicReference<CompletableFuture<Void>> lastTurn =
            new AtomicReference<>(CompletableFuture.completedFuture(null));

    private volatile boolean isClosed;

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
    }

    <Q extends ApiMessage> CompletionStage<? extends ApiMessage> call(
            Access access, Handler<Q> handler, RequestContext context, Q request) {
        if (handler.api() == ApiKey.API_VERSIONS) {
            // Nodes and health checks begin with it, and it needs no permission.
            return access.enforce(handler, context, request);
        }
        var declared = handler.declaration();
        var rounds = new DecisionRounds(context, declared.cost(), ForeseenQuestions.lacksErrorField(context, request));
        if (ForeseenQuestions.REPEATABLE.contains(handler.api())) {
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

    <T> CompletionStage<T> whenDecided(RequestContext context, Function<RequestContext, T> code) {
        var rounds = new DecisionRounds(context, Cost.HIGH, false);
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

        DecisionRounds(RequestContext outer, Cost cost, boolean lacksErrorField) {
            this.lacksErrorField = lacksErrorField;
            context = new RequestContext(
                    outer.connection(), outer.api(), outer.apiVersion(), outer.correlationId(), outer.clientId());
            decisions =
                    new RequestDecisions(authorizer.decisions, outer.principal().text(), of(outer));
            threads = task -> outer.connection().resume(cost, task);
            inProgress.put(new ContextIdentity(context), decisions);
        }

        /** Whatever comes of an attempt with open questions is dropped. */
        <T> CompletionStage<T> untilDecided(Function<RequestContext, CompletionStage<T>> attempt) {
            var result = CompletableFuture.completedFuture(context).thenCompose(attempt);
            // A handler may wait for minutes, and its request must not be kept for that long.
            var again = roundsLeft == 0 ? null : attempt;
            return result.handle((value, failure) -> decisions.hasOpen())
                    .thenCompose(isOpen ->
                            isOpen ? askOpen().thenComposeAsync(done -> untilDecided(again), threads) : result);
        }

        <Q extends ApiMessage> CompletionStage<ApiMessage> handleOnce(
                Access access, Handler<Q> handler, Q request, CompletableFuture<Void> turn) {
            if (access.refusal(context, request) == ErrorCode.NONE) {
                handler.foresee(context, request);
            }
            if (decisions.hasOpen()) {
                return CompletableFuture.completedFuture(null);
            }
            roundsLeft = 0;
            var answer = access.enforce(handler, context, request);
            if (!decisions.hasOpen()) {
                turn.complete(null);
            }
            return answer.thenApply(response -> {
                if (response != null && decisions.hasOpen()) {
                    handler.discard(response);
                }
                return response;
            });
        }

        private CompletionStage<Void> askOpen() {
            if (roundsLeft-- == 0) {
                throw new MissingDecision(
                        "the resources of " + context.api() + " have changed while the authorizer was asked");
            }
            var questions = decisions.takeOpen();
            var answer = authorizer.ask(context, questions);
            unanswered.put(this, answer);
            if (isClosed) {
                closed();
            }
            return answer.handle((allowed, failure) -> {
                unanswered.remove(this);
                if (failure != null) {
                    var cause = CompletableFutures.unwrap(failure);
                    throw lacksErrorField ? new MissingDecision(cause.getMessage()) : new CompletionException(cause);
                }
                decisions.decide(questions.keySet(), allowed);
                return null;
            });
        }

        void end() {
            inProgress.remove(new ContextIdentity(context));
            decisions.release();
        }
    }

    /** A client may leave without waiting for the response, but must not fill the memory so. */
    void closed() {
        isClosed = true;
        for (var request : List.copyOf(unanswered.keySet())) {
            var answer = unanswered.remove(request);
            if (answer == null) {
                continue;
            }
            if (authorizer.withoutClient.tryAcquire()) {
                var unused = answer.whenComplete((allowed, failure) -> authorizer.withoutClient.release());
            } else {
                answer.completeExceptionally(new MissingDecision("its client has left before the authorizer answered"));
            }
        }
    }

    /** Null if the request is not in progress. */
    private RequestDecisions of(RequestContext context) {
        return inProgress.get(new ContextIdentity(context));
    }

    boolean hasOpenQuestions(RequestContext context) {
        return of(context).hasOpen();
    }

    @Override
    public boolean allows(
            RequestContext context, AclOperation operation, ResourceType type, String name, boolean audited) {
        return name != null && allows(context, new AccessQuestion(operation, type, name), audited);
    }

    private boolean allows(RequestContext context, AccessQuestion question, boolean audited) {
        var decisions = of(context);
        return decisions == null
                ? authorizer.allows(context, question.operation(), question.type(), question.name(), audited)
                : authorizer.isRightOfNode(context, question.operation(), question.type())
                        || decisions.allows(question, audited);
    }

    @Override
    public boolean allowsAny(RequestContext context, AclOperation operation, ResourceType type) {
        return allows(context, new AccessQuestion(operation, type, null), false);
    }

    @Override
    public Authorizer forConnection() {
        return authorizer.forConnection();
    }

    /** Allows only what has been decided, and opens no question. */
    @Override
    public Authorizer snapshot() {
        return new Authorizer() {
            @Override
            public boolean allows(
                    RequestContext context, AclOperation operation, ResourceType type, String name, boolean audited) {
                return authorizer.isRightOfNode(context, operation, type)
                        || Boolean.TRUE.equals(of(context).find(new AccessQuestion(operation, type, name)));
            }

            @Override
            public boolean allowsAny(RequestContext context, AclOperation operation, ResourceType type) {
                return allows(context, operation, type, null, false);
            }
        };
    }
}
