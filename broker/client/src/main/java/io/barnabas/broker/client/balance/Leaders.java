package io.barnabas.broker.client.balance;

import java.util.Comparator;
import java.util.List;

/** Evens out the preferred leaders. */
final class Leaders {
    private Leaders() {}

    /** Gives the lead back to old leaders that have kept a replica, after replicas have taken it along. */
    static void restore(Board board) {
        for (Draft draft : board.drafts) {
            if (draft.isOn(draft.oldLeader())) {
                draft.leadFrom(draft.oldLeader());
            }
        }
    }

    /** Changes only the order of replicas. */
    static void reorder(Board board) {
        Tally leaders = new Tally(board.hosts, 1);
        board.drafts.forEach(draft -> leaders.add(new Leadership(draft)));
        Evening.run(leaders);
    }

    /**
     * Trades leading replicas for following ones where no order is even: a broker with many partitions of one replica
     * must lead them all. The counts of replicas stay as even as they are. Returns whether anything has changed.
     */
    static boolean trade(Board board) {
        int[] leaders = board.leaders();
        List<Host> fewestFirst = board.replicas.open.stream()
                .sorted(Comparator.comparingInt(host -> leaders[host.index]))
                .toList();
        boolean traded = false;
        for (int i = fewestFirst.size() - 1; i > 0; i--) {
            Host from = fewestFirst.get(i);
            for (Host to : fewestFirst.subList(0, i)) {
                if (leaders[from.index] - leaders[to.index] >= 2 && tradeOne(board, from, to)) {
                    leaders[from.index]--;
                    leaders[to.index]++;
                    traded = true;
                }
            }
        }
        return traded;
    }

    private static boolean tradeOne(Board board, Host from, Host to) {
        Tally tally = board.replicas;
        List<Replica> followers = offers(board, to, from, false);
        for (Replica leader : offers(board, from, to, true)) {
            boolean spare = tally.canSpare(leader, to);
            if (spare && tally.total(from) > tally.total(to)) {
                send(board, leader, to);
                return true;
            }
            for (Replica follower : followers) {
                if (follower.group == leader.group || (spare && tally.canSpare(follower, from))) {
                    send(board, leader, to);
                    send(board, follower, from);
                    return true;
                }
            }
        }
        return false;
    }

    /** Returns the replicas in that role that may go, those first that move anyway. */
    private static List<Replica> offers(Board board, Host from, Host to, boolean leading) {
        return board.replicasOn(from).stream()
                .filter(replica -> replica.leads() == leading && replica.canGo(to))
                .sorted(Comparator.comparingInt((Replica replica) -> replica.priceOfStep(to))
                        .thenComparingLong(Replica::size))
                .toList();
    }

    private static void send(Board board, Replica replica, Host to) {
        replica.draft.because("Evens out the leaders.");
        board.replicas.move(replica, to);
    }
}
