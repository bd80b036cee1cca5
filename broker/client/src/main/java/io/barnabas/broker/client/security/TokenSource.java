package io.barnabas.broker.client.security;

import java.io.IOException;

/** Where a client gets its bearer token. Any thread. */
interface TokenSource extends AutoCloseable {
    /** The token for one login. */
    String token() throws IOException;

    /** A broker has refused the token. */
    default void refused() {}

    @Override
    default void close() {}
}
