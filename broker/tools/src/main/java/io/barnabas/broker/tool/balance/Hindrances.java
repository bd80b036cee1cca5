package io.barnabas.broker.tool.balance;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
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

    /** What something has left to copy, and when that last became less. */
    private record Gain(long bytesLeft, long timeMs) {}

    private final int stuckMs;
    private final Map<TopicPartition, Gain> gains = new HashMap<>();
    private final Set<String> told = new HashSet<>();
    private final Deque<Gain> ofAll = new ArrayDeque<>();

    Hindrances(int stuckMs) {
        this.stuckMs = stuckMs;
    }

    /** Returns a sentence for each reason that is new. */
    List<String> news(List<Move> unfinished, Look look, Growth growth) {
        Map<String, List<Move>> stuck = new TreeMap<>();
        for (var move : unfinished) {
            var own = gains.compute(Look.id(move), (id, was) -> next(was, look.bytesLeft(move), look));
            if (look.timeMs() - own.timeMs() >= stuckMs) {
                fault(move, look).ifPresent(reason -> stuck.computeIfAbsent(reason, key -> new ArrayList<>())
                        .add(move));
            }
        }
        var slow = "the new replicas do not catch up";
        if (losesGround(unfinished, look) && stuck.isEmpty()) {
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

    /** Whether all moves together have gained nothing for a long time. Single steps say little under a throttle. */
    private boolean losesGround(List<Move> unfinished, Look look) {
        long left = unfinished.stream().mapToLong(look::bytesLeft).sum();
        long longAgo = look.timeMs() - ((long) SLOWNESS_FACTOR * stuckMs);
        ofAll.add(new Gain(left, look.timeMs()));
        while (ofAll.stream()
                .skip(1)
                .findFirst()
                .filter(next -> next.timeMs() <= longAgo)
                .isPresent()) {
            ofAll.removeFirst();
        }
        return ofAll.getFirst().timeMs() <= longAgo && left >= ofAll.getFirst().bytesLeft();
    }

    private static Gain next(Gain was, long bytesLeft, Look look) {
        return new Gain(bytesLeft, was == null || bytesLeft < was.bytesLeft() ? look.timeMs() : was.timeMs());
    }

    private static Optional<String> fault(Move move, Look look) {
        if (look.leader(move) < 0) {
            return Optional.of("there is no leader to copy from");
        }
        for (int broker : look.awaited(move)) {
            var dirs = look.brokers().get(broker);
            if (dirs == null) {
                return Optional.of(
                        "broker " + broker + " is down. Start it. If it is gone for good, press Ctrl-C and run"
                                + " \"barnabas cluster remove " + broker + "\" first");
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
