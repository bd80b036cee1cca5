package io.barnabas.broker.registry.log;

import java.util.ArrayDeque;
import java.util.Optional;

import io.barnabas.broker.time.Timer;

/**
 * Lets brokers append in the order in which they came. A broker whose append was outdated may try once more before the
 * others, or else a quicker one could outdate it for ever. This is only for fairness, not for safety. Any thread.
 */
final class AppendTurns {
    static final long RESERVATION_MS = 1_000;

    private final Timer timer;
    private final ArrayDeque<Turn> waiting = new ArrayDeque<>();

    /** Null if no append is under way. */
    private Turn running;

    /** The turn that ended in a conflict, until its broker's second attempt has ended or is overdue; else null. */
    private Turn reserved;

    record Turn(int brokerId, Runnable start) {}

    AppendTurns(Timer timer) {
        this.timer = timer;
    }

    void add(Turn turn) {
        synchronized (this) {
            waiting.add(turn);
        }
        startNext();
    }

    /** Ends a turn, or withdraws one that has not started. */
    void end(Turn turn, boolean wasOutdated) {
        synchronized (this) {
            if (!turn.equals(running)) {
                waiting.remove(turn);
                return;
            }
            running = null;
            reserved = wasOutdated && reserved == null ? turn : null;
        }
        if (wasOutdated) {
            timer.schedule(RESERVATION_MS, () -> expire(turn));
        }
        startNext();
    }

    private void expire(Turn turn) {
        synchronized (this) {
            if (running == null && turn.equals(reserved)) {
                reserved = null;
            }
        }
        startNext();
    }

    private void startNext() {
        takeNext().ifPresent(turn -> turn.start().run());
    }

    private synchronized Optional<Turn> takeNext() {
        if (running != null) {
            return Optional.empty();
        }
        running = waiting.stream()
                .filter(turn -> reserved == null || turn.brokerId() == reserved.brokerId())
                .findFirst()
                .orElse(null);
        waiting.remove(running);
        return Optional.ofNullable(running);
    }
}
