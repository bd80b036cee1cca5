package io.barnabas.broker.planner;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds the most even placement with the fewest copies, slowly, and with none of the planner's code. It places each
 * replica from scratch along a shortest path: partition, its rack, topic on a broker, broker. It ignores leaders and
 * bytes, so no plan that is as even can copy less.
 */
final class ExactSolver {
    private static final long TOPIC = 1L << 10;
    private static final long BROKER = 1L << 26;
    private static final long RACK = 1L << 44;

    private final Map<String, Integer> nodes = new HashMap<>();
    private final List<Edge> edges = new ArrayList<>();
    private final Map<PartitionState, Map<Integer, Edge>> choices = new HashMap<>();

    /** Its n-th unit costs {@code price + weight * (2n - 1)}, so that the sum grows with the square. */
    private static final class Edge {
        int from;
        int to;
        int capacity;
        long price;
        long weight;
        int flow;

        long costOfUnit(int n) {
            return price + weight * (2L * n - 1);
        }
    }

    private ExactSolver() {}

    /** Returns a move for every partition, also for those that stay. */
    static List<PartitionMove> solve(ClusterLayout layout) {
        ExactSolver solver = new ExactSolver();
        layout.partitions().forEach(partition -> solver.connect(layout, partition));
        List<PartitionMove> moves = new ArrayList<>();
        for (PartitionState partition : layout.partitions()) {
            for (int i = 0; i < partition.replicas().size(); i++) {
                solver.sendOne(solver.node(Layouts.name(partition)), solver.node("end"));
            }
        }
        for (PartitionState partition : layout.partitions()) {
            List<Integer> after = solver.choices.get(partition).entrySet().stream()
                    .filter(choice -> choice.getValue().flow == 1)
                    .map(Map.Entry::getKey)
                    .toList();
            moves.add(new PartitionMove(partition.topic(), partition.index(), partition.replicas(), after, 0, ""));
        }
        return moves;
    }

    private void connect(ClusterLayout layout, PartitionState partition) {
        choices.put(partition, new HashMap<>());
        for (BrokerState broker : layout.brokers()) {
            if (!broker.takesReplicas()) {
                continue;
            }
            String rack = Layouts.name(partition) + " in " + broker.rack();
            String host = "broker " + broker.id();
            String topic = partition.topic() + " on " + host;
            if (!nodes.containsKey(host)) {
                edge(host, "end", Integer.MAX_VALUE, BROKER);
            }
            if (!nodes.containsKey(topic)) {
                edge(topic, host, Integer.MAX_VALUE, TOPIC);
            }
            if (!nodes.containsKey(rack)) {
                edge(Layouts.name(partition), rack, Integer.MAX_VALUE, RACK);
            }
            Edge choice = edge(rack, topic, 1, 0);
            choice.price = partition.replicas().contains(broker.id()) ? 0 : 1;
            choices.get(partition).put(broker.id(), choice);
        }
    }

    private Edge edge(String from, String to, int capacity, long weight) {
        Edge edge = new Edge();
        edge.from = node(from);
        edge.to = node(to);
        edge.capacity = capacity;
        edge.weight = weight;
        edges.add(edge);
        return edge;
    }

    private int node(String name) {
        nodes.putIfAbsent(name, nodes.size());
        return nodes.get(name);
    }

    private void sendOne(int start, int end) {
        long[] distance = new long[nodes.size()];
        Edge[] via = new Edge[nodes.size()];
        Arrays.fill(distance, Long.MAX_VALUE / 2);
        distance[start] = 0;
        for (boolean changed = true; changed; ) {
            changed = false;
            for (Edge edge : edges) {
                if (edge.flow < edge.capacity) {
                    changed |= shorten(distance, via, edge, edge.from, edge.to, edge.costOfUnit(edge.flow + 1));
                }
                if (edge.flow > 0) {
                    changed |= shorten(distance, via, edge, edge.to, edge.from, -edge.costOfUnit(edge.flow));
                }
            }
        }
        for (int node = end; node != start; ) {
            Edge edge = via[node];
            edge.flow += edge.to == node ? 1 : -1;
            node = edge.to == node ? edge.from : edge.to;
        }
    }

    private static boolean shorten(long[] distance, Edge[] via, Edge edge, int from, int to, long cost) {
        if (distance[from] == Long.MAX_VALUE / 2 || distance[from] + cost >= distance[to]) {
            return false;
        }
        distance[to] = distance[from] + cost;
        via[to] = edge;
        return true;
    }
}
