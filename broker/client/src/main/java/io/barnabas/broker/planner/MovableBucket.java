package io.barnabas.broker.planner;

import java.util.AbstractList;
import java.util.Arrays;
import java.util.Objects;

/**
 * The movables of one group on one broker. Only a {@link MovableCounts} changes it. Most buckets are tiny, so a list of their
 * own would add a cache miss for nearly each movable.
 */
final class MovableBucket extends AbstractList<MovableUnit> {
    /** The buckets of a tally are numbered from 0. */
    final int number;

    final int group;
    final PlannedBroker broker;

    private MovableUnit[] movables = new MovableUnit[2];
    private int size;

    MovableBucket(int number, int group, PlannedBroker broker) {
        this.number = number;
        this.group = group;
        this.broker = broker;
    }

    @Override
    public MovableUnit get(int position) {
        return movables[Objects.checkIndex(position, size)];
    }

    @Override
    public int size() {
        return size;
    }

    void put(MovableUnit movable) {
        if (size == movables.length) {
            movables = Arrays.copyOf(movables, 2 * size);
        }
        movable.bucket = this;
        movable.positionInBucket = size;
        movables[size++] = movable;
    }

    /** The last movable fills the gap. */
    void take(MovableUnit movable) {
        MovableUnit last = movables[--size];
        last.positionInBucket = movable.positionInBucket;
        movables[last.positionInBucket] = last;
    }
}
