package io.barnabas.metadata.controller;

import io.barnabas.metadata.image.BrokerImage;

/**
 * Observes whether the processes of the brokers still run. When a process ends, its connections close and its port
 * refuses new ones. This shows long before the broker's session expires. Times are in ms of the controller's clock.
 * Thread-safe.
 */
@FunctionalInterface
public interface BrokerProcesses {
    /** Observes nothing, so that only heartbeats count. */
    BrokerProcesses UNOBSERVED = broker -> Observations.NOTHING;

    /** Returns what was observed of the process that made this registration. */
    Observations of(BrokerImage broker);

    /**
     * Observations of one process.
     *
     * @param lostMs when its connection closed; {@link #NEVER} if it has not
     * @param endedMs when the process was found to have ended; {@link #NEVER} if it may be running
     */
    record Observations(long lostMs, long endedMs) {
        public static final long NEVER = Long.MIN_VALUE;
        public static final Observations NOTHING = new Observations(NEVER, NEVER);
    }
}
