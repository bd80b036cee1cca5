package io.barnabas.broker.simulation.machines;

import java.util.HashMap;
import java.util.Map;

import io.barnabas.storage.runtime.Clock;

/** The wall clocks of the machines of one cluster. They show the simulation's time until they are set. */
public final class NodeClocks {
    private final EventQueue events;
    private final Map<Integer, Long> skewsMs = new HashMap<>();
    private final Map<Integer, Long> leapsMs = new HashMap<>();
    private long maxSkewMs;
    private long advanceMs;

    NodeClocks(EventQueue events) {
        this.events = events;
    }

    Clock of(int nodeId) {
        return new Clock() {
            @Override
            public long nowMs() {
                return events.nowMs()
                        + advanceMs
                        + (maxSkewMs == 0 ? 0 : skewsMs.getOrDefault(nodeId, 0L))
                        + (leapsMs.isEmpty() ? 0 : leapsMs.getOrDefault(nodeId, 0L));
            }

            @Override
            public long nanoTime() {
                return events.nanoTime();
            }

            @Override
            public void sleep(long ms) {
                events.sleep(ms);
            }
        };
    }

    /** Call this before a client starts, because the checkers allow for it. */
    public void allowSkew(long maxMs) {
        maxSkewMs = maxMs;
    }

    /** How far a clock may ever be ahead or behind. */
    public long maxSkewMs() {
        return maxSkewMs;
    }

    /** No clock shows a later time. */
    public long latestMs() {
        return events.nowMs() + advanceMs + maxSkewMs;
    }

    /** Makes a clock jump forwards or backwards. */
    public void setWrong(int nodeId) {
        skewsMs.put(nodeId, events.between(-maxSkewMs, maxSkewMs));
        events.log("clocks: node " + nodeId + " is ahead by " + skewsMs.get(nodeId) + " ms");
    }

    /** Makes this clock, and no other, wrong by any amount. No checker allows for that. */
    public void leap(int nodeId, long ms) {
        events.log("clocks: node " + nodeId + " leaps by " + ms + " ms");
        leapsMs.clear();
        leapsMs.put(nodeId, ms);
    }

    public boolean hasLeap() {
        return !leapsMs.isEmpty();
    }

    public void endLeap() {
        events.log("clocks: the leap is over");
        leapsMs.clear();
    }

    public void setAllRight() {
        skewsMs.clear();
    }

    /** Stands for a long time in which nothing happens. */
    public void advanceAll(long ms) {
        events.log("clocks: all advance by " + ms + " ms");
        advanceMs += ms;
    }
}
