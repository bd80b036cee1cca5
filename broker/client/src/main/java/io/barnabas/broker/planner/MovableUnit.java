package io.barnabas.broker.planner;

import java.util.BitSet;

/** Something that is counted for each broker and can go to another: a replica, or the leadership of a partition. */
abstract class MovableUnit {
    /** The movables of a group are spread too, as far as the totals allow it. */
    final int group;

    /** Where a {@link MovableCounts} has it. */
    MovableBucket bucket;

    int positionInBucket;

    MovableUnit(int group) {
        this.group = group;
    }

    abstract PlannedBroker broker();

    /** Tells whether the rules allow the step, as things stand. */
    abstract boolean canGo(PlannedBroker to);

    /** Sets {@code result} to the candidates worth asking {@link #canGo} about. Both hold indexes of brokers. */
    abstract void narrow(BitSet candidates, BitSet result);

    /** Returns a bit for racks, among the first 64, to which it surely cannot go. It reads no other object. */
    abstract long closedRacks();

    /** Takes the step without a check. Only {@link MovableCounts#move} calls this. */
    abstract void go(PlannedBroker to);

    /** Returns 0 if the cluster has such a movable there already, and 1 if it takes a move to get it there. */
    abstract int price(PlannedBroker at);

    /** Returns false only if each step of this movable adds a move to the plan. */
    abstract boolean mayGoForFree();

    /** Returns the bytes that go with it. */
    abstract long size();

    /** Returns how many moves the step adds to the plan: 1, 0 or -1. */
    final int priceOfStep(PlannedBroker to) {
        return price(to) - price(broker());
    }
}
