package io.barnabas.broker.planner;

import java.util.BitSet;
import java.util.List;

import io.barnabas.broker.planner.DirectSteps.Limit;

/**
 * Makes the counts of a {@link MovableCounts} as even as the rules allow, with few moves. {@link BrokerCycles} alone would
 * make them even, but slowly and with many moves. The steps before it leave little for it to do.
 */
final class EvenCounts {
    /** A turn of {@link DirectSteps} looks at all movables, which pays only if it moves one in so many. */
    private static final int MOVABLES_PER_STEP = 200;

    private final MovableCounts tally;
    private final SearchBudget budget;
    private final List<MovableUnit> movables;
    private final List<PlannedBroker> start;

    private EvenCounts(MovableCounts tally, SearchBudget budget) {
        this.tally = tally;
        this.budget = budget;
        movables = tally.movables();
        start = movables.stream().map(MovableUnit::broker).toList();
    }

    static void run(MovableCounts tally, SearchBudget budget) {
        MovableCounts.Cost before = tally.cost();
        EvenCounts counts = new EvenCounts(tally, budget);
        if (!counts.groupsFirst()) {
            counts.undo();
            counts.totalsFirst();
        }
        BrokerCycles.cancel(tally, budget);
        FewerMoves.take(tally, budget);
        // If the guesses led to another layout that is only as good, the plan must stay empty.
        if (!tally.cost().isBelow(before)) {
            counts.undo();
        }
    }

    /** Returns false if even groups stand in the way of even totals, as with unequal racks and mixed factors. */
    private boolean groupsFirst() {
        RouteSearch routes = new RouteSearch(tally, budget);
        for (int group = 0; group < tally.groups(); group++) {
            if (tally.isUneven(group)) {
                DirectSteps.forGroup(tally, budget, group, Limit.ANY);
                evenOutByRoutes(group, routes);
            }
        }
        DirectSteps.forTotals(tally, budget, Limit.SPARE);
        return DirectSteps.forTotalsWithin(tally, budget, tally.open.size());
    }

    /** Within a rack, groups and totals can always be even together. */
    private void totalsFirst() {
        DirectSteps.forTotals(tally, budget, Limit.SPARE);
        // Several turns, because some movables must be handed on.
        int steps;
        do {
            steps = DirectSteps.forTotals(tally, budget, Limit.ANY);
        } while (steps > movables.size() / MOVABLES_PER_STEP);
        for (int group = 0; group < tally.groups(); group++) {
            if (tally.isUneven(group)) {
                DirectSteps.forGroup(tally, budget, group, Limit.WITHIN_RACKS);
            }
        }
        DirectSteps.forTotals(tally, budget, Limit.SPARE);
    }

    /** Relieves the brokers that can pass a movable of the group to an emptier one only by way of others. */
    private void evenOutByRoutes(int group, RouteSearch routes) {
        BitSet done = new BitSet();
        while (tally.isUneven(group) && budget.lasts()) {
            PlannedBroker from = fullest(group, done);
            if (from == null) {
                return;
            }
            int count = tally.count(group, from);
            routes.begin(group);
            PlannedBroker to = routes.search(from, broker -> tally.count(group, broker) <= count - 2);
            if (to == null) {
                // The brokers on the way are no fuller, and reach no others.
                tally.open.stream().filter(routes::hasReached).forEach(broker -> done.set(broker.index));
            } else {
                StepChain chain = new StepChain(tally);
                routes.addSteps(to, chain);
                done.set(from.index, !chain.take(() -> tally.cost().withoutTotals(), movable -> {}));
            }
        }
    }

    private PlannedBroker fullest(int group, BitSet done) {
        budget.spend(tally.brokers());
        PlannedBroker best = null;
        int most = 1;
        for (PlannedBroker broker : tally.open) {
            if (tally.count(group, broker) > most && !done.get(broker.index)) {
                best = broker;
                most = tally.count(group, broker);
            }
        }
        return best;
    }

    private void undo() {
        for (int i = 0; i < movables.size(); i++) {
            if (movables.get(i).broker() != start.get(i)) {
                tally.move(movables.get(i), start.get(i));
            }
        }
    }
}
