package io.barnabas.broker.client.balance;

import java.util.AbstractList;
import java.util.Arrays;
import java.util.Objects;

/**
 * The movables of one group on one broker. Only a {@link Tally} changes it. Most buckets are tiny, so a list of their
 * own would add a cache miss for nearly each movable.
 */
final class Bucket extends AbstractList<Movable> {
    /** The buckets of a tally are numbered from 0. */
    final int number;

    final int group;
    final Broker broker;

    private Movable[] movables = new Movable[2];
    private int size;

    Bucket(int number, int group, Broker broker) {
        this.number = number;
        this.group = group;
        this.broker = broker;
    }

    @Override
    public Movable get(int position) {
        return movables[Objects.checkIndex(position, size)];
    }

    @Override
    public int size() {
        return size;
    }

    void put(Movable movable) {
        if (size == movables.length) {
            movables = Arrays.copyOf(movables, 2 * size);
        }
        movable.bucket = this;
        movable.positionInBucket = size;
        movables[size++] = movable;
    }

    /** The last movable fills the gap. */
    void take(Movable movable) {
        Movable last = movables[--size];
        last.positionInBucket = movable.positionInBucket;
        movables[last.positionInBucket] = last;
    }
}
