package io.barnabas.broker.balance;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;

import io.barnabas.metadata.image.ClusterImage;

/** Knows since when each broker is up or away. All times begin when this controller first sees the broker. */
final class BrokerPresence {
    private static final int MAX_DOUBLINGS = 16;
    private static final long AWAY = Long.MIN_VALUE;

    private final Map<Integer, Since> brokers = new HashMap<>();
    /** How often each broker has stayed away for so long that it was to be replaced. */
    private final Map<Integer, Integer> longAbsences = new HashMap<>();

    /** Since when a broker is up with this epoch, or {@link #AWAY}. */
    private record Since(long epoch, long ms) {}

    /** Notes which of these brokers have come or gone. One that is not registered is away. */
    void observe(ClusterImage cluster, Set<Integer> ids, BalanceSettings settings, long nowMs) {
        for (int id : ids) {
            long epoch = cluster.isActive(id) ? cluster.broker(id).epoch() : AWAY;
            var known = brokers.get(id);
            if (known == null || known.epoch() != epoch) {
                if (isAwayFor(id, settings.absentMs(), nowMs)) {
                    longAbsences.merge(id, 1, Integer::sum);
                }
                brokers.put(id, new Since(epoch, nowMs));
            }
        }
    }

    void keepOnly(Set<Integer> ids) {
        brokers.keySet().retainAll(ids);
        longAbsences.keySet().retainAll(ids);
    }

    boolean isUpFor(int id, long ms, long nowMs) {
        var known = brokers.get(id);
        return known != null && known.epoch() != AWAY && nowMs - known.ms() >= ms;
    }

    boolean isAwayFor(int id, long ms, long nowMs) {
        var known = brokers.get(id);
        return known != null && known.epoch() == AWAY && nowMs - known.ms() >= ms;
    }

    /** Each long absence doubles the wait, so that a broker is not filled and emptied again and again. */
    boolean isStable(int id, BalanceSettings settings, long nowMs) {
        long longestMs = Math.max(settings.stableMs(), settings.pauseMs());
        int doublings = Math.min(MAX_DOUBLINGS, longAbsences.getOrDefault(id, 0));
        return isUpFor(id, Math.min(longestMs, settings.stableMs() << doublings), nowMs);
    }
}
