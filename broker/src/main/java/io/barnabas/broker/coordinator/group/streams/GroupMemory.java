package io.barnabas.broker.coordinator.group.streams;

import io.barnabas.broker.coordinator.group.streams.topology.ConfiguredTopology;
import io.barnabas.protocol.pacing.ExponentialBackoff;

/** What the coordinator knows about a streams group beyond its records. A new coordinator learns it again. */
final class GroupMemory {
    private static final ExponentialBackoff REMINDERS = new ExponentialBackoff(30_000, 3_600_000);

    /** Null until a heartbeat has computed it. */
    ConfiguredTopology layout;

    /** The hash and the version of the topics for which {@link #layout} was computed. */
    long layoutHash;

    long layoutVersion;

    /** No tasks are assigned before this time of the steady clock. */
    long delayedUntilMs = Long.MIN_VALUE;

    /** The member that has asked all others to shut down; null if none has. */
    String shutdownBy;

    /** Rises when an endpoint or its tasks change. */
    int endpointEpoch;

    /** Whether a rebalance has been reported as begun, but not yet as over. */
    boolean rebalancing;

    /** The encoded description of the topology; null if none is stored. */
    byte[] description;

    boolean descriptionRefused;

    private long nextReminderMs = Long.MIN_VALUE;
    private long reminderPauseMs = REMINDERS.firstMs();

    /** Returns whether to ask a member for the description now. If none arrives, the pauses double. */
    boolean asksForDescription(long steadyMs) {
        if (description != null || descriptionRefused || steadyMs < nextReminderMs) {
            return false;
        }
        nextReminderMs = steadyMs + reminderPauseMs;
        reminderPauseMs = REMINDERS.after(reminderPauseMs);
        return true;
    }
}
