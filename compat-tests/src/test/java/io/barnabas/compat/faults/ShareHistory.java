package io.barnabas.compat.faults;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Checks the deliveries to the members of a share group. Thread-safe.
 *
 * <p>The Java client does not say which broker has delivered a record, nor when its lock began. So the rules flag only
 * what neither an expired lock nor a change of the leader explains. {@code ClusterSimulation} knows both, and is exact.
 */
final class ShareHistory {
    private final Duration lock;
    private final Queue<Delivery> deliveries = new ConcurrentLinkedQueue<>();
    private volatile long faultNanos = Long.MAX_VALUE;

    /**
     * A record that a member has received.
     *
     * @param leaderEpoch in which the record was written
     * @param ageMs the time from the creation of the record until this delivery
     * @param confirmedNanos when the member learned that its acceptance was stored; {@link #NEVER} if it did not
     */
    record Delivery(
            History.Fact record, int leaderEpoch, int count, long ageMs, long receivedNanos, long confirmedNanos) {
        static final long NEVER = Long.MAX_VALUE;

        private boolean isConfirmed() {
            return confirmedNanos != NEVER;
        }
    }

    ShareHistory(Duration lock) {
        this.lock = lock;
    }

    void add(Delivery delivery) {
        deliveries.add(delivery);
    }

    void faultBegins(long nowNanos) {
        faultNanos = nowNanos;
    }

    /**
     * Returns all contradictions.
     *
     * @param log the final content of each partition: values by offset
     */
    List<String> contradictions(Map<Integer, ? extends Map<Long, Long>> log) {
        var byRecord = new HashMap<History.Fact, List<Delivery>>();
        var lastEpochs = new HashMap<Integer, Integer>();
        deliveries.stream()
                .sorted(Comparator.comparingLong(Delivery::receivedNanos))
                .forEach(delivery -> {
                    byRecord.computeIfAbsent(delivery.record, key -> new ArrayList<>())
                            .add(delivery);
                    lastEpochs.merge(delivery.record.partition(), delivery.leaderEpoch, Math::max);
                });
        var missing = new ArrayList<History.Fact>();
        log.forEach((partition, values) -> values.forEach((offset, value) -> {
            var record = new History.Fact(partition, offset, value);
            if (!byRecord.containsKey(record)) {
                missing.add(record);
            }
        }));
        var heldTwice = new ArrayList<List<Delivery>>();
        var returned = new ArrayList<List<Delivery>>();
        byRecord.forEach((record, all) -> {
            boolean hadOneLeader = all.get(0).leaderEpoch == lastEpochs.get(record.partition());
            for (int later = 1; later < all.size(); later++) {
                for (var earlier : all.subList(0, later)) {
                    if (hasReturned(earlier, all.get(later), hadOneLeader)) {
                        returned.add(List.of(earlier, all.get(later)));
                    } else if (hadOneLeader && wasHeldTwice(earlier, all.get(later))) {
                        heldTwice.add(List.of(earlier, all.get(later)));
                    }
                }
            }
        });
        var found = new ArrayList<>(History.shortened("never delivered", missing));
        found.addAll(History.shortened("held by two members at once", heldTwice));
        found.addAll(History.shortened("delivered after its acceptance was confirmed", returned));
        return found;
    }

    /** A fault may hold back the response of a former leader until its successor has finished the record. */
    private boolean hasReturned(Delivery earlier, Delivery later, boolean hadOneLeader) {
        return later.receivedNanos > earlier.confirmedNanos
                && (hadOneLeader ? later.count >= earlier.count : earlier.confirmedNanos < faultNanos);
    }

    /** A broker ignores the acceptance of a finished record, so a member whose lock expired may get a confirmation. */
    private boolean wasHeldTwice(Delivery earlier, Delivery later) {
        return earlier.isConfirmed()
                && later.isConfirmed()
                && (earlier.count == later.count || later.ageMs < lock.toMillis());
    }
}
