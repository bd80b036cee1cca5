package io.barnabas.broker.planner;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Evens out the preferred leaders. */
final class LeaderBalancer {
    static final String REASON = "Evens out the leaders.";

    /** What it costs to count the leader of a partition anew. */
    private static final int SETUP_LOOKS = 10;

    private LeaderBalancer() {}

    /** Gives the lead back to old leaders that have kept a replica, after replicas have taken it along. */
    static void restore(PlannedCluster cluster) {
        for (PlannedPartition partition : cluster.partitions) {
            if (partition.isOn(partition.oldLeader())) {
                partition.leadFrom(partition.oldLeader());
            }
        }
    }

    /** Evens out the preferred leaders by changing the order of replicas, which copies no records. */
    static void reorder(PlannedCluster cluster, SearchBudget budget) {
        budget.spend((long) SETUP_LOOKS * cluster.partitions.size());
        MovableCounts leaders = new MovableCounts(cluster.brokers, 1);
        cluster.partitions.forEach(partition -> leaders.add(new PreferredLeadership(partition)));
        EvenCounts.run(leaders, budget);
    }

    /**
     * Trades leading replicas for following ones where no order is even: a broker with many partitions of one replica
     * must lead them all. The counts of replicas stay as even as they are.
     */
    static void trade(PlannedCluster cluster, SearchBudget budget) {
        while (tradeOnceForEachPair(cluster, budget)) {
            reorder(cluster, budget);
        }
    }

    private static boolean tradeOnceForEachPair(PlannedCluster cluster, SearchBudget budget) {
        int[] leaders = cluster.leaders();
        List<PlannedBroker> fewestFirst = cluster.replicas.open.stream()
                .sorted(Comparator.comparingInt(broker -> leaders[broker.index]))
                .toList();
        boolean traded = false;
        for (int i = fewestFirst.size() - 1; i > 0; i--) {
            PlannedBroker from = fewestFirst.get(i);
            for (PlannedBroker to : fewestFirst.subList(0, i)) {
                if (leaders[from.index] - leaders[to.index] >= 2
                        && budget.lasts()
                        && tradeOne(cluster, budget, from, to)) {
                    leaders[from.index]--;
                    leaders[to.index]++;
                    traded = true;
                }
            }
        }
        return traded;
    }

    private static boolean tradeOne(PlannedCluster cluster, SearchBudget budget, PlannedBroker from, PlannedBroker to) {
        MovableCounts tally = cluster.replicas;
        budget.spend(tally.total(from) + tally.total(to));
        Comparator<PlannedReplica> order = cheapestFirst(from);
        Map<Integer, PlannedReplica> followerByTopic = new HashMap<>();
        PlannedReplica spareFollower = null;
        for (PlannedReplica follower : offers(tally, to, from, false)) {
            followerByTopic.merge(follower.group, follower, (one, other) -> first(order, one, other));
            if (tally.canSpare(follower, from)) {
                spareFollower = first(order, spareFollower, follower);
            }
        }
        List<PlannedReplica> leaders = offers(tally, from, to, true);
        leaders.sort(cheapestFirst(to));
        for (PlannedReplica leader : leaders) {
            boolean spare = tally.canSpare(leader, to);
            if (spare && tally.total(from) > tally.total(to)) {
                send(cluster, leader, to);
                return true;
            }
            PlannedReplica follower = first(order, followerByTopic.get(leader.group), spare ? spareFollower : null);
            if (follower != null) {
                send(cluster, leader, to);
                send(cluster, follower, from);
                return true;
            }
        }
        return false;
    }

    /** Returns the replicas in that role that may go. */
    private static List<PlannedReplica> offers(
            MovableCounts tally, PlannedBroker from, PlannedBroker to, boolean leading) {
        List<PlannedReplica> offers = new ArrayList<>();
        for (MovableBucket bucket : tally.buckets(from)) {
            for (MovableUnit movable : bucket) {
                if (movable instanceof PlannedReplica replica && replica.leads() == leading && replica.canGo(to)) {
                    offers.add(replica);
                }
            }
        }
        return offers;
    }

    private static Comparator<PlannedReplica> cheapestFirst(PlannedBroker to) {
        return Comparator.comparingInt((PlannedReplica replica) -> replica.priceOfStep(to))
                .thenComparingLong(PlannedReplica::size);
    }

    private static PlannedReplica first(Comparator<PlannedReplica> order, PlannedReplica one, PlannedReplica other) {
        return one == null || (other != null && order.compare(other, one) < 0) ? other : one;
    }

    private static void send(PlannedCluster cluster, PlannedReplica replica, PlannedBroker to) {
        replica.partition.because(REASON);
        cluster.replicas.move(replica, to);
    }
}
