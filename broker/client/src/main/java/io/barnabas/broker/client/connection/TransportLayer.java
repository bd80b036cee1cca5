package io.barnabas.broker.client.connection;

import java.io.IOException;
import java.nio.ByteBuffer;

/** The stream of bytes to a node, with or without TLS. No method waits. */
public interface TransportLayer extends AutoCloseable {
    /** Goes on connecting, and returns whether that is done. */
    boolean connect() throws IOException;

    /** Reads what has arrived, and returns whether there was anything. */
    boolean read(ByteBuffer to) throws IOException;

    /** Writes as much as the socket takes, and returns whether it took anything. */
    boolean write(ByteBuffer from) throws IOException;

    /** Whether the socket has all bytes that {@link #write} has taken. */
    default boolean isFlushed() {
        return true;
    }

    /** Lets the selector wake up when bytes arrive, and also when there is room for more if {@code toWrite}. */
    void watch(boolean toWrite);

    @Override
    void close();
}
