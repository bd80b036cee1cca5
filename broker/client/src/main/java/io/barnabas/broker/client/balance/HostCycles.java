package io.barnabas.broker.client.balance;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Finds chains of steps that make the counts of a {@link Tally} more even only together, until there is none.
 *
 * <p>The tally is a flow, and such a chain is a cycle of negative cost in a graph of the hosts and a root. An edge from
 * the root takes one from the total of a host, and an edge to the root adds one. An edge between hosts is one of the
 * {@link Routes} of a group. An edge costs half of what it adds to the sums of squares. The search is that of Bellman
 * and Ford, but it relaxes all edges of a group in one look, and never lists them.
 */
final class HostCycles {
    /** Makes the totals count for more than any path through the groups. */
    private static final long TOTAL_WEIGHT = 1L << 28;

    /** Repeats of a cycle move at most an eighth of its smallest cell, or the topics would become uneven. */
    private static final int PIECES_PER_REPEAT = 8;

    private static final int NONE = -1;

    private final Tally tally;
    private final Budget budget;
    private final Routes routes;
    private final int root;
    private final long[] distance;
    private final int[] parent;
    private final int[] groupOfEdge;
    private final int[] walk;
    /** More cycles are likely in the groups of the last one. Each would otherwise wait for a pass over all groups. */
    private final Set<Integer> lastGroups = new LinkedHashSet<>();

    private final Deque<Integer> outOfTurn = new ArrayDeque<>();
    private boolean relaxed;

    private record Edge(int group, Host from, Host to) {}

    private HostCycles(Tally tally, Budget budget) {
        this.tally = tally;
        this.budget = budget;
        routes = new Routes(tally, budget);
        root = tally.hosts();
        distance = new long[root + 1];
        parent = new int[root + 1];
        groupOfEdge = new int[root + 1];
        walk = new int[root + 1];
        Arrays.fill(parent, NONE);
    }

    static void cancel(Tally tally, Budget budget) {
        new HostCycles(tally, budget).search();
    }

    /** Ends when all counts are within one, or when no group shortens a path, which proves that no cycle is left. */
    private void search() {
        Tally.Cost ideal = tally.idealCost();
        int next = 0;
        int quietGroups = 0;
        while (quietGroups < tally.groups() && ideal.isBelow(tally.cost().withoutMoves()) && budget.lasts()) {
            boolean inTurn = outOfTurn.isEmpty();
            relaxed = false;
            lookAtTotals();
            lookAtGroup(inTurn ? next : outOfTurn.removeFirst());
            if (inTurn) {
                next = (next + 1) % tally.groups();
                quietGroups++;
            }
            if (relaxed) {
                quietGroups = 0;
                int onCycle = findCycle();
                if (onCycle != NONE) {
                    cancel(edgesOfCycleAt(onCycle));
                }
                if (inTurn || onCycle != NONE) {
                    outOfTurn.clear();
                    outOfTurn.addAll(lastGroups);
                }
            }
        }
    }

    private void lookAtTotals() {
        for (Host host : tally.open) {
            relax(host.index, root, distance[host.index] + TOTAL_WEIGHT * (tally.total(host) + 1), NONE);
        }
        for (Host host : tally.open) {
            relax(root, host.index, distance[root] - TOTAL_WEIGHT * tally.total(host), NONE);
        }
    }

    /** The cost of a route depends only on its ends, so the best start that reaches a host is all that matters. */
    private void lookAtGroup(int group) {
        routes.begin(group);
        for (Host start = bestStart(group); start != null; start = bestStart(group)) {
            int from = start.index;
            long departure = departure(group, start);
            routes.visitAll(start, to -> relax(from, to.index, departure + tally.count(group, to) + 1, group));
        }
    }

    /** Returns null if no start is left that could shorten a path. */
    private Host bestStart(int group) {
        budget.spend(tally.hosts());
        Host best = null;
        long least = Long.MAX_VALUE;
        long most = Long.MIN_VALUE;
        for (Host host : tally.open) {
            if (!routes.hasReached(host)) {
                long departure = departure(group, host);
                most = Math.max(most, departure);
                if (departure < least && tally.count(group, host) > 0) {
                    best = host;
                    least = departure;
                }
            }
        }
        return best != null && least + 1 < most ? best : null;
    }

    private long departure(int group, Host host) {
        return distance[host.index] - tally.count(group, host);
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
                edges.add(new Edge(group, tally.host(parent[vertex]), tally.host(vertex)));
            }
            vertex = parent[vertex];
        } while (vertex != start);
        return edges;
    }

    private void cancel(List<Edge> edges) {
        lastGroups.clear();
        edges.forEach(edge -> lastGroups.add(edge.group));
        int smallestCell = edges.stream()
                .mapToInt(edge -> tally.count(edge.group, edge.from))
                .min()
                .orElse(0);
        boolean taken = take(edges, routes::bar);
        // Large groups need the same cycle many times. That it ends some time is not the fault of a piece.
        for (int i = 0; taken && i < smallestCell / PIECES_PER_REPEAT && budget.lasts(); i++) {
            taken = take(edges, piece -> {});
        }
        lastGroups.forEach(routes::forget);
        // The edges may be gone. The distances can stay, because the search works from any.
        Arrays.fill(parent, NONE);
    }

    private boolean take(List<Edge> edges, Consumer<Piece> blame) {
        Chain chain = new Chain(tally);
        for (Edge edge : edges) {
            routes.begin(edge.group);
            if (routes.search(edge.from, host -> host == edge.to) == null) {
                return false;
            }
            routes.addSteps(edge.to, chain);
        }
        return chain.take(() -> tally.cost().withoutMoves(), blame);
    }
}
