package io.barnabas.broker.client.balance;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Finds chains of steps that lower the cost of a {@link Tally} only together, until there is none.
 *
 * <p>The tally is a flow, and such a chain is a cycle of negative cost in this graph:
 *
 * <pre>
 * root → host     the host has one piece less        cell → host   the cell has one more
 * host → cell     the cell has one less              host → root   the host has one more
 * cell → cell     a piece goes to another host
 * </pre>
 *
 * A flow without such a cycle has the least cost. The search is that of Bellman and Ford.
 */
final class Cycles {
    private static final long GROUP_WEIGHT = 1L << 8;
    private static final long HOST_WEIGHT = 1L << 28;

    /** The search for fewer moves ends after this many looks at each vertex. That for even counts goes on. */
    private static final int LOOKS = 12;
    /** Looks on top of these, so that small clusters get the very least number of moves. */
    private static final int EXTRA_LOOKS = 20_000;

    private final Tally tally;
    private final boolean savesMoves;
    private final Vertex root = new Vertex(null, null);
    private final Vertex[] hosts;
    private final List<Vertex> cells = new ArrayList<>();
    private final Deque<Vertex> queue = new ArrayDeque<>();
    /** Pieces whose step was allowed alone, but not with the rest of its cycle. */
    private final Set<Piece> barred = new HashSet<>();

    private long looks;
    private boolean improved;

    private static final class Vertex {
        final Host host;
        final Tally.Cell cell;
        long distance;
        Vertex parent;
        /** The piece that comes from the parent, if one does. */
        Piece piece;

        boolean queued;

        Vertex(Host host, Tally.Cell cell) {
            this.host = host;
            this.cell = cell;
        }
    }

    private Cycles(Tally tally, boolean savesMoves) {
        this.tally = tally;
        this.savesMoves = savesMoves;
        hosts = new Vertex[tally.hosts()];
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
    static void cancel(Tally tally) {
        Cycles cycles = new Cycles(tally, true);
        long looksLeft = (long) LOOKS * cycles.queue.size() + EXTRA_LOOKS;
        while (true) {
            cycles.search(cycles.savesMoves ? looksLeft : Long.MAX_VALUE);
            if (cycles.queue.isEmpty() && !cycles.improved) {
                return;
            }
            looksLeft -= cycles.looks;
            cycles = new Cycles(tally, looksLeft > 0);
        }
    }

    private void search(long maxLooks) {
        for (; !queue.isEmpty() && looks < maxLooks; looks++) {
            Vertex vertex = queue.removeFirst();
            vertex.queued = false;
            if (vertex == root) {
                lookFromRoot();
            } else if (vertex.cell == null) {
                lookFromHost(vertex);
            } else {
                lookFromCell(vertex);
            }
        }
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
        List<Piece> all = from.cell.pieces();
        relax(from, hosts[from.host.index], GROUP_WEIGHT * oneMore(all.size()), null);
        List<Piece> maybeFree = new ArrayList<>();
        for (Piece piece : all) {
            if (savesMoves && piece.mayGoForFree()) {
                maybeFree.add(piece);
            }
        }
        for (Host host : tally.open) {
            // An empty cell leads only to its host, so it needs no vertex.
            Tally.Cell cell = tally.cell(from.cell.group(), host);
            boolean empty = cell == null || cell.pieces().isEmpty();
            Vertex to = empty ? hosts[host.index] : vertex(cell);
            long cost = empty ? GROUP_WEIGHT * oneMore(0) : 0;
            long slack = to.distance - from.distance - cost;
            if (slack >= 0 && host != from.host) {
                Piece piece = cheapest(slack > (savesMoves ? 1 : 0) ? all : maybeFree, from.host, host, slack);
                if (piece != null) {
                    relax(from, to, cost + price(piece, host), piece);
                }
            }
        }
    }

    private Piece cheapest(List<Piece> pieces, Host from, Host to, long below) {
        Piece best = null;
        for (Piece piece : pieces) {
            if (piece.host() == from && price(piece, to) < below && piece.canGo(to) && !barred.contains(piece)) {
                best = piece;
                below = price(piece, to);
            }
        }
        return best;
    }

    private int price(Piece piece, Host to) {
        return savesMoves ? piece.priceOfStep(to) : 0;
    }

    private void relax(Vertex from, Vertex to, long cost, Piece piece) {
        if (from.distance + cost >= to.distance) {
            return;
        }
        Vertex ancestor = from;
        while (ancestor != null && ancestor != to) {
            ancestor = ancestor.parent;
        }
        to.parent = from;
        to.piece = piece;
        if (ancestor == null) {
            to.distance = from.distance + cost;
            enqueue(to);
        } else {
            improved |= cutCycleAt(to).take(barred::add);
        }
    }

    private Chain cutCycleAt(Vertex start) {
        Chain chain = new Chain(tally);
        for (Vertex vertex = start; vertex.parent != null; ) {
            if (vertex.piece != null) {
                chain.add(vertex.piece, vertex.parent.host, vertex.host);
            }
            enqueue(vertex);
            Vertex parent = vertex.parent;
            vertex.parent = null;
            vertex = parent;
        }
        return chain;
    }

    private Vertex vertex(Tally.Cell cell) {
        while (cells.size() <= cell.number()) {
            cells.add(null);
        }
        if (cells.get(cell.number()) == null) {
            cells.set(cell.number(), new Vertex(cell.host(), cell));
        }
        return cells.get(cell.number());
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
