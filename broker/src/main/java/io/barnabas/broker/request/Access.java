package io.barnabas.broker.request;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.wire.ApiMessage;

/**
 * The permissions that a client needs for requests of one API. The network package checks {@link #cluster} before it
 * calls the handler, and responds with {@link Handler#failure} if the client lacks them.
 */
public final class Access {
    /** Every client may send the request. */
    public static final Access FOR_ALL = new Access(List.of());

    /**
     * The permissions depend on the topics, groups or transactional ids in the request. The handler calls {@link
     * RequestContext#allows} for each of them before it reveals anything about them. For those that are not allowed, it
     * returns the same errors as Kafka.
     */
    public static final Access PER_RESOURCE = new Access(List.of());

    private final List<Operation> cluster;

    private Access(List<Operation> cluster) {
        this.cluster = cluster;
    }

    /** The client needs one of these operations on the cluster. */
    public static Access cluster(Operation... operations) {
        return new Access(List.of(operations));
    }

    /** Calls the handler if the client may send the request. No handler is called in any other way. */
    public <Q extends ApiMessage> CompletionStage<? extends ApiMessage> call(
            Handler<Q> handler, RequestContext context, Q request) {
        if (isGranted(context)) {
            return handler.handle(context, request);
        }
        var refusal = handler.failure(context, request, ErrorCode.CLUSTER_AUTHORIZATION_FAILED);
        return refusal == null
                ? CompletableFuture.failedFuture(new CloseConnection(context.describe() + " is not authorized"))
                : CompletableFuture.completedFuture(refusal);
    }

    /** Whether the client may send the request. The handler may still refuse parts of it. */
    public boolean isGranted(RequestContext context) {
        if (cluster.isEmpty()) {
            return true;
        }
        int last = cluster.size() - 1;
        for (int i = 0; i < last; i++) {
            if (context.allowsOnClusterQuietly(cluster.get(i))) {
                return true;
            }
        }
        return context.allowsOnCluster(cluster.get(last));
    }
}
