package io.barnabas.broker.client.balance;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Finds chains of steps that leave the counts of a {@link Tally} as even as they are, with fewer moves.
 *
 * <p>The tally is a flow, and such a chain is a cycle of negative cost in this graph:
 *
 * <pre>
 * root → host     the host has one piece less        cell → host   the cell has one more
 * host → cell     the cell has one less              host → root   the host has one more
 * cell → cell     a piece goes to another host
 * </pre>
 *
 * A flow without such a cycle has the least cost. The search is that of Bellman and Ford. This graph is far larger
 * than that of {@link HostCycles}, so only small clusters are searched.
 */
final class Shortcuts {
    private static final long GROUP_WEIGHT = 1L << 8;
    private static final long HOST_WEIGHT = 1L << 28;

    /** With more pieces times hosts, the budget would end before the distances have settled. */
    private static final long MAX_EDGES = 500_000;

    private static final long LOOKS = 10_000_000;

    private final Tally tally;
    private final Budget budget;
    private final Vertex root = new Vertex(null, null);
    private final Vertex[] hosts;
    private final List<Vertex> cells = new ArrayList<>();
    private final Deque<Vertex> queue = new ArrayDeque<>();
    /** Pieces whose step was allowed alone, but not with the rest of its cycle. */
    private final Set<Piece> barred = new HashSet<>();

    /** During a look from a cell, by host: the best piece to send there, and the price that another must beat. */
    private final Piece[] cheapest;

    private final long[] below;
    private final BitSet forFree = new BitSet();
    private final BitSet forAnyPrice = new BitSet();
    private final BitSet targets = new BitSet();
    private boolean improved;

    private static final class Vertex {
        final Host host;
        final Tally.Cell cell;
        long distance;
        Vertex parent;
        /** The step on the edge from the parent, if there is one. */
        Chain.Step step;

        boolean queued;

        Vertex(Host host, Tally.Cell cell) {
            this.host = host;
            this.cell = cell;
        }
    }

    private Shortcuts(Tally tally, Budget budget) {
        this.tally = tally;
        this.budget = budget;
        hosts = new Vertex[tally.hosts()];
        cheapest = new Piece[tally.hosts()];
        below = new long[tally.hosts()];
        enqueue(root);
        for (Host host : tally.open) {
            hosts[host.index] = new Vertex(host, null);
            enqueue(hosts[host.index]);
        }
        for (int group = 0; group < tally.groups(); group++) {
            for (Host host : tally.open) {
                if (tally.count(group, host) > 0) {
                    enqueue(vertex(tally.cell(group, host)));
                }
            }
        }
    }

    /** Searches until a fresh search finds nothing, because a change leaves some distances of its own search stale. */
    static void take(Tally tally, Budget whole) {
        long edges = tally.open.stream().mapToLong(tally::total).sum() * tally.hosts();
        Budget budget = whole.part(LOOKS);
        boolean again = edges <= MAX_EDGES;
        while (again && tally.cost().moves() > 0 && budget.lasts()) {
            again = new Shortcuts(tally, budget).search();
        }
    }

    private boolean search() {
        while (!queue.isEmpty() && budget.lasts()) {
            Vertex vertex = queue.removeFirst();
            vertex.queued = false;
            if (vertex == root) {
                lookFromRoot();
            } else if (vertex.cell != null) {
                lookFromCell(vertex);
            } else {
                lookFromHost(vertex);
            }
        }
        return improved;
    }

    private void lookFromRoot() {
        for (Host host : tally.open) {
            relax(root, hosts[host.index], HOST_WEIGHT * oneLess(tally.total(host)), null);
        }
    }

    private void lookFromHost(Vertex from) {
        relax(from, root, HOST_WEIGHT * oneMore(tally.total(from.host)), null);
        List<Tally.Cell> own = tally.cells(from.host);
        // By index, because a cycle that is found on the way may add a cell.
        for (int i = 0; i < own.size(); i++) {
            int count = own.get(i).pieces().size();
            if (count > 0) {
                relax(from, vertex(own.get(i)), GROUP_WEIGHT * oneLess(count), null);
            }
        }
    }

    private void lookFromCell(Vertex from) {
        relax(
                from,
                hosts[from.host.index],
                GROUP_WEIGHT * oneMore(from.cell.pieces().size()),
                null);
        // Most edges cannot shorten a path whatever piece takes them, and most pieces add a move wherever they go.
        budget.spend(tally.hosts());
        for (Host host : tally.open) {
            Vertex to = target(from, host);
            below[host.index] = to.distance - from.distance - costOfArrival(to);
            cheapest[host.index] = null;
            forFree.set(host.index, below[host.index] >= 0);
            forAnyPrice.set(host.index, below[host.index] > 1);
        }
        for (Piece piece : from.cell.pieces()) {
            offer(piece, piece.mayGoForFree() ? forFree : forAnyPrice);
        }
        for (Host host : tally.open) {
            Piece piece = cheapest[host.index];
            if (piece != null && piece.host() == from.host) {
                Vertex to = target(from, host);
                relax(from, to, costOfArrival(to) + piece.priceOfStep(host), new Chain.Step(piece, from.host, host));
            }
        }
    }

    private void offer(Piece piece, BitSet candidates) {
        piece.narrow(candidates, targets);
        budget.spend(1 + targets.cardinality());
        for (int index = targets.nextSetBit(0); index >= 0; index = targets.nextSetBit(index + 1)) {
            Host to = tally.host(index);
            if (piece.priceOfStep(to) < below[index] && piece.canGo(to) && !barred.contains(piece)) {
                cheapest[index] = piece;
                below[index] = piece.priceOfStep(to);
            }
        }
    }

    /** An empty cell leads only to its host, so it needs no vertex. */
    private Vertex target(Vertex from, Host host) {
        Tally.Cell cell = tally.cell(from.cell.group(), host);
        return cell == null || cell.pieces().isEmpty() ? hosts[host.index] : vertex(cell);
    }

    private static long costOfArrival(Vertex target) {
        return target.cell == null ? GROUP_WEIGHT * oneMore(0) : 0;
    }

    private void relax(Vertex from, Vertex to, long cost, Chain.Step step) {
        budget.spend(1);
        if (from.distance + cost >= to.distance) {
            return;
        }
        Vertex ancestor = from;
        while (ancestor != null && ancestor != to) {
            budget.spend(1);
            ancestor = ancestor.parent;
        }
        to.parent = from;
        to.step = step;
        if (ancestor == null) {
            to.distance = from.distance + cost;
            enqueue(to);
        } else {
            improved |= cutCycleAt(to).take(tally::cost, barred::add);
        }
    }

    private Chain cutCycleAt(Vertex start) {
        Chain chain = new Chain(tally);
        for (Vertex vertex = start; vertex.parent != null; ) {
            if (vertex.step != null) {
                chain.add(vertex.step);
            }
            enqueue(vertex);
            Vertex parent = vertex.parent;
            vertex.parent = null;
            vertex = parent;
        }
        return chain;
    }

    private Vertex vertex(Tally.Cell cell) {
        int index = cell.number();
        while (cells.size() <= index) {
            cells.add(null);
        }
        if (cells.get(index) == null) {
            cells.set(index, new Vertex(cell.host(), cell));
        }
        return cells.get(index);
    }

    private void enqueue(Vertex vertex) {
        if (!vertex.queued) {
            vertex.queued = true;
            queue.addLast(vertex);
        }
    }

    /** Returns by how much the square of a count changes when the count rises. */
    private static long oneMore(int count) {
        return 2L * count + 1;
    }

    private static long oneLess(int count) {
        return -oneMore(count - 1);
    }
}
