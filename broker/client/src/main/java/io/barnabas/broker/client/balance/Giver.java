package io.barnabas.broker.client.balance;

import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

/**
 * The pieces that a host has to give in {@link DirectSteps}. They take turns at being looked at.
 *
 * <p>Most looks end in a no, and the pieces lie all over the heap. So what it takes to say no is kept in arrays.
 */
final class Giver {
    /** How many pieces are compared for a step. */
    private static final int CHOICE = 16;
    /** How many more pieces are looked at to find these, once there is one. */
    private static final int LOOKS = 256;

    private final Tally tally;
    private final Budget budget;
    private final Host from;
    private final Piece[] pieces;
    private final int[] groups;
    private final int words;
    /** For each piece, a bit for each host where it may fit. A bit that is wrongly clear costs only a later search. */
    private final long[] mayFit;

    private final BitSet targets = new BitSet();
    private int size;
    private int turn;

    Giver(Tally tally, Budget budget, Host from, List<Piece> own) {
        this.tally = tally;
        this.budget = budget;
        this.from = from;
        pieces = own.toArray(new Piece[0]);
        size = pieces.length;
        groups = new int[size];
        Arrays.setAll(groups, i -> pieces[i].group);
        words = Math.floorDiv(tally.hosts() - 1, Long.SIZE) + 1;
        mayFit = new long[size * words];
        Arrays.fill(mayFit, -1L);
        for (int position = 0; position < size; position++) {
            ruleOutClosedRacks(position);
        }
        budget.spend(size);
    }

    /** A group is rare in the racks that its pieces cannot enter, so these steps would look best, and all be tried. */
    private void ruleOutClosedRacks(int position) {
        for (long racks = pieces[position].closedRacks(); racks != 0; racks &= racks - 1) {
            long[] closed = tally.hostsInRack(Long.numberOfTrailingZeros(racks));
            for (int word = 0; word < closed.length; word++) {
                mayFit[position * words + word] &= ~closed[word];
            }
        }
    }

    /**
     * Gives up a piece for the host, or returns null. It prefers what is best for its group, then what adds no move,
     * then the size that evens out the bytes too.
     */
    Piece pick(Host to, boolean onlySpare) {
        long idealSize = (from.bytes() - to.bytes()) / Math.max(2, tally.total(from) - tally.total(to));
        int best = -1;
        long bestRank = Long.MAX_VALUE;
        long bestMiss = Long.MAX_VALUE;
        int end = size;
        int looks = 0;
        for (int compared = 0; looks < end && compared < CHOICE; looks++) {
            turn = turn + 1 < size ? turn + 1 : 0;
            if ((mayFit[turn * words + to.index / Long.SIZE] & (1L << (to.index % Long.SIZE))) == 0) {
                continue;
            }
            long gap = (long) tally.count(groups[turn], to) - tally.count(groups[turn], from);
            if ((onlySpare && gap >= 0) || 3 * gap - 1 > bestRank || !fits(turn, to)) {
                continue;
            }
            compared++;
            end = Math.min(end, looks + LOOKS);
            long rank = 3 * gap + pieces[turn].priceOfStep(to);
            long miss = Math.abs(pieces[turn].size() - idealSize);
            if (rank < bestRank || (rank == bestRank && miss < bestMiss)) {
                best = turn;
                bestRank = rank;
                bestMiss = miss;
            }
        }
        budget.spend(looks);
        return best < 0 ? null : remove(best);
    }

    /** Adds the hosts for which all pieces have been ruled out, so that a whole rack is not asked host by host. */
    void addHopeless(BitSet hosts) {
        long[] nowhere = new long[words];
        Arrays.fill(nowhere, -1L);
        for (int position = 0; position < size; position++) {
            for (int word = 0; word < words; word++) {
                nowhere[word] &= ~mayFit[position * words + word];
            }
        }
        hosts.or(BitSet.valueOf(nowhere));
    }

    private boolean fits(int position, Host to) {
        if (pieces[position].canGo(to)) {
            return true;
        }
        pieces[position].narrow(tally.openIndexes(), targets);
        targets.clear(to.index);
        long[] bits = targets.toLongArray();
        for (int word = 0; word < words; word++) {
            mayFit[position * words + word] &= word < bits.length ? bits[word] : 0;
        }
        return false;
    }

    private Piece remove(int position) {
        Piece piece = pieces[position];
        size--;
        pieces[position] = pieces[size];
        groups[position] = groups[size];
        System.arraycopy(mayFit, size * words, mayFit, position * words, words);
        return piece;
    }
}
