package io.barnabas.broker.planner;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.function.IntUnaryOperator;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** Counts in layouts and applies moves to them, without the planner's code. */
final class Layouts {
    private Layouts() {}

    /** Returns the cluster when the moves are done: new replicas are in sync, and old ones have freed their space. */
    static ClusterLayout after(ClusterLayout layout, List<PartitionMove> moves) {
        Map<String, PartitionMove> byName = new HashMap<>();
        moves.forEach(move -> byName.put(move.topic() + "-" + move.index(), move));
        Map<Integer, Long> freed = new HashMap<>();
        List<PartitionState> partitions = new ArrayList<>();
        for (PartitionState old : layout.partitions()) {
            PartitionMove move = byName.get(name(old));
            if (move == null) {
                partitions.add(old);
                continue;
            }
            List<Integer> inSync = new ArrayList<>(move.after());
            inSync.removeIf(id -> old.replicas().contains(id) && !old.inSync().contains(id));
            partitions.add(new PartitionState(old.topic(), old.index(), move.after(), inSync, old.bytes()));
            move.added().forEach(id -> freed.merge(id, -size(old), Long::sum));
            move.removed().forEach(id -> freed.merge(id, size(old), Long::sum));
        }
        List<BrokerState> brokers = new ArrayList<>(layout.brokers());
        brokers.replaceAll(broker -> broker.diskIsKnown()
                ? broker.withDisk(broker.freeBytes() + freed.getOrDefault(broker.id(), 0L), broker.totalBytes())
                : broker);
        return new ClusterLayout(brokers, partitions);
    }

    static ClusterLayout with(ClusterLayout layout, int id, UnaryOperator<BrokerState> change) {
        List<BrokerState> brokers = new ArrayList<>(layout.brokers());
        brokers.replaceAll(broker -> broker.id() == id ? change.apply(broker) : broker);
        return new ClusterLayout(brokers, layout.partitions());
    }

    static String name(PartitionState partition) {
        return partition.topic() + "-" + partition.index();
    }

    static long size(PartitionState partition) {
        return Math.max(0, partition.bytes());
    }

    static List<String> topics(ClusterLayout layout) {
        return layout.partitions().stream()
                .map(PartitionState::topic)
                .distinct()
                .toList();
    }

    static long bytes(ClusterLayout layout, int id) {
        return layout.partitions().stream()
                .filter(partition -> partition.replicas().contains(id))
                .mapToLong(Layouts::size)
                .sum();
    }

    static int replicas(ClusterLayout layout, int id) {
        return count(layout, partition -> partition.replicas().contains(id));
    }

    static int replicas(ClusterLayout layout, String topic, int id) {
        return count(layout, p -> p.topic().equals(topic) && p.replicas().contains(id));
    }

    static int leaders(ClusterLayout layout, int id) {
        return count(layout, partition -> partition.replicas().get(0) == id);
    }

    /** Returns the difference between the highest and the lowest count of the brokers that take replicas. */
    static int spread(List<BrokerState> brokers, IntUnaryOperator countOfId) {
        IntSummaryStatistics counts = brokers.stream()
                .filter(BrokerState::takesReplicas)
                .mapToInt(broker -> countOfId.applyAsInt(broker.id()))
                .summaryStatistics();
        return counts.getCount() == 0 ? 0 : counts.getMax() - counts.getMin();
    }

    static int copies(List<PartitionMove> moves) {
        return moves.stream().mapToInt(move -> move.added().size()).sum();
    }

    private static int count(ClusterLayout layout, Predicate<PartitionState> counts) {
        return (int) layout.partitions().stream().filter(counts).count();
    }
}
