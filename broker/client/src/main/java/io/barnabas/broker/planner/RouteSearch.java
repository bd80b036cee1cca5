package io.barnabas.broker.planner;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Searches the brokers to which a broker can pass a movable of one group, directly or by way of brokers that each get
 * one and give one. The search is breadth first, and reaches each broker once, so it takes linear time.
 */
final class RouteSearch {
    private static final int ANY_PRICE = -1;

    private final MovableCounts tally;
    private final SearchBudget budget;
    private final BitSet unreached = new BitSet();
    private final BitSet targets = new BitSet();
    private final List<PlannedBroker> reached = new ArrayList<>();
    /** By broker: the movable that goes there, or null if the search began there. */
    private final MovableUnit[] arriving;

    private final Set<MovableUnit> barred = new HashSet<>();
    /**
     * A matrix of bits for each group. Bit b of row a is set if earlier visits have shown that nothing of the group can
     * go from broker a to broker b. The rows have {@link #words} longs and share one array, because a visit reads most.
     */
    private final long[][] outOfReach;

    private final int words;
    private int group;

    RouteSearch(MovableCounts tally, SearchBudget budget) {
        this.tally = tally;
        this.budget = budget;
        outOfReach = new long[tally.groups()][];
        words = Math.floorDiv(tally.brokers() - 1, Long.SIZE) + 1;
        arriving = new MovableUnit[tally.brokers()];
    }

    /** Forgets which brokers have been reached. */
    void begin(int group) {
        this.group = group;
        unreached.or(tally.openIndexes());
    }

    /** Must be called when movables of a group that has been visited have moved. */
    void forget(int changedGroup) {
        outOfReach[changedGroup] = null;
    }

    boolean hasReached(PlannedBroker broker) {
        return !unreached.get(broker.index);
    }

    /** Returns the indexes of the open brokers that have not been reached. The caller must not change them. */
    BitSet unreached() {
        return unreached;
    }

    /** Rules out a movable whose step was allowed alone, but not with the rest of its chain. */
    void bar(MovableUnit movable) {
        barred.add(movable);
    }

    /** Shows the visitor each broker that is reached for the first time since {@link #begin}. */
    void visitAll(PlannedBroker start, Consumer<PlannedBroker> visitor) {
        startAt(start);
        Predicate<PlannedBroker> none = broker -> {
            visitor.accept(broker);
            return false;
        };
        if (outOfReach[group] == null) {
            outOfReach[group] = new long[tally.brokers() * words];
        }
        long[] wanted = unreached.toLongArray();
        for (int i = 0; i < reached.size() && !unreached.isEmpty(); i++) {
            PlannedBroker from = reached.get(i);
            if (mayReachAny(from, wanted) && tally.count(group, from) > 0) {
                leave(from, ANY_PRICE, none);
                wanted = unreached.toLongArray();
                for (int word = 0; word < wanted.length; word++) {
                    outOfReach[group][from.index * words + word] |= wanted[word];
                }
            }
        }
    }

    private boolean mayReachAny(PlannedBroker from, long[] wanted) {
        for (int word = 0; word < wanted.length; word++) {
            if ((wanted[word] & ~outOfReach[group][from.index * words + word]) != 0) {
                return true;
            }
        }
        return false;
    }

    /** Returns one of the nearest brokers that the goal accepts, or null. */
    PlannedBroker search(PlannedBroker start, Predicate<PlannedBroker> goal) {
        startAt(start);
        PlannedBroker end = null;
        for (int first = 0; end == null && first < reached.size(); ) {
            int last = reached.size();
            // A movable that moves anyway goes elsewhere for free, so these are tried first.
            for (int price = 1; price >= 0; price--) {
                for (int i = first; end == null && i < last && !unreached.isEmpty(); i++) {
                    end = leave(reached.get(i), price, goal);
                }
            }
            first = last;
        }
        return end;
    }

    /** Adds the steps to a broker that the last search has reached. */
    void addSteps(PlannedBroker end, StepChain chain) {
        for (PlannedBroker to = end; arriving[to.index] != null; to = arriving[to.index].broker()) {
            chain.add(new StepChain.Step(arriving[to.index], arriving[to.index].broker(), to));
        }
    }

    private void startAt(PlannedBroker start) {
        unreached.clear(start.index);
        arriving[start.index] = null;
        reached.clear();
        reached.add(start);
    }

    private PlannedBroker leave(PlannedBroker from, int price, Predicate<PlannedBroker> goal) {
        for (MovableUnit movable : tally.movables(group, from)) {
            budget.spend(1);
            if ((price != ANY_PRICE && movable.price(from) != price)
                    || (!barred.isEmpty() && barred.contains(movable))) {
                continue;
            }
            movable.narrow(unreached, targets);
            for (int index = targets.nextSetBit(0); index >= 0; index = targets.nextSetBit(index + 1)) {
                budget.spend(1);
                PlannedBroker to = tally.broker(index);
                if (movable.canGo(to)) {
                    unreached.clear(index);
                    arriving[index] = movable;
                    reached.add(to);
                    if (goal.test(to)) {
                        return to;
                    }
                }
            }
            if (unreached.isEmpty()) {
                break;
            }
        }
        return null;
    }
}
