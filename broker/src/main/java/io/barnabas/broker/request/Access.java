package io.barnabas.broker.request;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.wire.ApiMessage;

/**
 * The permissions that a client needs for requests of one API. {@link #call} enforces them: those for the whole request
 * before the handler sees it, and those for each of its resources before the response leaves.
 */
public final class Access {
    /** Every client may send the request. */
    public static final Access FOR_ALL = new Access(List.of(), false, false);

    /**
     * Each topic, group or transactional id succeeds or fails on its own. The handler calls {@link
     * RequestContext#allows} for each of them before it does or reveals anything, and returns Kafka's errors for those
     * that are not allowed. If it forgets one, {@link ResponseCheck} withholds the response. The handler must
     * be {@link #repeatable}, or a {@link PreauthorizingHandler}.
     */
    public static final Access PER_RESOURCE = new Access(List.of(), true, false);

    private final List<Need> needs;
    private final boolean isPerResource;
    private final boolean isRepeatable;

    private Access(List<Need> needs, boolean isPerResource, boolean isRepeatable) {
        this.needs = needs;
        this.isPerResource = isPerResource;
        this.isRepeatable = isRepeatable;
    }

    /** The client needs one of these operations on the cluster. */
    public static Access cluster(AclOperation... operations) {
        return new Access(List.of(new OnCluster(List.of(operations))), false, false);
    }

    /**
     * The client needs an operation on the one resource that the whole request is about.
     *
     * @param name gets a request of the handler that declares this access
     */
    public static <Q extends ApiMessage> Access to(
            AclOperation operation, ResourceType type, Function<Q, String> name) {
        return new Access(List.of(new OnResource<>(operation, type, name)), false, false);
    }

    /** The client needs an operation on the cluster that depends on what the request asks for. */
    public static <Q extends ApiMessage> Access clusterFor(Function<Q, AclOperation> operation) {
        return new Access(List.of(new OnClusterFor<>(operation)), false, false);
    }

    /** The client needs both. The first one that it lacks determines the error. */
    public Access and(Access other) {
        var both = new ArrayList<>(needs);
        both.addAll(other.needs);
        return new Access(List.copyOf(both), isPerResource || other.isPerResource, isRepeatable || other.isRepeatable);
    }

    /**
     * The handler changes nothing while an action is pending, so it may be repeated until an authorizer plugin has
     * decided all. If it filters a list, it takes that from {@link RequestContext#snapshotOf}.
     */
    public Access repeatable() {
        return new Access(needs, isPerResource, true);
    }

    boolean isRepeatable() {
        return isRepeatable;
    }

    /** Refuses a handler that could not work with an authorizer plugin, even if this node has none. */
    void verify(Handler<?> handler) {
        if (isPerResource && !isRepeatable && !(handler instanceof PreauthorizingHandler)) {
            throw new IllegalArgumentException(handler.api()
                    + " checks permissions for each resource, so it must be repeatable or a PreauthorizingHandler");
        }
    }

    /** Calls the handler if the client may send the request. No handler is called in any other way. */
    public <Q extends ApiMessage> CompletionStage<? extends ApiMessage> call(
            Handler<Q> handler, RequestContext context, Q request) {
        return call(handler, context, request, 0);
    }

    /** Like the other method, for a request that keeps so many bytes which no pool counts once its client has left. */
    public <Q extends ApiMessage> CompletionStage<? extends ApiMessage> call(
            Handler<Q> handler, RequestContext context, Q request, long retainedBytes) {
        var authorizer = context.connection().authorizer();
        if (authorizer == Authorizer.ALLOW_ALL) {
            return handler.handle(context, request);
        }
        return authorizer instanceof DeferredAccess deferred
                ? deferred.call(this, handler, context, request, retainedBytes)
                : enforce(handler, context, request);
    }

    /** The error that refuses the whole request, or NONE. */
    ErrorCode refusal(RequestContext context, ApiMessage request) {
        for (int i = 0; i < needs.size(); i++) {
            var need = needs.get(i);
            if (!need.isMet(context, request)) {
                return need.type().refusal();
            }
        }
        return ErrorCode.NONE;
    }

    <Q extends ApiMessage> CompletionStage<? extends ApiMessage> enforce(
            Handler<Q> handler, RequestContext context, Q request) {
        var refusal = refusal(context, request);
        if (refusal != ErrorCode.NONE) {
            return refuse(handler, context, request, refusal);
        }
        if (!isPerResource) {
            return handler.handle(context, request);
        }
        var check = new ResponseCheck(context, context.connection().authorizer().snapshot(), handler::topicName);
        return handler.handle(context, request).thenApply(response -> {
            if (response != null && !check.passes(handler.api(), request, response)) {
                handler.discard(response);
                throw new IllegalStateException("The response serves a resource that the client has no right to");
            }
            return response;
        });
    }

    private static <Q extends ApiMessage> CompletionStage<ApiMessage> refuse(
            Handler<Q> handler, RequestContext context, Q request, ErrorCode error) {
        var refusal = handler.failure(context, request, error);
        return refusal == null
                ? CompletableFuture.failedFuture(new CloseConnection(context.describe() + " is not authorized"))
                : CompletableFuture.completedFuture(refusal);
    }

    /** A permission without which the whole request is refused. */
    private interface Need {
        ResourceType type();

        boolean isMet(RequestContext context, ApiMessage request);
    }

    private record OnCluster(List<AclOperation> anyOf) implements Need {
        @Override
        public ResourceType type() {
            return ResourceType.CLUSTER;
        }

        @Override
        public boolean isMet(RequestContext context, ApiMessage request) {
            int last = anyOf.size() - 1;
            for (int i = 0; i < last; i++) {
                if (context.allowsOnClusterQuietly(anyOf.get(i))) {
                    return true;
                }
            }
            return context.allowsOnCluster(anyOf.get(last));
        }
    }

    private record OnResource<Q>(AclOperation operation, ResourceType type, Function<Q, String> name) implements Need {
        @Override
        @SuppressWarnings("unchecked")
        public boolean isMet(RequestContext context, ApiMessage request) {
            return context.allows(operation, type, name.apply((Q) request));
        }
    }

    private record OnClusterFor<Q>(Function<Q, AclOperation> operation) implements Need {
        @Override
        public ResourceType type() {
            return ResourceType.CLUSTER;
        }

        @Override
        @SuppressWarnings("unchecked")
        public boolean isMet(RequestContext context, ApiMessage request) {
            return context.allowsOnCluster(operation.apply((Q) request));
        }
    }
}
