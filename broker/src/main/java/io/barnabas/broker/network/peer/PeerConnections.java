package io.barnabas.broker.network.peer;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.IntFunction;

import io.barnabas.broker.client.connection.HostPort;
import io.barnabas.broker.network.ConnectionLimits;
import io.barnabas.broker.network.IoThreads;
import io.barnabas.broker.peer.Lane;
import io.barnabas.broker.peer.Peers;
import io.barnabas.protocol.message.FetchRequest;
import io.barnabas.protocol.message.FetchResponse;
import io.barnabas.protocol.wire.ApiMessage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@link Peers} over sockets: one {@link PeerConnection} for each node, lane and fetcher, on the I/O threads that also serve the
 * listeners. A node that has listeners for brokers and for controllers needs an instance for each of the two, because
 * their addresses differ.
 */
public final class PeerConnections implements Peers {
    private static final Logger LOG = LoggerFactory.getLogger(PeerConnections.class);
    private static final long CLOSE_S = 5;

    private final IoThreads threads;
    private final ConnectionLimits limits;
    private final PeerSettings settings;
    private final PeerCredentials credentials;
    private final IntFunction<HostPort> addresses;
    private final PeerAddressLookup names;
    private final Map<Target, PeerConnection> connections = new ConcurrentHashMap<>();
    private final LoopChoice bulkLoops;
    private volatile boolean closed;

    private record Target(int nodeId, Lane lane, int number) {}

    /**
     * @param threads closed by the caller, after this object
     * @param addresses the address of a node, asked before each attempt to connect; null if it is unknown
     */
    public PeerConnections(
            IoThreads threads, ConnectionLimits limits, PeerSettings settings, IntFunction<HostPort> addresses) {
        this(threads, limits, settings, addresses, PeerAddressLookup.SYSTEM);
    }

    /** @param resolvers looks up host names, which may take long */
    public PeerConnections(
            IoThreads threads,
            ConnectionLimits limits,
            PeerSettings settings,
            IntFunction<HostPort> addresses,
            Executor resolvers) {
        this(threads, limits, settings, addresses, new PeerAddressLookup(resolvers));
    }

    PeerConnections(
            IoThreads threads,
            ConnectionLimits limits,
            PeerSettings settings,
            IntFunction<HostPort> addresses,
            PeerAddressLookup names) {
        this(threads, limits, settings, () -> CompletableFuture.completedFuture(settings.security()), addresses, names);
    }

    PeerConnections(
            IoThreads threads,
            ConnectionLimits limits,
            PeerSettings settings,
            PeerCredentials credentials,
            IntFunction<HostPort> addresses,
            PeerAddressLookup names) {
        this.credentials = credentials;
        this.threads = threads;
        this.limits = limits;
        this.settings = settings;
        this.addresses = addresses;
        this.names = names;
        this.bulkLoops = new LoopChoice(threads.group());
    }

    @Override
    public <R extends ApiMessage> CompletionStage<R> send(int nodeId, Lane lane, ApiMessage request, long timeoutMs) {
        return send(nodeId, lane, 0, request, timeoutMs);
    }

    @Override
    @SuppressWarnings("unchecked")
    public <R extends ApiMessage> CompletionStage<R> send(
            int nodeId, Lane lane, int connection, ApiMessage request, long timeoutMs) {
        return (CompletionStage<R>) connection(nodeId, lane, connection).send(request, timeoutMs, null);
    }

    @Override
    @SuppressWarnings("unchecked")
    public CompletionStage<Void> fetch(
            int nodeId,
            int connection,
            FetchRequest request,
            long timeoutMs,
            Function<FetchResponse, CompletionStage<Void>> use) {
        return (CompletionStage<Void>) (CompletionStage<?>) connection(nodeId, Lane.BULK, connection)
                .send(request, timeoutMs, response -> use.apply((FetchResponse) response));
    }

    @Override
    public long responseMemoryBytes() {
        // Clients and other nodes have pools of the same size, and one frame may fill a pool.
        return limits.maxRequestBytes();
    }

    @Override
    public void tryAnotherAddress(int nodeId, Lane lane) {
        connection(nodeId, lane, 0).tryAnotherAddress();
    }

    private PeerConnection connection(int nodeId, Lane lane, int number) {
        var connection = connections.computeIfAbsent(
                new Target(nodeId, lane, number),
                target -> new PeerConnection(
                        nodeId,
                        lane,
                        threads,
                        lane == Lane.BULK
                                ? bulkLoops.next(nodeId)
                                : threads.group().next(),
                        limits,
                        settings,
                        credentials,
                        () -> addresses.apply(nodeId),
                        names));
        if (closed) {
            // close() may have missed a connection that was created meanwhile.
            connection.close();
        }
        return connection;
    }

    /** Completes when all connections are closed. */
    CompletableFuture<Void> closeSoon() {
        closed = true;
        return CompletableFuture.allOf(
                connections.values().stream().map(PeerConnection::close).toArray(CompletableFuture<?>[]::new));
    }

    @Override
    public void close() {
        try {
            closeSoon().get(CLOSE_S, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn("Some connections to other nodes did not close", e);
        }
    }
}
