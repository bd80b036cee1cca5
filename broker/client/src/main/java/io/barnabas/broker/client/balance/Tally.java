package io.barnabas.broker.client.balance;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToIntFunction;

/** Knows which pieces each host has, in all and of each group, and how uneven that is. */
final class Tally {
    /** The hosts among which pieces are evened out. */
    final List<Host> open;

    private final List<Host> hosts;
    private final Cell[][] cellsByGroup;
    private final List<List<Cell>> cellsByHost = new ArrayList<>();
    private final List<Cell> cells = new ArrayList<>();
    /** The number of pieces in each cell, by host and group. Searches read this copy, because it is faster. */
    private final int[][] counts;

    private final BitSet openIndexes = new BitSet();
    private final long[][] hostsByRack;
    private final int[] totals;
    private long hostSquares;
    private long cellSquares;
    private long moves;

    /** The pieces of one group on one host. Cells are numbered from 0. */
    record Cell(int number, int group, Host host, List<Piece> pieces) {}

    /** What the planner makes small, the most important first. A sum of squares is least when its terms are even. */
    record Cost(long hostSquares, long cellSquares, long moves) {
        private static final Comparator<Cost> ORDER = Comparator.comparingLong(Cost::hostSquares)
                .thenComparingLong(Cost::cellSquares)
                .thenComparingLong(Cost::moves);

        boolean isBelow(Cost other) {
            return ORDER.compare(this, other) < 0;
        }

        Cost withoutMoves() {
            return new Cost(hostSquares, cellSquares, 0);
        }

        Cost withoutTotals() {
            return new Cost(0, cellSquares, moves);
        }
    }

    Tally(List<Host> hosts, int groups) {
        this.hosts = hosts;
        open = hosts.stream().filter(host -> host.open).toList();
        cellsByGroup = new Cell[groups][hosts.size()];
        counts = new int[hosts.size()][groups];
        open.forEach(host -> openIndexes.set(host.index));
        totals = new int[hosts.size()];
        hostsByRack = new long[hosts.size()][];
        for (Host host : hosts) {
            cellsByHost.add(new ArrayList<>());
            hostsByRack[host.rack] = host.rackMates.toLongArray();
        }
    }

    int groups() {
        return cellsByGroup.length;
    }

    int hosts() {
        return totals.length;
    }

    /** Returns the indexes of the open hosts. The caller must not change them. */
    BitSet openIndexes() {
        return openIndexes;
    }

    /** Returns a bit for the index of each host of the rack. The caller must not change them. */
    long[] hostsInRack(int rack) {
        return hostsByRack[rack];
    }

    Host host(int index) {
        return hosts.get(index);
    }

    int total(Host host) {
        return totals[host.index];
    }

    int count(int group, Host host) {
        return count(group, host.index);
    }

    int count(int group, int hostIndex) {
        return counts[hostIndex][group];
    }

    /** Returns null if the host has never had a piece of the group. */
    Cell cell(int group, Host host) {
        return cellsByGroup[group][host.index];
    }

    List<Cell> cells(Host host) {
        return cellsByHost.get(host.index);
    }

    /** Returns a copy with the pieces of all hosts. */
    List<Piece> pieces() {
        List<Piece> pieces = new ArrayList<>();
        cells.forEach(cell -> pieces.addAll(cell.pieces));
        return pieces;
    }

    /** Returns a copy, which moves do not change. */
    List<Piece> pieces(Host host) {
        List<Piece> pieces = new ArrayList<>(total(host));
        cells(host).forEach(cell -> pieces.addAll(cell.pieces));
        return pieces;
    }

    /** Returns the list itself, which moves change. */
    List<Piece> pieces(int group, Host host) {
        Cell cell = cell(group, host);
        return cell == null ? List.of() : cell.pieces;
    }

    boolean isUneven(int group) {
        return excessSquares(host -> count(group, host)) > 0;
    }

    /** Returns the cost without moves if the totals, and the counts of each group, were within one. None is lower. */
    Cost idealCost() {
        long excess = 0;
        for (int group = 0; group < groups(); group++) {
            int each = group;
            excess += excessSquares(host -> count(each, host));
        }
        return new Cost(hostSquares - excessSquares(this::total), cellSquares - excess, 0);
    }

    private long excessSquares(ToIntFunction<Host> countOf) {
        long sum = 0;
        long squares = 0;
        for (Host host : open) {
            long count = countOf.applyAsInt(host);
            sum += count;
            squares += count * count;
        }
        if (sum == 0) {
            return 0;
        }
        long share = sum / open.size();
        return squares - share * share * open.size() - (2 * share + 1) * (sum % open.size());
    }

    /** Tells whether the step leaves the group of the piece at least as even as it is. */
    boolean canSpare(Piece piece, Host to) {
        return piece.cell.pieces.size() > count(piece.group, to);
    }

    Cost cost() {
        return new Cost(hostSquares, cellSquares, moves);
    }

    void move(Piece piece, Host to) {
        remove(piece);
        piece.go(to);
        add(piece);
    }

    void add(Piece piece) {
        Host host = piece.host();
        Cell cell = cell(piece.group, host);
        if (cell == null) {
            cell = new Cell(cells.size(), piece.group, host, new ArrayList<>(2));
            cellsByGroup[piece.group][host.index] = cell;
            cells(host).add(cell);
            cells.add(cell);
        }
        hostSquares += 2L * totals[host.index]++ + 1;
        cellSquares += 2L * counts[host.index][piece.group]++ + 1;
        moves += piece.price(host);
        piece.cell = cell;
        piece.positionInCell = cell.pieces.size();
        cell.pieces.add(piece);
    }

    void remove(Piece piece) {
        Cell cell = piece.cell;
        Piece last = cell.pieces.remove(cell.pieces.size() - 1);
        if (last != piece) {
            last.positionInCell = piece.positionInCell;
            cell.pieces.set(last.positionInCell, last);
        }
        hostSquares -= 2L * --totals[cell.host.index] + 1;
        cellSquares -= 2L * --counts[cell.host.index][piece.group] + 1;
        moves -= piece.price(cell.host);
    }
}
