package io.barnabas.broker.planner;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Steps that are taken together or not at all. */
final class StepChain {
    private final MovableCounts tally;
    private final List<Step> steps = new ArrayList<>();

    record Step(MovableUnit movable, PlannedBroker from, PlannedBroker to) {
        boolean isAllowed() {
            return movable.broker() == from && movable.canGo(to);
        }
    }

    StepChain(MovableCounts tally) {
        this.tally = tally;
    }

    void add(Step step) {
        steps.add(step);
    }

    /** Takes the steps if each is allowed in its turn and the cost falls. Otherwise it names a movable to blame. */
    boolean take(Supplier<MovableCounts.Cost> cost, Consumer<MovableUnit> blame) {
        MovableCounts.Cost before = cost.get();
        int taken = 0;
        for (; taken < steps.size() && steps.get(taken).isAllowed(); taken++) {
            tally.move(steps.get(taken).movable, steps.get(taken).to);
        }
        if (taken == steps.size() && cost.get().isBelow(before)) {
            return true;
        }
        if (!steps.isEmpty()) {
            blame.accept(steps.get(taken % steps.size()).movable);
        }
        while (--taken >= 0) {
            tally.move(steps.get(taken).movable, steps.get(taken).from);
        }
        return false;
    }
}
