package io.barnabas.broker.tool.balance;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

import io.barnabas.broker.client.balance.Move;
import io.barnabas.broker.text.Size;
import io.barnabas.protocol.TopicPartition;

/** Says why moves do not get on. No I/O. */
final class Hindrances {
    private static final int NAMED = 3;
    /** A throttled replica may pause for seconds, so slowness counts as a reason much later than a fault. */
    private static final int SLOWNESS_FACTOR = 6;
    /** Brokers stop writing before a disk is completely full. */
    private static final int RESERVE_PERCENT = 5;

    /** The least that something had left to copy, and since when. */
    private record Best(long bytesLeft, long timeMs) {}

    private final int stuckMs;
    private final Map<TopicPartition, Best> best = new HashMap<>();
    private final Set<String> told = new HashSet<>();
    private Best bestOfAll;

    Hindrances(int stuckMs) {
        this.stuckMs = stuckMs;
    }

    /** Returns a sentence for each reason that is new. */
    List<String> news(List<Move> unfinished, Look look, Growth growth) {
        Map<String, List<Move>> stuck = new TreeMap<>();
        for (var move : unfinished) {
            var own = best.compute(Look.id(move), (id, was) -> better(was, look.bytesLeft(move), look));
            if (look.timeMs() - own.timeMs() >= stuckMs) {
                fault(move, look)
                        .ifPresent(reason -> stuck.computeIfAbsent(reason, key -> new ArrayList<>())
                                .add(move));
            }
        }
        long left = unfinished.stream().mapToLong(look::bytesLeft).sum();
        bestOfAll = better(bestOfAll, left, look);
        var slow = "the new replicas do not catch up";
        if (stuck.isEmpty() && look.timeMs() - bestOfAll.timeMs() >= (long) SLOWNESS_FACTOR * stuckMs) {
            stuck.put(slow, unfinished);
        }
        told.retainAll(stuck.keySet());
        List<String> news = new ArrayList<>();
        stuck.forEach((reason, moves) -> {
            if (told.add(reason)) {
                news.add("Stuck: " + names(moves) + ", because " + reason + "."
                        + (reason.equals(slow) ? slowness(moves, growth) : ""));
            }
        });
        return news;
    }

    private static Best better(Best was, long bytesLeft, Look look) {
        // Without a leader or its size, nothing seems to be left.
        return was == null || bytesLeft < was.bytesLeft() || (was.bytesLeft() == 0 && bytesLeft > 0)
                ? new Best(bytesLeft, look.timeMs())
                : was;
    }

    private static Optional<String> fault(Move move, Look look) {
        if (look.leader(move) < 0) {
            return Optional.of("there is no leader to copy from");
        }
        for (int broker : look.awaited(move)) {
            var dirs = look.brokers().get(broker);
            if (dirs == null) {
                return Optional.of("broker " + broker + " is down");
            }
            long needed = look.bytesLeft(move, broker) + dirs.totalBytes() / 100 * RESERVE_PERCENT;
            if (dirs.freeBytes() >= 0 && dirs.freeBytes() < needed) {
                return Optional.of("the disk of broker " + broker + " is too full");
            }
        }
        return Optional.empty();
    }

    private static String slowness(List<Move> moves, Growth growth) {
        long used = growth.used(moves);
        return used > 0
                ? " New records alone need " + new Size(used) + "/s. The throttle, the network or a disk may allow"
                        + " less, and throttled replicas of other topics share the rate."
                : " Throttled replicas of other topics may use up the rate; the brokers' logs show other causes.";
    }

    static String names(List<Move> moves) {
        return moves.stream().limit(NAMED).map(move -> Look.id(move).toString()).collect(Collectors.joining(", "))
                + (moves.size() > NAMED ? " and " + (moves.size() - NAMED) + " more" : "");
    }
}
