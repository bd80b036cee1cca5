package io.barnabas.broker.simulation.clients;

import io.barnabas.broker.simulation.machines.SimulatedCluster;

/** Changes a topic several times, with random pauses between the changes. */
public abstract class TopicChanger extends SimulatedClient {
    final String topic;
    private final long maxPauseMs;
    private int left;

    /** @param what the part of the topic that it changes, for the log */
    TopicChanger(SimulatedCluster cluster, String what, String topic, int changes, long maxPauseMs) {
        super(cluster, what + " of " + topic);
        this.topic = topic;
        this.left = changes;
        this.maxPauseMs = maxPauseMs;
    }

    @Override
    public final boolean isDone() {
        return left == 0;
    }

    /** Continues after a response. */
    final void responded(boolean changed) {
        if (changed) {
            left--;
        }
        stepWithin(maxPauseMs);
    }
}
