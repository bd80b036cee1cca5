package io.barnabas.broker.peer;

import java.util.concurrent.CompletionStage;
import java.util.function.Function;

import io.barnabas.protocol.message.FetchRequest;
import io.barnabas.protocol.message.FetchResponse;
import io.barnabas.protocol.wire.ApiMessage;

/**
 * Sends requests to other nodes of the cluster. Connections are opened when they are needed, and again when they are
 * lost. Any thread; never blocks.
 */
public interface Peers extends AutoCloseable {
    /** The name of the software in the ApiVersions requests of nodes. It tells them from clients. */
    String SOFTWARE_NAME = "barnabas";

    /**
     * Sends a request in the newest version that both nodes know. Requests of one lane reach a node in the order in
     * which they were sent, and several can be in flight. Not for requests that have no response (Produce with acks=0).
     *
     * <p>The stage completes on the thread of the connection, so code that runs on completion must not block. It fails
     * with a {@link PeerException} if the node cannot be reached or does not answer in time.
     *
     * @param timeoutMs the time within which the response must arrive. After that, the connection is closed, because
     *     responses to later requests would also be late
     * @param <R> the response that belongs to the request
     */
    <R extends ApiMessage> CompletionStage<R> send(int nodeId, Lane lane, ApiMessage request, long timeoutMs);

    /**
     * Sends a request on one of several connections of a lane. Responses come in the order of their requests, so a late
     * one delays only those of its own connection.
     */
    default <R extends ApiMessage> CompletionStage<R> send(
            int nodeId, Lane lane, int connection, ApiMessage request, long timeoutMs) {
        return send(nodeId, lane, request, timeoutMs);
    }

    /**
     * Sends a Fetch request on {@link Lane#BULK}. The records of the response may be in the buffer in which they
     * arrived, which is reused when the stage returned by {@code use} is complete. So nobody has to copy them.
     *
     * @param connection each number has its own connection to the node, on another thread if there are enough
     * @param timeoutMs as in {@link #send}
     * @param use gets the response on the thread of the connection, and must not block
     * @return completes like the stage returned by {@code use}, or fails like that of {@link #send}
     */
    default CompletionStage<Void> fetch(
            int nodeId,
            int connection,
            FetchRequest request,
            long timeoutMs,
            Function<FetchResponse, CompletionStage<Void>> use) {
        return this.<FetchResponse>send(nodeId, Lane.BULK, request, timeoutMs).thenCompose(use);
    }

    /** The memory that all responses from other nodes share. If it is used up, large ones wait. */
    default long responseMemoryBytes() {
        return Long.MAX_VALUE;
    }

    /**
     * Closes a connection, and prefers another address of the host for the next one. The name of a bootstrap server may
     * stand for several nodes, and the one that answers may be of no use.
     */
    default void tryAnotherAddress(int nodeId, Lane lane) {}

    /** Closes all connections. Requests without a response fail. */
    @Override
    void close();
}
