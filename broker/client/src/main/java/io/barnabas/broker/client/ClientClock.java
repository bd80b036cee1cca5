package io.barnabas.broker.client;

/** The time by which a client and its command wait. A simulation brings its own. */
public interface ClientClock {
    /** Milliseconds since 1970. They never run backwards. */
    long nowMs();

    /** Waits, but ends early when the command is interrupted. */
    void pause(long ms);

    /** Whether the user has asked the command to end. */
    boolean isInterrupted();

    /** Like {@link #pause}, for callers that end at an interruption. */
    default void sleep(long ms) throws InterruptedException {
        pause(ms);
        if (isInterrupted()) {
            throw new InterruptedException();
        }
    }
}
