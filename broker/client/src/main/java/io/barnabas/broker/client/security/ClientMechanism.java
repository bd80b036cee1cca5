package io.barnabas.broker.client.security;

import java.io.IOException;

/** The side of a SASL mechanism that logs in. One object serves many connections, on any thread. */
public interface ClientMechanism extends AutoCloseable {
    /** The name in a SaslHandshake request, such as {@code SCRAM-SHA-512}. */
    String name();

    /**
     * Begins one login. This method and those of the dialog may wait for a token endpoint or a KDC.
     *
     * @param host the name by which the client knows the broker
     */
    Dialog begin(String host) throws IOException;

    @Override
    default void close() {}

    /** One login. */
    interface Dialog {
        /**
         * The next bytes to send; null if the login is complete.
         *
         * @param challenge what the broker has sent; empty at the first call
         * @throws IOException with a sentence that says why the login cannot go on
         */
        byte[] respond(byte[] challenge) throws IOException;
    }
}
