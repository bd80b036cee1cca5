package io.barnabas.broker.network.memory;

/** A request is not handled, because it would wait for a stalled disk while the {@link AppendBacklog} is full. */
public final class StalledRequestException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public StalledRequestException() {
        super(
                "it writes to a partition whose disk is stalled, and other clients need the rest of the memory for requests",
                null,
                false,
                false);
    }
}
