package io.barnabas.protocol.wire;

import java.util.function.IntConsumer;

/** A generated message. Mutable and not thread-safe. */
public interface Message {
    short lowestVersion();

    short highestVersion();

    /** Throws IllegalStateException if a field is set that this version does not have and must not be ignored. */
    void write(WireWriter writer, short version);

    /**
     * Passes every error code in a response to {@code codes}, including 0 for no error. Does nothing for other
     * messages.
     */
    default void errorCodes(IntConsumer codes) {}

    /** Sets every error message that a response has in this version. For a response that fails as a whole. */
    default void explainErrors(String text, short version) {}
}
