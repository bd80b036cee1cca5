package io.barnabas.broker.planner;

import java.util.List;

/**
 * What to do. The moves may run in any order, or all at once.
 *
 * @param moves at most one for a partition, sorted by topic and index
 * @param obstacles what should be done and cannot be
 * @param before the load of each broker, sorted by id
 * @param after the same when all moves are done
 */
public record ReassignmentPlan(
        List<PartitionMove> moves, List<Obstacle> obstacles, List<Load> before, List<Load> after) {
    public ReassignmentPlan {
        moves = List.copyOf(moves);
        obstacles = List.copyOf(obstacles);
        before = List.copyOf(before);
        after = List.copyOf(after);
    }

    /** Tells whether nothing is to be moved. There may be obstacles all the same. */
    public boolean isEmpty() {
        return moves.isEmpty();
    }

    public long bytesToCopy() {
        return moves.stream().mapToLong(PartitionMove::bytes).sum();
    }

    /**
     * Something that the plan leaves undone.
     *
     * @param subject a partition, such as {@code orders-3}, or a broker, such as {@code broker 2}
     * @param reason a sentence
     */
    public record Obstacle(String subject, String reason) {}

    /** What a broker holds. Leaders are preferred leaders, and unknown sizes count as 0. */
    public record Load(int broker, int replicas, int leaders, long bytes) {}
}
