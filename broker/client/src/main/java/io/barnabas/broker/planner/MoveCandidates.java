package io.barnabas.broker.planner;

import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

/**
 * The movables that one broker can give away in {@link DirectSteps}. They take turns at being looked at.
 *
 * <p>Most looks end in a no, and the movables lie all over the heap. So what it takes to say no is kept in arrays.
 */
final class MoveCandidates {
    /** How many movables are compared for a step. */
    private static final int CHOICE = 16;
    /** How many more movables are looked at to find these, once there is one. */
    private static final int LOOKS = 256;

    private final MovableCounts tally;
    private final SearchBudget budget;
    private final PlannedBroker from;
    private final MovableUnit[] movables;
    private final int[] groups;
    private final int words;
    /**
     * For each movable, a bit for each broker where it may fit. A bit that is wrongly clear costs only a later search.
     */
    private final long[] mayFit;

    private final BitSet targets = new BitSet();
    private int size;
    private int turn;

    MoveCandidates(MovableCounts tally, SearchBudget budget, PlannedBroker from, List<MovableUnit> own) {
        this.tally = tally;
        this.budget = budget;
        this.from = from;
        movables = own.toArray(new MovableUnit[0]);
        size = movables.length;
        groups = new int[size];
        Arrays.setAll(groups, i -> movables[i].group);
        words = Math.floorDiv(tally.brokers() - 1, Long.SIZE) + 1;
        mayFit = new long[size * words];
        Arrays.fill(mayFit, -1L);
        for (int position = 0; position < size; position++) {
            ruleOutClosedRacks(position);
        }
        budget.spend(size);
    }

    /**
     * A group is rare in the racks that its movables cannot enter, so these steps would look best, and all be tried.
     */
    private void ruleOutClosedRacks(int position) {
        for (long racks = movables[position].closedRacks(); racks != 0; racks &= racks - 1) {
            long[] closed = tally.brokersInRack(Long.numberOfTrailingZeros(racks));
            for (int word = 0; word < closed.length; word++) {
                mayFit[position * words + word] &= ~closed[word];
            }
        }
    }

    /**
     * Gives up a movable for the broker, or returns null. It prefers what is best for its group, then what adds no
     * move, then the size that evens out the bytes too.
     */
    MovableUnit pick(PlannedBroker to, boolean onlySpare) {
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
            long rank = 3 * gap + movables[turn].priceOfStep(to);
            long miss = Math.abs(movables[turn].size() - idealSize);
            if (rank < bestRank || (rank == bestRank && miss < bestMiss)) {
                best = turn;
                bestRank = rank;
                bestMiss = miss;
            }
        }
        budget.spend(looks);
        return best < 0 ? null : remove(best);
    }

    /**
     * Adds the brokers for which all movables have been ruled out, so that a whole rack is not asked broker by broker.
     */
    void addHopeless(BitSet brokers) {
        long[] nowhere = new long[words];
        Arrays.fill(nowhere, -1L);
        for (int position = 0; position < size; position++) {
            for (int word = 0; word < words; word++) {
                nowhere[word] &= ~mayFit[position * words + word];
            }
        }
        brokers.or(BitSet.valueOf(nowhere));
    }

    private boolean fits(int position, PlannedBroker to) {
        if (movables[position].canGo(to)) {
            return true;
        }
        movables[position].narrow(tally.openIndexes(), targets);
        targets.clear(to.index);
        long[] bits = targets.toLongArray();
        for (int word = 0; word < words; word++) {
            mayFit[position * words + word] &= word < bits.length ? bits[word] : 0;
        }
        return false;
    }

    private MovableUnit remove(int position) {
        MovableUnit movable = movables[position];
        size--;
        movables[position] = movables[size];
        groups[position] = groups[size];
        System.arraycopy(mayFit, size * words, mayFit, position * words, words);
        return movable;
    }
}
