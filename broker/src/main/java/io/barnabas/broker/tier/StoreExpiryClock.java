package io.barnabas.broker.tier;

import java.util.List;
import java.util.concurrent.TimeUnit;

import io.barnabas.broker.tier.StoreRetention.RetentionKey;
import io.barnabas.storage.runtime.Clock;

/**
 * The times by which backups expire (decision 95). They follow a clock that has leapt ahead, or that
 * they find at the start, only once that has held for a while. Thread-safe.
 */
public final class StoreExpiryClock {
    private static final long PATIENCE_MS = TimeUnit.HOURS.toMillis(6);
    private static final long UNKNOWN = Long.MIN_VALUE;

    private final Clock clock;
    private final HeldTime ofDelay;
    private final HeldTime ofCalendar;

    StoreExpiryClock(Clock clock) {
        this.clock = clock;
        ofDelay = new HeldTime();
        ofCalendar = new HeldTime();
    }

    /** Call this regularly, also on a broker that deletes nothing now. */
    synchronized void look(StoreRetention retention) {
        // Whoever sets a short delay wants no long wait.
        ofDelay.patienceMs = Math.min(PATIENCE_MS, retention.get(RetentionKey.DELETE_DELAY_MS));
        ofDelay.look();
        ofCalendar.look();
    }

    /** A backup that is old enough shows that its time has held. That serves a node that never runs for long. */
    public synchronized void noteBackups(List<Long> timesMs) {
        ofDelay.noteBackups(timesMs);
        ofCalendar.noteBackups(timesMs);
    }

    /** The time for {@code remote.delete.delay.ms}. */
    public synchronized long delayMs() {
        return ofDelay.nowMs();
    }

    /** The time for the daily and the weekly backups. */
    public synchronized long calendarMs() {
        return ofCalendar.nowMs();
    }

    /** An offset is a time of day minus the steady time. */
    private final class HeldTime {
        private long patienceMs = PATIENCE_MS;
        private long periodBeganMs = clock.steadyMs();
        private long lowestOffsetMs = Long.MAX_VALUE;
        /** The lowest offset of the last whole period. */
        private long heldOffsetMs = UNKNOWN;

        private long reachedMs;

        void look() {
            long steadyMs = clock.steadyMs();
            long offsetMs = clock.nowMs() - steadyMs;
            lowestOffsetMs = Math.min(lowestOffsetMs, offsetMs);
            if (steadyMs - periodBeganMs >= patienceMs) {
                heldOffsetMs = lowestOffsetMs;
                lowestOffsetMs = offsetMs;
                periodBeganMs = steadyMs;
            }
        }

        void noteBackups(List<Long> timesMs) {
            long latestMs = clock.nowMs() - patienceMs;
            reachedMs = timesMs.stream().filter(timeMs -> timeMs <= latestMs).reduce(0L, Math::max);
        }

        long nowMs() {
            long heldMs = heldOffsetMs == UNKNOWN ? 0 : clock.steadyMs() + heldOffsetMs;
            return Math.min(clock.expiryMs(), Math.max(heldMs, reachedMs));
        }
    }
}
