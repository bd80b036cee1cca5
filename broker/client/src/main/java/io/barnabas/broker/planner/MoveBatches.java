package io.barnabas.broker.planner;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Divides the moves of a plan into the batches that run one after the other. No I/O. */
public final class MoveBatches {
    private static final int MAX_MOVES = 50;
    /** How much one broker copies in a batch, unless one partition is larger. */
    private static final long MAX_BYTES = 4L << 30;

    private MoveBatches() {}

    public static List<List<PartitionMove>> of(List<PartitionMove> moves) {
        return of(moves, MAX_MOVES, MAX_BYTES);
    }

    /** Each batch takes moves from all over the plan, so that all brokers work at once. */
    static List<List<PartitionMove>> of(List<PartitionMove> moves, int maxMoves, long maxBytes) {
        Map<List<Integer>, Deque<PartitionMove>> byTargets = new LinkedHashMap<>();
        moves.forEach(move -> byTargets
                .computeIfAbsent(move.added(), targets -> new ArrayDeque<>())
                .add(move));
        Deque<Deque<PartitionMove>> turns = new ArrayDeque<>(byTargets.values());
        List<List<PartitionMove>> batches = new ArrayList<>();
        while (!turns.isEmpty()) {
            batches.add(take(turns, maxMoves, maxBytes));
        }
        return batches;
    }

    private static List<PartitionMove> take(Deque<Deque<PartitionMove>> turns, int maxMoves, long maxBytes) {
        List<PartitionMove> batch = new ArrayList<>();
        Map<Integer, Long> bytes = new HashMap<>();
        List<Deque<PartitionMove>> full = new ArrayList<>();
        while (!turns.isEmpty() && batch.size() < maxMoves) {
            var queue = turns.remove();
            var added = queue.element().added();
            long each = queue.element().bytes() / Math.max(1, added.size());
            if (added.stream().anyMatch(id -> bytes.containsKey(id) && bytes.get(id) + each > maxBytes)) {
                full.add(queue);
                continue;
            }
            added.forEach(id -> bytes.merge(id, each, Long::sum));
            batch.add(queue.remove());
            if (!queue.isEmpty()) {
                turns.add(queue);
            }
        }
        turns.addAll(full);
        return batch;
    }
}
