package io.barnabas.broker.planner;

import java.util.Comparator;
import java.util.List;

/**
 * The brokers and partitions of a cluster, sorted, so that a plan does not depend on the order in which they were read.
 * A broker that has replicas and is not listed counts as down and leaving: no reassignment may name it.
 */
public record ClusterLayout(List<BrokerState> brokers, List<PartitionState> partitions) {
    /** Stands for a number of bytes that nobody could tell. */
    public static final long UNKNOWN = -1;

    public ClusterLayout {
        brokers = sorted(brokers, Comparator.comparingInt(BrokerState::id));
        partitions =
                sorted(partitions, Comparator.comparing(PartitionState::topic).thenComparingInt(PartitionState::index));
    }

    private static <T> List<T> sorted(List<T> items, Comparator<T> order) {
        List<T> sorted = items.stream().sorted(order).toList();
        for (int i = 1; i < sorted.size(); i++) {
            if (order.compare(sorted.get(i - 1), sorted.get(i)) == 0) {
                throw new IllegalArgumentException(sorted.get(i) + " is listed twice.");
            }
        }
        return sorted;
    }
}
