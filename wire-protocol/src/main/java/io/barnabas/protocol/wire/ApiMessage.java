package io.barnabas.protocol.wire;

/** A message whose type has a number: a request or response (API key), a metadata record or a coordinator record. */
public interface ApiMessage extends Message {
    short apiKey();

    /** The throttle time of a response; 0 for a message that has none. */
    default int throttleTimeMs() {
        return 0;
    }

    /** Sets the throttle time of a response, if it has one in the version in which it will be written. */
    default void throttle(int ms, short version) {}
}
