package io.barnabas.broker.planner;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;

/** Knows which movables each broker has, in all and of each group, and how uneven that is. */
final class MovableCounts {
    /** The brokers among which movables are evened out. */
    final List<PlannedBroker> open;

    private final List<PlannedBroker> brokers;
    private final BucketIndex bucketsByGroup;
    private final List<List<MovableBucket>> bucketsByBroker = new ArrayList<>();
    private final List<MovableBucket> buckets = new ArrayList<>();
    /** The number of movables in each bucket, by broker and group. Searches read this copy, because it is faster. */
    private final int[][] counts;

    private final BitSet openIndexes = new BitSet();
    private final long[][] brokersByRack;
    private final int[] totals;

    /** By group: the sum of its counts on open brokers, and that of their squares. They tell how uneven it is. */
    private final int[] openSums;

    private final long[] openSquares;

    private long brokerSquares;
    private long bucketSquares;
    private long moves;

    /** What the planner makes small, the most important first. A sum of squares is least when its terms are even. */
    record Cost(long brokerSquares, long bucketSquares, long moves) {
        private static final Comparator<Cost> ORDER = Comparator.comparingLong(Cost::brokerSquares)
                .thenComparingLong(Cost::bucketSquares)
                .thenComparingLong(Cost::moves);

        boolean isBelow(Cost other) {
            return ORDER.compare(this, other) < 0;
        }

        Cost withoutMoves() {
            return new Cost(brokerSquares, bucketSquares, 0);
        }

        Cost withoutTotals() {
            return new Cost(0, bucketSquares, moves);
        }
    }

    MovableCounts(List<PlannedBroker> brokers, int groups) {
        this.brokers = brokers;
        open = brokers.stream().filter(broker -> broker.open).toList();
        bucketsByGroup = new BucketIndex(groups);
        openSums = new int[groups];
        openSquares = new long[groups];
        counts = new int[brokers.size()][groups];
        open.forEach(broker -> openIndexes.set(broker.index));
        totals = new int[brokers.size()];
        brokersByRack = new long[brokers.size()][];
        for (PlannedBroker broker : brokers) {
            bucketsByBroker.add(new ArrayList<>());
            brokersByRack[broker.rack] = broker.rackMates.toLongArray();
        }
    }

    int groups() {
        return openSums.length;
    }

    int brokers() {
        return totals.length;
    }

    /** Returns the indexes of the open brokers. The caller must not change them. */
    BitSet openIndexes() {
        return openIndexes;
    }

    /** Returns a bit for the index of each broker of the rack. The caller must not change them. */
    long[] brokersInRack(int rack) {
        return brokersByRack[rack];
    }

    PlannedBroker broker(int index) {
        return brokers.get(index);
    }

    int total(PlannedBroker broker) {
        return totals[broker.index];
    }

    int count(int group, PlannedBroker broker) {
        return count(group, broker.index);
    }

    int count(int group, int brokerIndex) {
        return counts[brokerIndex][group];
    }

    /** Returns null if the broker has never had a movable of the group. */
    MovableBucket bucket(int group, PlannedBroker broker) {
        return bucketsByGroup.find(group, broker);
    }

    List<MovableBucket> buckets(PlannedBroker broker) {
        return bucketsByBroker.get(broker.index);
    }

    /** Returns a copy with the movables of all brokers. */
    List<MovableUnit> movables() {
        return movablesIn(buckets, Arrays.stream(totals).sum());
    }

    /** Returns a copy, which moves do not change. */
    List<MovableUnit> movables(PlannedBroker broker) {
        return movablesIn(buckets(broker), total(broker));
    }

    private static List<MovableUnit> movablesIn(List<MovableBucket> buckets, int count) {
        List<MovableUnit> movables = new ArrayList<>(count);
        for (MovableBucket bucket : buckets) {
            // Not addAll, which would make a copy of each bucket.
            for (int i = 0; i < bucket.size(); i++) {
                movables.add(bucket.get(i));
            }
        }
        return movables;
    }

    /** Returns the list itself, which moves change. */
    List<MovableUnit> movables(int group, PlannedBroker broker) {
        MovableBucket bucket = bucket(group, broker);
        return bucket == null ? List.of() : bucket;
    }

    boolean isUneven(int group) {
        return excessSquares(openSums[group], openSquares[group]) > 0;
    }

    /** Returns the cost without moves if the totals, and the counts of each group, were within one. None is lower. */
    Cost idealCost() {
        long excess = 0;
        for (int group = 0; group < groups(); group++) {
            excess += excessSquares(openSums[group], openSquares[group]);
        }
        long sum = 0;
        long squares = 0;
        for (PlannedBroker broker : open) {
            sum += total(broker);
            squares += (long) total(broker) * total(broker);
        }
        return new Cost(brokerSquares - excessSquares(sum, squares), bucketSquares - excess, 0);
    }

    /** Returns how much lower the squares would be if the open brokers shared the sum evenly. */
    private long excessSquares(long sum, long squares) {
        if (sum == 0) {
            return 0;
        }
        long share = sum / open.size();
        return squares - share * share * open.size() - (2 * share + 1) * (sum % open.size());
    }

    /** Tells whether the step leaves the group of the movable at least as even as it is. */
    boolean canSpare(MovableUnit movable, PlannedBroker to) {
        return movable.bucket.size() > count(movable.group, to);
    }

    Cost cost() {
        return new Cost(brokerSquares, bucketSquares, moves);
    }

    void move(MovableUnit movable, PlannedBroker to) {
        remove(movable);
        movable.go(to);
        add(movable);
    }

    void add(MovableUnit movable) {
        PlannedBroker broker = movable.broker();
        MovableBucket bucket = bucket(movable.group, broker);
        if (bucket == null) {
            bucket = new MovableBucket(buckets.size(), movable.group, broker);
            bucketsByGroup.add(bucket);
            buckets(broker).add(bucket);
            buckets.add(bucket);
        }
        recount(movable.group, broker, 1);
        moves += movable.price(broker);
        bucket.put(movable);
    }

    void remove(MovableUnit movable) {
        MovableBucket bucket = movable.bucket;
        bucket.take(movable);
        recount(movable.group, bucket.broker, -1);
        moves -= movable.price(bucket.broker);
    }

    /** Adds 1 or -1 to a count, and to all sums that it is part of. */
    private void recount(int group, PlannedBroker broker, int sign) {
        long addedSquares = 2L * sign * count(group, broker) + 1;
        bucketSquares += addedSquares;
        brokerSquares += 2L * sign * total(broker) + 1;
        counts[broker.index][group] += sign;
        totals[broker.index] += sign;
        if (broker.open) {
            openSums[group] += sign;
            openSquares[group] += addedSquares;
        }
    }
}
