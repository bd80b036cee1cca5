package io.barnabas.broker.planner;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Finds chains of steps that leave the counts of a {@link MovableCounts} as even as they are, with fewer moves.
 *
 * <p>The tally is a flow, and such a chain is a cycle of negative cost in this graph:
 *
 * <pre>
 * root → broker     the broker has one movable less        bucket → broker   the bucket has one more
 * broker → bucket     the bucket has one less              broker → root   the broker has one more
 * bucket → bucket     a movable goes to another broker
 * </pre>
 *
 * A flow without such a cycle has the least cost. The search is that of Bellman and Ford. This graph is far larger
 * than that of {@link BrokerCycles}, so only small clusters are searched.
 */
final class FewerMoves {
    private static final long GROUP_WEIGHT = 1L << 8;
    private static final long BROKER_WEIGHT = 1L << 28;

    /** With more movables times brokers, the budget would end before the distances have settled. */
    private static final long MAX_EDGES = 500_000;

    private static final long LOOKS = 10_000_000;

    private final MovableCounts tally;
    private final SearchBudget budget;
    private final Vertex root = new Vertex(null, null);
    private final Vertex[] brokers;
    private final List<Vertex> buckets = new ArrayList<>();
    private final Deque<Vertex> queue = new ArrayDeque<>();
    /** Movables whose step was allowed alone, but not with the rest of its cycle. */
    private final Set<MovableUnit> barred = new HashSet<>();

    /** During a look from a bucket, by broker: the best movable to send there, and the price that another must beat. */
    private final MovableUnit[] cheapest;

    private final long[] below;
    private final BitSet forFree = new BitSet();
    private final BitSet forAnyPrice = new BitSet();
    private final BitSet targets = new BitSet();
    private boolean improved;

    private static final class Vertex {
        final PlannedBroker broker;
        final MovableBucket bucket;
        long distance;
        Vertex parent;
        /** The step on the edge from the parent, if there is one. */
        StepChain.Step step;

        boolean queued;

        Vertex(PlannedBroker broker, MovableBucket bucket) {
            this.broker = broker;
            this.bucket = bucket;
        }
    }

    private FewerMoves(MovableCounts tally, SearchBudget budget) {
        this.tally = tally;
        this.budget = budget;
        brokers = new Vertex[tally.brokers()];
        cheapest = new MovableUnit[tally.brokers()];
        below = new long[tally.brokers()];
        enqueue(root);
        for (PlannedBroker broker : tally.open) {
            brokers[broker.index] = new Vertex(broker, null);
            enqueue(brokers[broker.index]);
        }
        for (int group = 0; group < tally.groups(); group++) {
            for (PlannedBroker broker : tally.open) {
                if (tally.count(group, broker) > 0) {
                    enqueue(vertex(tally.bucket(group, broker)));
                }
            }
        }
    }

    static boolean canSearch(MovableCounts tally) {
        return tally.open.stream().mapToLong(tally::total).sum() * tally.brokers() <= MAX_EDGES;
    }

    /** Searches until a fresh search finds nothing, because a change leaves some distances of its own search stale. */
    static void take(MovableCounts tally, SearchBudget whole) {
        SearchBudget budget = whole.part(LOOKS);
        boolean again = canSearch(tally);
        while (again && tally.cost().moves() > 0 && budget.lasts()) {
            again = new FewerMoves(tally, budget).search();
        }
    }

    private boolean search() {
        while (!queue.isEmpty() && budget.lasts()) {
            Vertex vertex = queue.removeFirst();
            vertex.queued = false;
            if (vertex == root) {
                lookFromRoot();
            } else if (vertex.bucket != null) {
                lookFromBucket(vertex);
            } else {
                lookFromBroker(vertex);
            }
        }
        return improved;
    }

    private void lookFromRoot() {
        for (PlannedBroker broker : tally.open) {
            relax(root, brokers[broker.index], BROKER_WEIGHT * oneLess(tally.total(broker)), null);
        }
    }

    private void lookFromBroker(Vertex from) {
        relax(from, root, BROKER_WEIGHT * oneMore(tally.total(from.broker)), null);
        List<MovableBucket> own = tally.buckets(from.broker);
        // By index, because a cycle that is found on the way may add a bucket.
        for (int i = 0; i < own.size(); i++) {
            int count = own.get(i).size();
            if (count > 0) {
                relax(from, vertex(own.get(i)), GROUP_WEIGHT * oneLess(count), null);
            }
        }
    }

    private void lookFromBucket(Vertex from) {
        relax(from, brokers[from.broker.index], GROUP_WEIGHT * oneMore(from.bucket.size()), null);
        // Most edges cannot shorten a path whatever movable takes them, and most movables add a move wherever they go.
        budget.spend(tally.brokers());
        for (PlannedBroker broker : tally.open) {
            Vertex to = target(from, broker);
            below[broker.index] = to.distance - from.distance - costOfArrival(to);
            cheapest[broker.index] = null;
            forFree.set(broker.index, below[broker.index] >= 0);
            forAnyPrice.set(broker.index, below[broker.index] > 1);
        }
        for (MovableUnit movable : from.bucket) {
            offer(movable, movable.mayGoForFree() ? forFree : forAnyPrice);
        }
        for (PlannedBroker broker : tally.open) {
            MovableUnit movable = cheapest[broker.index];
            if (movable != null && movable.broker() == from.broker) {
                Vertex to = target(from, broker);
                relax(
                        from,
                        to,
                        costOfArrival(to) + movable.priceOfStep(broker),
                        new StepChain.Step(movable, from.broker, broker));
            }
        }
    }

    private void offer(MovableUnit movable, BitSet candidates) {
        movable.narrow(candidates, targets);
        budget.spend(1 + targets.cardinality());
        for (int index = targets.nextSetBit(0); index >= 0; index = targets.nextSetBit(index + 1)) {
            PlannedBroker to = tally.broker(index);
            if (movable.priceOfStep(to) < below[index] && movable.canGo(to) && !barred.contains(movable)) {
                cheapest[index] = movable;
                below[index] = movable.priceOfStep(to);
            }
        }
    }

    /** An empty bucket leads only to its broker, so it needs no vertex. */
    private Vertex target(Vertex from, PlannedBroker broker) {
        MovableBucket bucket = tally.bucket(from.bucket.group, broker);
        return bucket == null || bucket.isEmpty() ? brokers[broker.index] : vertex(bucket);
    }

    private static long costOfArrival(Vertex target) {
        return target.bucket == null ? GROUP_WEIGHT * oneMore(0) : 0;
    }

    private void relax(Vertex from, Vertex to, long cost, StepChain.Step step) {
        budget.spend(1);
        if (from.distance + cost >= to.distance) {
            return;
        }
        Vertex ancestor = from;
        while (ancestor != null && ancestor != to) {
            budget.spend(1);
            ancestor = ancestor.parent;
        }
        to.parent = from;
        to.step = step;
        if (ancestor == null) {
            to.distance = from.distance + cost;
            enqueue(to);
        } else {
            improved |= cutCycleAt(to).take(tally::cost, barred::add);
        }
    }

    private StepChain cutCycleAt(Vertex start) {
        StepChain chain = new StepChain(tally);
        for (Vertex vertex = start; vertex.parent != null; ) {
            if (vertex.step != null) {
                chain.add(vertex.step);
            }
            enqueue(vertex);
            Vertex parent = vertex.parent;
            vertex.parent = null;
            vertex = parent;
        }
        return chain;
    }

    private Vertex vertex(MovableBucket bucket) {
        int index = bucket.number;
        while (buckets.size() <= index) {
            buckets.add(null);
        }
        if (buckets.get(index) == null) {
            buckets.set(index, new Vertex(bucket.broker, bucket));
        }
        return buckets.get(index);
    }

    private void enqueue(Vertex vertex) {
        if (!vertex.queued) {
            vertex.queued = true;
            queue.addLast(vertex);
        }
    }

    /** Returns by how much the square of a count changes when the count rises. */
    private static long oneMore(int count) {
        return 2L * count + 1;
    }

    private static long oneLess(int count) {
        return -oneMore(count - 1);
    }
}
