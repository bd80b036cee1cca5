package io.barnabas.broker.client;

import io.barnabas.broker.client.connection.ClientClock;
import io.barnabas.protocol.pacing.ExponentialBackoff;

/** Spaces the attempts at something that a cluster will soon be able to do, and ends them. */
public final class RetryWindow {
    /** Long enough for a cluster to notice a dead broker and to elect other leaders. */
    public static final long USUAL_MS = 30_000;

    private static final ExponentialBackoff BACKOFF = new ExponentialBackoff(10, 250);

    private final ClientClock clock;
    private final long endMs;
    private int failures;

    public RetryWindow(ClientClock clock, long forMs) {
        this.clock = clock;
        endMs = clock.nowMs() + forMs;
    }

    /** Waits a moment, and returns whether there is time for another attempt. */
    public boolean another() {
        if (clock.nowMs() >= endMs || clock.isInterrupted()) {
            return false;
        }
        clock.pause(BACKOFF.pauseMs(failures++));
        return true;
    }
}
