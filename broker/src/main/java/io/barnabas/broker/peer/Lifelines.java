package io.barnabas.broker.peer;

import java.util.Optional;
import java.util.concurrent.CompletionStage;

import io.barnabas.broker.client.connection.HostPort;

/**
 * Opens connections that carry no requests. They only show to both ends that the other process is running. Any thread;
 * never blocks.
 */
public interface Lifelines extends AutoCloseable {
    /**
     * Connects to a node. The stage completes on an I/O thread, when this node has answered. It fails with a {@link java.net.ConnectException}
     * if the connection is refused, because no process listens there. It fails with another exception if the cause is
     * unknown, or if TLS or the login fails.
     */
    CompletionStage<Lifeline> connect(int nodeId, HostPort address);

    /**
     * The way to a listener of brokers, whose security may differ from that of the controller listener.
     *
     * @param securityProtocol as the broker has registered it
     * @return empty if this node lacks the settings for this protocol
     */
    default Optional<Connector> toBrokers(String listener, short securityProtocol) {
        return Optional.of(this::connect);
    }

    /** Closes all connections. */
    @Override
    void close();

    /** Opens lifelines to one kind of listener, like {@link Lifelines#connect}. */
    interface Connector {
        CompletionStage<Lifeline> connect(int nodeId, HostPort address);
    }

    /** An open connection. */
    interface Lifeline extends AutoCloseable {
        /** Completes, on an I/O thread, when either end has closed the connection. */
        CompletionStage<Void> ended();

        @Override
        void close();
    }
}
