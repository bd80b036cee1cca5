package io.barnabas.broker.client;

import io.barnabas.broker.client.connection.ClientClock;

/** A clock that only pauses move, and on which each passes at once. */
public final class HurriedClock implements ClientClock {
    private long nowMs = 1_000_000_000;

    @Override
    public long nowMs() {
        return nowMs;
    }

    @Override
    public void pause(long ms) {
        nowMs += ms;
    }

    @Override
    public boolean isInterrupted() {
        return false;
    }
}
