package io.barnabas.broker.planner;

import java.util.BitSet;

/**
 * Hands movables from the fullest broker to the emptiest that can take one, again and again. This does nearly all the
 * evening, and leaves the rest to {@link BrokerCycles}.
 */
final class DirectSteps {
    private static final int TOTALS = -1;

    private final MovableCounts tally;
    private final SearchBudget budget;
    private final int group;
    private final Limit limit;
    private final MoveCandidates[] candidates;
    /** By broker that gives: the brokers that can take none of its movables. */
    private final BitSet[] refusing;
    /** By broker: its count in the upper half, and its total, which breaks ties, in the lower. */
    private final long[] fullness;

    private final int[] open;

    /** Which steps are taken. */
    enum Limit {
        ANY,
        WITHIN_RACKS,
        /** Those that leave the group of the movable at least as even as it is. */
        SPARE
    }

    private DirectSteps(MovableCounts tally, SearchBudget budget, int group, Limit limit) {
        this.tally = tally;
        this.budget = budget;
        this.group = group;
        this.limit = limit;
        candidates = new MoveCandidates[tally.brokers()];
        refusing = new BitSet[tally.brokers()];
        fullness = new long[tally.brokers()];
        open = tally.openIndexes().stream().toArray();
        tally.open.forEach(this::recount);
    }

    static void forGroup(MovableCounts tally, SearchBudget budget, int group, Limit limit) {
        new DirectSteps(tally, budget, group, limit).run(Integer.MAX_VALUE);
    }

    /** Returns the number of steps. A broker gives only movables that it had when it first gave. */
    static int forTotals(MovableCounts tally, SearchBudget budget, Limit limit) {
        return new DirectSteps(tally, budget, TOTALS, limit).run(Integer.MAX_VALUE);
    }

    /** Evens out the totals, but gives up and returns false if that takes more steps. */
    static boolean forTotalsWithin(MovableCounts tally, SearchBudget budget, int steps) {
        return new DirectSteps(tally, budget, TOTALS, Limit.ANY).run(steps + 1) <= steps;
    }

    private int run(int maxSteps) {
        int taken = 0;
        int least = tally.open.stream().mapToInt(this::count).min().orElse(0);
        boolean[] done = new boolean[tally.brokers()];
        while (taken < maxSteps && budget.lasts()) {
            PlannedBroker from = fullest(done);
            if (from == null || count(from) < least + 2) {
                break;
            }
            if (giveOne(from)) {
                taken++;
            } else {
                done[from.index] = true;
            }
        }
        return taken;
    }

    private boolean giveOne(PlannedBroker from) {
        if (refusing[from.index] == null) {
            refusing[from.index] = new BitSet();
            if (limit == Limit.WITHIN_RACKS) {
                refusing[from.index].set(0, tally.brokers());
                refusing[from.index].andNot(from.rackMates);
            }
        }
        for (PlannedBroker to = emptiest(from); to != null; to = emptiest(from)) {
            MovableUnit movable = candidatesOf(from).pick(to, limit == Limit.SPARE);
            if (movable != null) {
                tally.move(movable, to);
                recount(from);
                recount(to);
                return true;
            }
            refusing[from.index].set(to.index);
            candidatesOf(from).addHopeless(refusing[from.index]);
        }
        return false;
    }

    private MoveCandidates candidatesOf(PlannedBroker broker) {
        if (candidates[broker.index] == null) {
            candidates[broker.index] = new MoveCandidates(
                    tally, budget, broker, group == TOTALS ? tally.movables(broker) : tally.movables(group, broker));
        }
        return candidates[broker.index];
    }

    private PlannedBroker fullest(boolean[] done) {
        int best = -1;
        long most = -1;
        for (int index : open) {
            if (fullness[index] > most && !done[index]) {
                best = index;
                most = fullness[index];
            }
        }
        return best < 0 ? null : tally.broker(best);
    }

    private PlannedBroker emptiest(PlannedBroker from) {
        budget.spend(open.length);
        long below = (count(from) - 1L) << Integer.SIZE;
        int best = -1;
        for (int index : open) {
            if (fullness[index] < below && !refusing[from.index].get(index)) {
                best = index;
                below = fullness[index];
            }
        }
        return best < 0 ? null : tally.broker(best);
    }

    private int count(PlannedBroker broker) {
        return group == TOTALS ? tally.total(broker) : tally.count(group, broker);
    }

    private void recount(PlannedBroker broker) {
        fullness[broker.index] = ((long) count(broker) << Integer.SIZE) + tally.total(broker);
    }
}
