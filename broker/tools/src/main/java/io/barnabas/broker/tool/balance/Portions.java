package io.barnabas.broker.tool.balance;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import io.barnabas.broker.client.balance.Move;

/** Divides the moves of a plan into the portions that run one after the other. No I/O. */
final class Portions {
    private Portions() {}

    /** Each portion takes moves from all over the plan, so that all brokers work at once. */
    static List<List<Move>> of(List<Move> moves, Pace pace) {
        Map<List<Integer>, Deque<Move>> byTargets = new LinkedHashMap<>();
        moves.forEach(move -> byTargets
                .computeIfAbsent(move.added(), targets -> new ArrayDeque<>())
                .add(move));
        Deque<Deque<Move>> turns = new ArrayDeque<>(byTargets.values());
        List<List<Move>> portions = new ArrayList<>();
        while (!turns.isEmpty()) {
            portions.add(take(turns, pace));
        }
        return portions;
    }

    private static List<Move> take(Deque<Deque<Move>> turns, Pace pace) {
        List<Move> portion = new ArrayList<>();
        Map<Integer, Long> bytes = new HashMap<>();
        List<Deque<Move>> full = new ArrayList<>();
        while (!turns.isEmpty() && portion.size() < pace.portionMoves()) {
            var queue = turns.remove();
            var added = queue.element().added();
            long each = queue.element().bytes() / Math.max(1, added.size());
            if (added.stream().anyMatch(id -> bytes.containsKey(id) && bytes.get(id) + each > pace.portionBytes())) {
                full.add(queue);
                continue;
            }
            added.forEach(id -> bytes.merge(id, each, Long::sum));
            portion.add(queue.remove());
            if (!queue.isEmpty()) {
                turns.add(queue);
            }
        }
        turns.addAll(full);
        return portion;
    }
}
