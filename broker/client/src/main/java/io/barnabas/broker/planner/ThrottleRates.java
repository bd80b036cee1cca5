package io.barnabas.broker.planner;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/** Which throttle lets moves finish while clients write to their partitions. All rates are bytes per second. */
public final class ThrottleRates {
    /** Over a shorter time, one batch would look like a high rate. */
    public static final int SHORTEST_MS = 1_000;

    private ThrottleRates() {}

    /**
     * The rate that new records alone use up on the busiest broker. What a leader sends to followers that are in sync
     * is never delayed, but counts against its throttle.
     */
    public static long used(
            List<PartitionMove> moves, ToLongFunction<PartitionMove> writeRate, ToIntFunction<PartitionMove> leader) {
        Map<Integer, Long> sent = new HashMap<>();
        Map<Integer, Long> received = new HashMap<>();
        for (var move : moves) {
            if (!move.added().isEmpty()) {
                long rate = writeRate.applyAsLong(move);
                int followers = move.before().size() + move.added().size() - 1;
                sent.merge(leader.applyAsInt(move), rate * followers, Long::sum);
                move.added().forEach(broker -> received.merge(broker, rate, Long::sum));
            }
        }
        return Stream.concat(sent.values().stream(), received.values().stream())
                .max(Long::compare)
                .orElse(0L);
    }

    /** Whether a rate leaves enough for old records, if new ones use this much. */
    public static boolean suffices(long rate, long used) {
        return rate >= used + used / 4;
    }

    /** The rate to use from now on: the wanted one if it suffices, else twice what is used, without small changes. */
    public static long next(long wanted, long current, long used) {
        if (wanted >= 2 * used) {
            return wanted;
        }
        boolean fits = suffices(current, used) && current >= wanted && current <= 4 * used;
        return fits ? current : 2 * used;
    }
}
