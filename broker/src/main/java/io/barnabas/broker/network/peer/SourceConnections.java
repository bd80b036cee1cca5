package io.barnabas.broker.network.peer;

import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.IntFunction;

import io.barnabas.broker.client.connection.HostPort;
import io.barnabas.broker.network.ConnectionLimits;
import io.barnabas.broker.network.IoThreads;
import io.barnabas.broker.peer.Lane;
import io.barnabas.broker.peer.Peers;
import io.barnabas.broker.peer.SourceAccess;
import io.barnabas.protocol.message.FetchRequest;
import io.barnabas.protocol.message.FetchResponse;
import io.barnabas.protocol.wire.ApiMessage;

/**
 * {@link Peers} for the brokers of a mirror's source, to which this broker is an ordinary client. Each connection checks
 * the cluster id before it carries a request.
 */
public final class SourceConnections implements Peers {
    private final SourceCredentials credentials;
    private final PeerConnections connections;

    /**
     * Connects when a request needs it.
     *
     * @param threads closed by the caller, after this object
     * @param settings their cluster and their security are not used
     */
    public SourceConnections(
            IoThreads threads,
            ConnectionLimits limits,
            PeerSettings settings,
            SourceAccess access,
            IntFunction<HostPort> addresses) {
        credentials = new SourceCredentials(access);
        var ofClient = settings.inCluster(access.clusterId()).securedBy(PeerSecurity.PLAIN_CLIENT);
        connections = new PeerConnections(threads, limits, ofClient, credentials, addresses, PeerAddressLookup.SYSTEM);
    }

    @Override
    public <R extends ApiMessage> CompletionStage<R> send(int nodeId, Lane lane, ApiMessage request, long timeoutMs) {
        return connections.send(nodeId, lane, request, timeoutMs);
    }

    @Override
    public <R extends ApiMessage> CompletionStage<R> send(
            int nodeId, Lane lane, int connection, ApiMessage request, long timeoutMs) {
        return connections.send(nodeId, lane, connection, request, timeoutMs);
    }

    @Override
    public CompletionStage<Void> fetch(
            int nodeId,
            int connection,
            FetchRequest request,
            long timeoutMs,
            Function<FetchResponse, CompletionStage<Void>> use) {
        return connections.fetch(nodeId, connection, request, timeoutMs, use);
    }

    /** The responses share the memory of producers, who keep the other half. */
    @Override
    public long responseMemoryBytes() {
        return connections.responseMemoryBytes() / 2;
    }

    @Override
    public void tryAnotherAddress(int nodeId, Lane lane) {
        connections.tryAnotherAddress(nodeId, lane);
    }

    /** Does not wait, because a mirror may end on an I/O thread. */
    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // Closing does not fail.
    public void close() {
        connections.closeSoon().whenComplete((closed, failure) -> credentials.close());
    }
}
