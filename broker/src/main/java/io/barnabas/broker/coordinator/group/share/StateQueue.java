package io.barnabas.broker.coordinator.group.share;

import java.util.ArrayDeque;
import java.util.Map;
import java.util.function.Consumer;

import io.barnabas.broker.coordinator.DecisionBuilder;
import io.barnabas.broker.coordinator.share.ShareKey;
import io.barnabas.protocol.pacing.ExponentialBackoff;

/**
 * Lets one group do one {@link StateWork} at a time, because calls that overlap take effect in any order: a deletion
 * could overtake an initialization. Requests of administrators wait here for their turn. Nothing of this is recorded.
 */
final class StateQueue {
    private static final int MAX_WAITING = 100;
    private static final ExponentialBackoff BACKOFF = new ExponentialBackoff(100, 5_000);

    private final ArrayDeque<Consumer<DecisionBuilder>> waiting = new ArrayDeque<>(0);
    private StateWork running;
    private Sequel sequel;
    private long startedMs;
    private int usedEpoch;
    private long pauseMs;
    private long retryMs = Long.MIN_VALUE;

    /** What follows when the calls have ended. */
    interface Sequel {
        void run(Map<ShareKey, StateWork.Failure> failures, DecisionBuilder builder);
    }

    boolean isBusy() {
        return running != null;
    }

    /** Precondition: it is not busy. */
    void start(StateWork work, Sequel next, DecisionBuilder builder) {
        if (work.calls().isEmpty()) {
            next.run(Map.of(), builder);
            return;
        }
        running = work;
        sequel = next;
        startedMs = builder.steadyMs();
        builder.effect(work);
    }

    /** Runs a request again when the current work has ended. Returns false if too many wait already. */
    boolean postpone(Consumer<DecisionBuilder> request) {
        return waiting.size() < MAX_WAITING && waiting.add(request);
    }

    /** Ignores work that an earlier shard has started: a new shard begins unfinished work again. */
    void done(StateWork work, Map<ShareKey, StateWork.Failure> failures, DecisionBuilder builder) {
        if (!work.equals(running)) {
            return;
        }
        var next = sequel;
        running = null;
        sequel = null;
        pauseMs = failures.isEmpty() ? 0 : BACKOFF.after(pauseMs);
        retryMs = builder.steadyMsIn(pauseMs);
        for (var failure : failures.values()) {
            // A group must not jump so far that its epoch could overflow.
            if (failure.storedEpoch() < Integer.MAX_VALUE / 2) {
                used(failure.storedEpoch());
            }
        }
        next.run(failures, builder);
        while (running == null && !waiting.isEmpty()) {
            waiting.remove().accept(builder);
        }
    }

    /** The steady time at which the current work began. */
    long startedMs() {
        return startedMs;
    }

    /** The steady time before which heartbeats start no work, because the last one has failed. */
    long retryMs() {
        return retryMs;
    }

    /** The highest state epoch that the share coordinator may have got for this group. */
    int usedEpoch() {
        return usedEpoch;
    }

    void used(int stateEpoch) {
        usedEpoch = Math.max(usedEpoch, stateEpoch);
    }
}
