package io.barnabas.broker.client.balance;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Evens out the preferred leaders. */
final class Leaders {
    /** What it costs to count the leader of a partition anew. */
    private static final int SETUP_LOOKS = 10;

    private Leaders() {}

    /** Gives the lead back to old leaders that have kept a replica, after replicas have taken it along. */
    static void restore(Board board) {
        for (Draft draft : board.drafts) {
            if (draft.isOn(draft.oldLeader())) {
                draft.leadFrom(draft.oldLeader());
            }
        }
    }

    /** Evens out the preferred leaders by changing the order of replicas, which copies no records. */
    static void reorder(Board board, Budget budget) {
        budget.spend((long) SETUP_LOOKS * board.drafts.size());
        Tally leaders = new Tally(board.hosts, 1);
        board.drafts.forEach(draft -> leaders.add(new Leadership(draft)));
        Evening.run(leaders, budget);
    }

    /**
     * Trades leading replicas for following ones where no order is even: a broker with many partitions of one replica
     * must lead them all. The counts of replicas stay as even as they are. Returns whether anything has changed.
     */
    static boolean trade(Board board, Budget budget) {
        int[] leaders = board.leaders();
        List<Host> fewestFirst = board.replicas.open.stream()
                .sorted(Comparator.comparingInt(host -> leaders[host.index]))
                .toList();
        boolean traded = false;
        for (int i = fewestFirst.size() - 1; i > 0; i--) {
            Host from = fewestFirst.get(i);
            for (Host to : fewestFirst.subList(0, i)) {
                if (leaders[from.index] - leaders[to.index] >= 2
                        && budget.lasts()
                        && tradeOne(board, budget, from, to)) {
                    leaders[from.index]--;
                    leaders[to.index]++;
                    traded = true;
                }
            }
        }
        return traded;
    }

    private static boolean tradeOne(Board board, Budget budget, Host from, Host to) {
        Tally tally = board.replicas;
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
                send(board, leader, to);
                return true;
            }
            Replica follower = first(order, followerByTopic.get(leader.group), spare ? spareFollower : null);
            if (follower != null) {
                send(board, leader, to);
                send(board, follower, from);
                return true;
            }
        }
        return false;
    }

    /** Returns the replicas in that role that may go. */
    private static List<Replica> offers(Tally tally, Host from, Host to, boolean leading) {
        List<Replica> offers = new ArrayList<>();
        for (Tally.Cell cell : tally.cells(from)) {
            for (Piece piece : cell.pieces()) {
                if (piece instanceof Replica replica && replica.leads() == leading && replica.canGo(to)) {
                    offers.add(replica);
                }
            }
        }
        return offers;
    }

    private static Comparator<Replica> cheapestFirst(Host to) {
        return Comparator.comparingInt((Replica replica) -> replica.priceOfStep(to))
                .thenComparingLong(Replica::size);
    }

    private static Replica first(Comparator<Replica> order, Replica one, Replica other) {
        return one == null || (other != null && order.compare(other, one) < 0) ? other : one;
    }

    private static void send(Board board, Replica replica, Host to) {
        replica.draft.because("Evens out the leaders.");
        board.replicas.move(replica, to);
    }
}
