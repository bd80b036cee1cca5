package io.barnabas.broker.tool.balance;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.barnabas.broker.client.balance.Move;

/** Measures how fast clients fill the moving partitions, and which part of a throttle that takes. No I/O. */
final class Growth {
    private static final int WINDOW_MS = 5_000;
    /** Over a shorter time, one batch would look like a high rate. */
    static final int SHORTEST_MS = 1_000;

    private final Deque<Look> looks = new ArrayDeque<>();

    void add(Look look) {
        looks.add(look);
        while (looks.size() > 2 && look.timeMs() - looks.getFirst().timeMs() > WINDOW_MS) {
            looks.removeFirst();
        }
    }

    /** Bytes per second. Times in which a leader changed or deleted segments say nothing, and are left out. */
    long of(Move move) {
        long bytes = 0;
        long ms = 0;
        Look last = null;
        for (var look : looks) {
            int leader = look.leader(move);
            if (last != null
                    && last.leader(move) == leader
                    && last.brokers().containsKey(leader)
                    && look.brokers().containsKey(leader)
                    && look.size(move, leader) >= last.size(move, leader)) {
                bytes += look.size(move, leader) - last.size(move, leader);
                ms += look.timeMs() - last.timeMs();
            }
            last = look;
        }
        return bytes * 1_000 / Math.max(SHORTEST_MS, ms);
    }

    /**
     * The rate that new records alone use up on the busiest broker. What a leader sends to followers that are in sync
     * is never delayed, but counts against its throttle.
     */
    long used(List<Move> moves) {
        Map<Integer, Long> sent = new HashMap<>();
        Map<Integer, Long> received = new HashMap<>();
        for (var move : moves) {
            if (!looks.isEmpty() && !move.added().isEmpty()) {
                long rate = of(move);
                int followers = move.before().size() + move.added().size() - 1;
                sent.merge(looks.getLast().leader(move), rate * followers, Long::sum);
                move.added().forEach(broker -> received.merge(broker, rate, Long::sum));
            }
        }
        return Stream.concat(sent.values().stream(), received.values().stream())
                .max(Long::compare)
                .orElse(0L);
    }

    /** Whether a rate leaves enough for old records, if new ones use this much. */
    static boolean suffices(long rate, long used) {
        return rate >= used + used / 4;
    }

    /** The rate to use from now on: the wanted one if it suffices, else twice what is used, without small changes. */
    static long next(long wanted, long current, long used) {
        if (wanted >= 2 * used) {
            return wanted;
        }
        boolean fits = suffices(current, used) && current >= wanted && current <= 4 * used;
        return fits ? current : 2 * used;
    }
}
