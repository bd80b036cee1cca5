package io.barnabas.broker.balance;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Remembers whose disks have been too full. Such a broker gets no replicas for a pause. The pause doubles each time the
 * disk fills again after one, so that a disk that fills and empties in turn is soon left out.
 */
final class SparedDisks {
    private static final int MAX_DOUBLINGS = 10;

    private final Map<Integer, Filled> brokers = new HashMap<>();

    /** When a disk was last seen to be too full. */
    private record Filled(long ms, int doublings) {
        boolean isSpared(long pauseMs, long nowMs) {
            return nowMs - ms <= (pauseMs << doublings);
        }
    }

    /** Notes which of these brokers are fuller than so many percent, forgets all others, and returns those that are spared. */
    Set<Integer> observe(Set<Integer> ids, ReportedDisks disks, int percent, BalanceSettings settings, long nowMs) {
        brokers.keySet().retainAll(ids);
        for (int id : ids) {
            if (disks.percent(id) > percent) {
                var last = brokers.get(id);
                int doublings =
                        last == null ? 0 : last.doublings() + (last.isSpared(settings.pauseMs(), nowMs) ? 0 : 1);
                brokers.put(id, new Filled(nowMs, Math.min(MAX_DOUBLINGS, doublings)));
            }
        }
        return brokers.keySet().stream()
                .filter(id -> brokers.get(id).isSpared(settings.pauseMs(), nowMs))
                .collect(Collectors.toSet());
    }
}
