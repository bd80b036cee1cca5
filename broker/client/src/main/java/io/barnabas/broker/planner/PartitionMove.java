package io.barnabas.broker.planner;

import java.util.List;
import java.util.stream.Collectors;

import io.barnabas.protocol.TopicPartition;

/**
 * One reassignment. Both lists have the preferred leader first.
 *
 * @param bytes what the new replicas must copy together; 0 if the size is unknown
 * @param reason a short sentence
 */
public record PartitionMove(
        String topic, int index, List<Integer> before, List<Integer> after, long bytes, String reason) {
    public PartitionMove {
        before = List.copyOf(before);
        after = List.copyOf(after);
    }

    public TopicPartition partition() {
        return new TopicPartition(topic, index);
    }

    /** Returns the brokers that must still join this ISR. With fewer replicas than before, all must be in it. */
    public List<Integer> awaited(List<Integer> isr) {
        return (after.size() < before.size() ? after : added())
                .stream().filter(id -> !isr.contains(id)).toList();
    }

    /** Names the first few partitions. */
    public static String names(List<PartitionMove> moves) {
        return moves.stream().limit(3).map(move -> move.partition().toString()).collect(Collectors.joining(", "))
                + (moves.size() > 3 ? " and " + (moves.size() - 3) + " more" : "");
    }

    /** Returns the brokers that get a replica. */
    public List<Integer> added() {
        return after.stream().filter(id -> !before.contains(id)).toList();
    }

    /** Returns the brokers that lose their replica. */
    public List<Integer> removed() {
        return before.stream().filter(id -> !after.contains(id)).toList();
    }

    /** Tells whether the replicas stay where they are, and only the preferred leader changes. */
    public boolean onlyReorders() {
        return before.size() == after.size() && before.containsAll(after);
    }
}
