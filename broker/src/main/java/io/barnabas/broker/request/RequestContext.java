package io.barnabas.broker.request;

import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.wire.ApiMessage;

/**
 * The header of a request and the connection on which it arrived.
 *
 * @param clientId empty if the client gave none
 */
public record RequestContext(Connection connection, ApiKey api, short apiVersion, int correlationId, String clientId) {
    /** The name of the only resource of type {@link ResourceType#CLUSTER}. */
    static final String CLUSTER_NAME = "kafka-cluster";

    private static final int MAX_LOGGED_ID_CHARS = 256;

    /**
     * The context of a request that this node sends to the controller on its own behalf. Such a request needs no
     * permissions.
     */
    public static RequestContext ofThisNode(ApiMessage request) {
        var api = ApiKey.of(request.apiKey()).orElseThrow();
        return ofNode(api, api.highestVersion());
    }

    /**
     * The context of a request that any node of the cluster sends to the controller on its own behalf. Such a request
     * needs no permissions.
     */
    public static RequestContext ofNode(ApiKey api, short apiVersion) {
        return new RequestContext(Connection.OF_NODE, api, apiVersion, 0, "");
    }

    /** Whether a node of the cluster sent the request on its own behalf, and not for a client. */
    public boolean isOfNode() {
        return connection == Connection.OF_NODE;
    }

    /**
     * The context of a client's request that another broker has forwarded inside this request. The client's permissions
     * are checked here, too.
     */
    public RequestContext passedOn(
            ApiKey clientsApi,
            short clientsVersion,
            String clientsId,
            ClientPrincipal principal,
            InetAddress clientAddress) {
        var client = new Connection(
                connection.id(), listenerName(), clientAddress, connection.thread(), connection.authorizer());
        client.authenticatedAs(principal);
        client.limitedBy(connection.quotas());
        client.resumesWith(connection::resume);
        return new RequestContext(client, clientsApi, clientsVersion, correlationId, clientsId);
    }

    /** The context of another request that this node sends for the same client, with that client's rights and quotas. */
    public RequestContext causing(ApiKey other) {
        return new RequestContext(connection, other, other.highestVersion(), correlationId, clientId);
    }

    public String listenerName() {
        return connection.listenerName();
    }

    public InetAddress clientAddress() {
        return connection.clientAddress();
    }

    public ClientPrincipal principal() {
        return connection.principal();
    }

    /**
     * Whether the client may do this with a resource, which need not exist. A handler calls this before it reveals
     * anything about the resource. If it returns false, the client gets the error {@link ResourceType#refusal}.
     */
    public boolean allows(AclOperation operation, ResourceType type, String name) {
        return connection.authorizer().allows(this, operation, type, name, true);
    }

    /**
     * Like {@link #allows}, but a refusal does not appear in the audit log: because the client did not name the
     * resource, or because another permission suffices.
     */
    public boolean allowsQuietly(AclOperation operation, ResourceType type, String name) {
        return connection.authorizer().allows(this, operation, type, name, false);
    }

    public boolean allowsOnCluster(AclOperation operation) {
        return allows(operation, ResourceType.CLUSTER, CLUSTER_NAME);
    }

    /** Like {@link #allowsQuietly}, for the cluster. */
    public boolean allowsOnClusterQuietly(AclOperation operation) {
        return allowsQuietly(operation, ResourceType.CLUSTER, CLUSTER_NAME);
    }

    /** Whether the client may do this with at least one resource of this type, existing or not. */
    public boolean allowsAny(AclOperation operation, ResourceType type) {
        return connection.authorizer().allowsAny(this, operation, type);
    }

    /** Checks each topic, also after a refusal, so that a plugin is asked for all of them at once. */
    public boolean allowsToDescribeAll(Stream<String> topics) {
        return topics.map(topic -> allows(AclOperation.DESCRIBE, ResourceType.TOPIC, topic))
                .reduce(true, Boolean::logicalAnd);
    }

    /** Whether the node has a {@link DeferredAuthorizer}, for which only a request or {@link #whenDecided} can wait. */
    public boolean decidesLater() {
        return connection.authorizer() instanceof DeferredAccess;
    }

    /** Whether a permission was denied only because the authorizer has not been asked yet. */
    public boolean hasPendingActions() {
        return connection.authorizer() instanceof DeferredAccess deferred && deferred.hasPendingActions(this);
    }

    /**
     * Returns the same value each time that a handler is repeated for an authorizer plugin. A list that keeps growing
     * would otherwise never be fully decided. The handler must not change the value.
     *
     * @param name tells the lists of one request apart
     */
    public <T> T snapshotOf(String name, Supplier<T> list) {
        return connection.authorizer() instanceof DeferredAccess deferred
                ? deferred.snapshotOf(this, name, list)
                : list.get();
    }

    /**
     * The entries that the client may describe, for one list of a request that is too large for {@link #snapshotOf}.
     * A repeated handler passes a fresh list, and names that were not in the first one are left out.
     */
    public <T> CompletionStage<List<T>> describable(ResourceType type, List<T> entries, Function<T, String> name) {
        return connection.authorizer() instanceof DeferredAccess deferred
                ? deferred.describable(this, type, entries, name)
                : CompletableFuture.completedFuture(entries.stream()
                        .filter(entry -> allowsQuietly(AclOperation.DESCRIBE, type, name.apply(entry)))
                        .toList());
    }

    /**
     * Sets how to end a wait whose length the client has chosen. The task runs, on any thread, if another user needs
     * the memory in which this request keeps the decisions of an authorizer plugin.
     */
    public void whenMemoryIsNeeded(Runnable endWait) {
        if (connection.authorizer() instanceof DeferredAccess deferred) {
            deferred.whenMemoryIsNeeded(this, endWait);
        }
    }

    /**
     * Checks permissions that {@link PreauthorizingHandler#preauthorize} cannot know, also after the request has ended.
     *
     * @param code asks the context that it gets. It may be repeated after a refusal, so it must have no effect then
     */
    public <T> CompletionStage<T> whenDecided(Function<RequestContext, T> code) {
        return whenDecided(task -> connection.resume(Cost.HIGH, task), code);
    }

    /** The same, but the code is repeated on these threads. */
    public <T> CompletionStage<T> whenDecided(Executor threads, Function<RequestContext, T> code) {
        return connection.authorizer() instanceof DeferredAccess deferred
                ? deferred.whenDecided(this, threads, code)
                : CompletableFuture.completedFuture(code.apply(this));
    }

    /** The connection's own thread {@code io-n}. {@link Handler#handle} may be called on another one. */
    public Executor thread() {
        return connection.thread();
    }

    /** The client id for a log line. The whole one may have 32 KiB. */
    public String shortClientId() {
        return clientId.length() <= MAX_LOGGED_ID_CHARS ? clientId : clientId.substring(0, MAX_LOGGED_ID_CHARS) + "...";
    }

    /** Names the request in a log line. */
    public String describe() {
        return api + " v" + apiVersion + " (correlation id " + correlationId + ", client id " + shortClientId()
                + ", from " + clientAddress().getHostAddress() + ")";
    }
}
