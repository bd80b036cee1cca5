package io.barnabas.broker.clientmetrics;

import java.io.IOException;

/** Receives OTLP requests. Its {@code toString} may be logged. */
public interface OtlpEndpoint {
    /**
     * Sends one request, and waits for the response. One thread at a time.
     *
     * @throws IOException if there is no response; its message may be logged
     */
    OtlpResponse post(byte[] body) throws IOException;

    /** Makes the request that is under way fail, if there is one. Any thread that may wait. */
    void abort();
}
