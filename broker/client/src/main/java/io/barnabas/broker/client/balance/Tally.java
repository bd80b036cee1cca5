package io.barnabas.broker.client.balance;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToIntFunction;

/** Knows which movables each broker has, in all and of each group, and how uneven that is. */
final class Tally {
    /** The brokers among which movables are evened out. */
    final List<Broker> open;

    private final List<Broker> brokers;
    private final Bucket[][] bucketsByGroup;
    private final List<List<Bucket>> bucketsByBroker = new ArrayList<>();
    private final List<Bucket> buckets = new ArrayList<>();
    /** The number of movables in each bucket, by broker and group. Searches read this copy, because it is faster. */
    private final int[][] counts;

    private final BitSet openIndexes = new BitSet();
    private final long[][] brokersByRack;
    private final int[] totals;
    private long brokerSquares;
    private long bucketSquares;
    private long moves;

    /** The movables of one group on one broker. Buckets are numbered from 0. */
    record Bucket(int number, int group, Broker broker, List<Movable> movables) {}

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

    Tally(List<Broker> brokers, int groups) {
        this.brokers = brokers;
        open = brokers.stream().filter(broker -> broker.open).toList();
        bucketsByGroup = new Bucket[groups][brokers.size()];
        counts = new int[brokers.size()][groups];
        open.forEach(broker -> openIndexes.set(broker.index));
        totals = new int[brokers.size()];
        brokersByRack = new long[brokers.size()][];
        for (Broker broker : brokers) {
            bucketsByBroker.add(new ArrayList<>());
            brokersByRack[broker.rack] = broker.rackMates.toLongArray();
        }
    }

    int groups() {
        return bucketsByGroup.length;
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

    Broker broker(int index) {
        return brokers.get(index);
    }

    int total(Broker broker) {
        return totals[broker.index];
    }

    int count(int group, Broker broker) {
        return count(group, broker.index);
    }

    int count(int group, int brokerIndex) {
        return counts[brokerIndex][group];
    }

    /** Returns null if the broker has never had a movable of the group. */
    Bucket bucket(int group, Broker broker) {
        return bucketsByGroup[group][broker.index];
    }

    List<Bucket> buckets(Broker broker) {
        return bucketsByBroker.get(broker.index);
    }

    /** Returns a copy with the movables of all brokers. */
    List<Movable> movables() {
        List<Movable> movables = new ArrayList<>();
        buckets.forEach(bucket -> movables.addAll(bucket.movables));
        return movables;
    }

    /** Returns a copy, which moves do not change. */
    List<Movable> movables(Broker broker) {
        List<Movable> movables = new ArrayList<>(total(broker));
        buckets(broker).forEach(bucket -> movables.addAll(bucket.movables));
        return movables;
    }

    /** Returns the list itself, which moves change. */
    List<Movable> movables(int group, Broker broker) {
        Bucket bucket = bucket(group, broker);
        return bucket == null ? List.of() : bucket.movables;
    }

    boolean isUneven(int group) {
        return excessSquares(broker -> count(group, broker)) > 0;
    }

    /** Returns the cost without moves if the totals, and the counts of each group, were within one. None is lower. */
    Cost idealCost() {
        long excess = 0;
        for (int group = 0; group < groups(); group++) {
            int each = group;
            excess += excessSquares(broker -> count(each, broker));
        }
        return new Cost(brokerSquares - excessSquares(this::total), bucketSquares - excess, 0);
    }

    private long excessSquares(ToIntFunction<Broker> countOf) {
        long sum = 0;
        long squares = 0;
        for (Broker broker : open) {
            long count = countOf.applyAsInt(broker);
            sum += count;
            squares += count * count;
        }
        if (sum == 0) {
            return 0;
        }
        long share = sum / open.size();
        return squares - share * share * open.size() - (2 * share + 1) * (sum % open.size());
    }

    /** Tells whether the step leaves the group of the movable at least as even as it is. */
    boolean canSpare(Movable movable, Broker to) {
        return movable.bucket.movables.size() > count(movable.group, to);
    }

    Cost cost() {
        return new Cost(brokerSquares, bucketSquares, moves);
    }

    void move(Movable movable, Broker to) {
        remove(movable);
        movable.go(to);
        add(movable);
    }

    void add(Movable movable) {
        Broker broker = movable.broker();
        Bucket bucket = bucket(movable.group, broker);
        if (bucket == null) {
            bucket = new Bucket(buckets.size(), movable.group, broker, new ArrayList<>(2));
            bucketsByGroup[movable.group][broker.index] = bucket;
            buckets(broker).add(bucket);
            buckets.add(bucket);
        }
        brokerSquares += 2L * totals[broker.index]++ + 1;
        bucketSquares += 2L * counts[broker.index][movable.group]++ + 1;
        moves += movable.price(broker);
        movable.bucket = bucket;
        movable.positionInBucket = bucket.movables.size();
        bucket.movables.add(movable);
    }

    void remove(Movable movable) {
        Bucket bucket = movable.bucket;
        Movable last = bucket.movables.remove(bucket.movables.size() - 1);
        if (last != movable) {
            last.positionInBucket = movable.positionInBucket;
            bucket.movables.set(last.positionInBucket, last);
        }
        brokerSquares -= 2L * --totals[bucket.broker.index] + 1;
        bucketSquares -= 2L * --counts[bucket.broker.index][movable.group] + 1;
        moves -= movable.price(bucket.broker);
    }
}
