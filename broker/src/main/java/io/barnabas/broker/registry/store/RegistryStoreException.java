package io.barnabas.broker.registry.store;

/** A call that the {@link RegistryStore} could not serve. The message is meant for the client. */
public final class RegistryStoreException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Only after {@link #TIMEOUT} may something have been stored. */
    public enum Reason {
        /** The topic cannot be created or written. */
        FAILED,
        /** It is unknown whether the write was stored. */
        TIMEOUT,
        /** This broker could not catch up in time. */
        NO_LEADER,
        /** Another registry or a mirror writes the topic. */
        READ_ONLY,
        /** The records of the decision do not fit in a batch. */
        TOO_LARGE
    }

    private final Reason reason;

    public RegistryStoreException(Reason reason, String message) {
        super(message, null, false, false);
        this.reason = reason;
    }

    public Reason reason() {
        return reason;
    }
}
