package io.barnabas.broker.request;

/**
 * A handler throws this exception to close the connection where Kafka also closes it (after a failed Produce request
 * with acks=0). It is not a bug and is not logged as one.
 */
public final class CloseConnection extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** @param reason completes the sentence "Closing the connection: …" */
    public CloseConnection(String reason) {
        super(reason, null, false, false);
    }
}
