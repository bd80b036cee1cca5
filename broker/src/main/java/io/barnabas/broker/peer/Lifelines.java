package io.barnabas.broker.peer;

import java.util.concurrent.CompletionStage;

import io.barnabas.broker.client.HostPort;

/**
 * Opens connections that carry no requests. They only show to both ends that the other process is running. Any thread;
 * never blocks.
 */
public interface Lifelines extends AutoCloseable {
    /**
     * Connects to a node. The stage completes on an I/O thread, when this node has answered. It fails with a {@link java.net.ConnectException}
     * if the connection is refused, because no process listens there. It fails with another exception if the cause is
     * unknown.
     */
    CompletionStage<Lifeline> connect(int nodeId, HostPort address);

    /** Closes all connections. */
    @Override
    void close();

    /** An open connection. */
    interface Lifeline extends AutoCloseable {
        /** Completes, on an I/O thread, when either end has closed the connection. */
        CompletionStage<Void> ended();

        @Override
        void close();
    }
}
