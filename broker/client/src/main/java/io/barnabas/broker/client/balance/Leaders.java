package io.barnabas.broker.client.balance;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Evens out the preferred leaders. */
final class Leaders {
    static final String REASON = "Evens out the leaders.";

    /** What it costs to count the leader of a partition anew. */
    private static final int SETUP_LOOKS = 10;

    private Leaders() {}

    /** Gives the lead back to old leaders that have kept a replica, after replicas have taken it along. */
    static void restore(Cluster cluster) {
        for (Partition partition : cluster.partitions) {
            if (partition.isOn(partition.oldLeader())) {
                partition.leadFrom(partition.oldLeader());
            }
        }
    }

    /** Evens out the preferred leaders by changing the order of replicas, which copies no records. */
    static void reorder(Cluster cluster, Budget budget) {
        budget.spend((long) SETUP_LOOKS * cluster.partitions.size());
        Tally leaders = new Tally(cluster.brokers, 1);
        cluster.partitions.forEach(partition -> leaders.add(new Leadership(partition)));
        EvenCounts.run(leaders, budget);
    }

    /**
     * Trades leading replicas for following ones where no order is even: a broker with many partitions of one replica
     * must lead them all. The counts of replicas stay as even as they are.
     */
    static void trade(Cluster cluster, Budget budget) {
        while (tradeOnceForEachPair(cluster, budget)) {
            reorder(cluster, budget);
        }
    }

    private static boolean tradeOnceForEachPair(Cluster cluster, Budget budget) {
        int[] leaders = cluster.leaders();
        List<Broker> fewestFirst = cluster.replicas.open.stream()
                .sorted(Comparator.comparingInt(broker -> leaders[broker.index]))
                .toList();
        boolean traded = false;
        for (int i = fewestFirst.size() - 1; i > 0; i--) {
            Broker from = fewestFirst.get(i);
            for (Broker to : fewestFirst.subList(0, i)) {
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

    private static boolean tradeOne(Cluster cluster, Budget budget, Broker from, Broker to) {
        Tally tally = cluster.replicas;
        budget.spend(tally.total(from) + tally.total(to));
        Comparator<Replica> order = cheapestFirst(from);
        Map<Integer, Replica> followerByTopic = new HashMap<>();
        Replica spareFollower = null;
        for (Replica follower : offers(tally, to, from, false)) {
            followerByTopic.merge(follower.group, follower, (one, other) -> first(order, one, other));
            if (tally.canSpare(follower, from)) {
                spareFollower = first(order, spareFollower, follower);
            }
        }
        List<Replica> leaders = offers(tally, from, to, true);
        leaders.sort(cheapestFirst(to));
        for (Replica leader : leaders) {
            boolean spare = tally.canSpare(leader, to);
            if (spare && tally.total(from) > tally.total(to)) {
                send(cluster, leader, to);
                return true;
            }
            Replica follower = first(order, followerByTopic.get(leader.group), spare ? spareFollower : null);
            if (follower != null) {
                send(cluster, leader, to);
                send(cluster, follower, from);
                return true;
            }
        }
        return false;
    }

    /** Returns the replicas in that role that may go. */
    private static List<Replica> offers(Tally tally, Broker from, Broker to, boolean leading) {
        List<Replica> offers = new ArrayList<>();
        for (Bucket bucket : tally.buckets(from)) {
            for (Movable movable : bucket) {
                if (movable instanceof Replica replica && replica.leads() == leading && replica.canGo(to)) {
                    offers.add(replica);
                }
            }
        }
        return offers;
    }

    private static Comparator<Replica> cheapestFirst(Broker to) {
        return Comparator.comparingInt((Replica replica) -> replica.priceOfStep(to))
                .thenComparingLong(Replica::size);
    }

    private static Replica first(Comparator<Replica> order, Replica one, Replica other) {
        return one == null || (other != null && order.compare(other, one) < 0) ? other : one;
    }

    private static void send(Cluster cluster, Replica replica, Broker to) {
        replica.partition.because(REASON);
        cluster.replicas.move(replica, to);
    }
}
