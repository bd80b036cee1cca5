package io.barnabas.broker.client.connection;

import java.util.concurrent.TimeUnit;

/** The time by which a client and its command wait. A simulation brings its own. */
public interface ClientClock {
    /** Milliseconds since 1970. They never run backwards. */
    long nowMs();

    /** The time for timestamps. Unlike {@link #nowMs}, it follows when the machine's clock is set. */
    default long wallClockMs() {
        return nowMs();
    }

    /** Measures durations. */
    default long nanoTime() {
        return TimeUnit.MILLISECONDS.toNanos(nowMs());
    }

    default WaitDeadline deadlineIn(long ms) {
        return new WaitDeadline(this::nanoTime, ms);
    }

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
