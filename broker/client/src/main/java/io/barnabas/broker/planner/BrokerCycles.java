package io.barnabas.broker.planner;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Finds chains of steps that make the counts of a {@link MovableCounts} more even only together, until there is none.
 *
 * <p>The tally is a flow, and such a chain is a cycle of negative cost in a graph of the brokers and a root. An edge
 * from the root takes one from the total of a broker, and an edge to the root adds one. An edge between brokers is one
 * of the {@link RouteSearch} of a group. An edge costs half of what it adds to the sums of squares. The search is that of
 * Bellman and Ford, but it relaxes all edges of a group in one look, and never lists them.
 */
final class BrokerCycles {
    /** Makes the totals count for more than any path through the groups. */
    private static final long TOTAL_WEIGHT = 1L << 28;

    /** Repeats of a cycle move at most an eighth of its smallest bucket, or the topics would become uneven. */
    private static final int MOVABLES_PER_REPEAT = 8;

    private static final int NONE = -1;

    private final MovableCounts tally;
    private final SearchBudget budget;
    private final RouteSearch routes;
    private final int root;
    private final long[] distance;
    private final int[] parent;
    private final int[] groupOfEdge;
    private final int[] walk;
    /**
     * During a look at a group, by broker: its distance less its count, which is the length of a path that leaves it.
     */
    private final long[] departure;

    private final GroupQueue queue;
    private boolean relaxed;

    private record Edge(int group, PlannedBroker from, PlannedBroker to) {}

    private BrokerCycles(MovableCounts tally, SearchBudget budget) {
        this.tally = tally;
        this.budget = budget;
        routes = new RouteSearch(tally, budget);
        root = tally.brokers();
        distance = new long[root + 1];
        parent = new int[root + 1];
        groupOfEdge = new int[root + 1];
        walk = new int[root + 1];
        departure = new long[root];
        queue = new GroupQueue(tally.groups());
        Arrays.fill(parent, NONE);
    }

    static void cancel(MovableCounts tally, SearchBudget budget) {
        new BrokerCycles(tally, budget).search();
    }

    /** Ends when all counts are within one, or when no group shortens a path, which proves that no cycle is left. */
    private void search() {
        MovableCounts.Cost ideal = tally.idealCost();
        relaxed = true;
        while (ideal.isBelow(tally.cost().withoutMoves()) && budget.lasts()) {
            int group = queue.next();
            if (group == GroupQueue.END) {
                return;
            }
            // The edges of the root can shorten a path only after a change.
            if (relaxed) {
                relaxed = false;
                lookAtTotals();
            }
            lookAtGroup(group);
            if (relaxed) {
                queue.helped(group);
                int onCycle = findCycle();
                if (onCycle != NONE) {
                    cancel(edgesOfCycleAt(onCycle));
                }
            } else {
                queue.didNotHelp(group);
            }
        }
    }

    private void lookAtTotals() {
        for (PlannedBroker broker : tally.open) {
            relax(broker.index, root, distance[broker.index] + TOTAL_WEIGHT * (tally.total(broker) + 1), NONE);
        }
        for (PlannedBroker broker : tally.open) {
            relax(root, broker.index, distance[root] - TOTAL_WEIGHT * tally.total(broker), NONE);
        }
    }

    /** The cost of a route depends only on its ends, so the best start that reaches a broker is all that matters. */
    private void lookAtGroup(int group) {
        routes.begin(group);
        for (int index = 0; index < root; index++) {
            departure[index] = distance[index] - tally.count(group, index);
        }
        for (PlannedBroker start = bestStart(group); start != null; start = bestStart(group)) {
            int from = start.index;
            routes.visitAll(start, to -> relax(from, to.index, departure[from] + tally.count(group, to) + 1, group));
        }
    }

    /** Returns null if no start is left that could shorten a path. */
    private PlannedBroker bestStart(int group) {
        budget.spend(tally.brokers());
        int best = NONE;
        long least = Long.MAX_VALUE;
        long most = Long.MIN_VALUE;
        BitSet unreached = routes.unreached();
        for (int index = unreached.nextSetBit(0); index >= 0; index = unreached.nextSetBit(index + 1)) {
            most = Math.max(most, departure[index]);
            if (departure[index] < least && tally.count(group, index) > 0) {
                best = index;
                least = departure[index];
            }
        }
        return best != NONE && least + 1 < most ? tally.broker(best) : null;
    }

    private void relax(int from, int to, long length, int group) {
        if (length < distance[to]) {
            distance[to] = length;
            parent[to] = from;
            groupOfEdge[to] = group;
            relaxed = true;
        }
    }

    /** Returns a vertex on a cycle of parents. Such a cycle has a negative cost. */
    private int findCycle() {
        Arrays.fill(walk, NONE);
        for (int start = 0; start <= root; start++) {
            int vertex = start;
            for (; vertex != NONE && walk[vertex] == NONE; vertex = parent[vertex]) {
                walk[vertex] = start;
            }
            if (vertex != NONE && walk[vertex] == start) {
                return vertex;
            }
        }
        return NONE;
    }

    private List<Edge> edgesOfCycleAt(int start) {
        List<Edge> edges = new ArrayList<>();
        int vertex = start;
        do {
            int group = groupOfEdge[vertex];
            if (group != NONE) {
                edges.add(new Edge(group, tally.broker(parent[vertex]), tally.broker(vertex)));
            }
            vertex = parent[vertex];
        } while (vertex != start);
        return edges;
    }

    private void cancel(List<Edge> edges) {
        Set<Integer> groups = new LinkedHashSet<>();
        edges.forEach(edge -> groups.add(edge.group));
        int smallestBucket = edges.stream()
                .mapToInt(edge -> tally.count(edge.group, edge.from))
                .min()
                .orElse(0);
        boolean taken = take(edges, routes::bar);
        // Large groups need the same cycle many times. That it ends some time is not the fault of a movable.
        for (int i = 0; taken && i < smallestBucket / MOVABLES_PER_REPEAT && budget.lasts(); i++) {
            taken = take(edges, movable -> {});
        }
        groups.forEach(routes::forget);
        // More cycles are likely in these groups. Each would otherwise wait for a whole pass.
        queue.putFirst(groups);
        // The edges may be gone. The distances can stay, because the search works from any.
        Arrays.fill(parent, NONE);
    }

    private boolean take(List<Edge> edges, Consumer<MovableUnit> blame) {
        StepChain chain = new StepChain(tally);
        for (Edge edge : edges) {
            routes.begin(edge.group);
            if (routes.search(edge.from, broker -> broker == edge.to) == null) {
                return false;
            }
            routes.addSteps(edge.to, chain);
        }
        return chain.take(() -> tally.cost().withoutMoves(), blame);
    }
}
