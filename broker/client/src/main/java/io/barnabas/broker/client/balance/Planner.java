package io.barnabas.broker.client.balance;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Plans reassignments. The same layout gives the same plan, and the layout after a plan gives an empty one, unless its
 * moves have freed disk space or brought replicas in sync that a further plan can use, or a search has used up its
 * {@link Budget}.
 *
 * <p>What counts, the most important first: no replica on a leaving broker, no filling disk, replicas in different
 * racks, even numbers of replicas, the same for each topic, even numbers of leaders, even bytes, few moves.
 */
public final class Planner {
    private Planner() {}

    /** Does what {@link #repair} does, and evens out replicas, each topic's partitions, leaders and bytes. */
    public static Plan balance(Layout layout) {
        return balance(layout, DiskLimits.DEFAULT);
    }

    public static Plan balance(Layout layout, DiskLimits limits) {
        Board board = new Board(layout, limits);
        Evacuation.run(board);
        DiskRelief.run(board);
        board.drafts.forEach(Draft::takePartInBalance);
        RackSpread.run(board);
        Budget forLeaders = board.newBudget();
        evenOut(board, forLeaders);
        ByteSwaps bytes = new ByteSwaps(board);
        while (Leaders.trade(board, forLeaders) || bytes.run()) {
            Leaders.reorder(board, forLeaders);
        }
        reportLackOfRoom(board);
        return board.plan();
    }

    /** Moves only what must move: the replicas of leaving brokers, and enough of those on a filling disk. */
    public static Plan repair(Layout layout) {
        return repair(layout, DiskLimits.DEFAULT);
    }

    public static Plan repair(Layout layout, DiskLimits limits) {
        Board board = new Board(layout, limits);
        Evacuation.run(board);
        DiskRelief.run(board);
        evenOutCopies(board);
        return board.plan();
    }

    /**
     * Gives each partition of the named topics that number of replicas, and moves nothing else.
     *
     * @throws IllegalArgumentException if a number is below 1
     */
    public static Plan replicate(Layout layout, Map<String, Integer> replicasByTopic) {
        if (replicasByTopic.values().stream().anyMatch(replicas -> replicas < 1)) {
            throw new IllegalArgumentException("A partition needs at least one replica.");
        }
        Board board = new Board(layout, DiskLimits.DEFAULT);
        for (Draft draft : board.drafts) {
            Integer wanted = replicasByTopic.get(draft.state.topic());
            if (wanted != null) {
                Resizing.run(board, draft, wanted);
            }
        }
        evenOutCopies(board);
        return board.plan();
    }

    /** Outside a balance, only the copies that are planned anyway can go elsewhere. */
    private static void evenOutCopies(Board board) {
        if (board.drafts.stream().anyMatch(Draft::hasCopies)) {
            evenOut(board, board.newBudget());
        }
    }

    private static void evenOut(Board board, Budget forLeaders) {
        Evening.run(board.replicas, board.newBudget());
        Leaders.restore(board);
        Leaders.reorder(board, forLeaders);
    }

    private static void reportLackOfRoom(Board board) {
        Tally tally = board.replicas;
        long largest =
                board.drafts.stream().mapToLong(draft -> draft.size).max().orElse(0);
        Map<Host, List<Replica>> replicas = new HashMap<>();
        for (Host host : tally.open) {
            if (!host.hasRoomFor(largest)
                    && tally.open.stream()
                            .filter(fuller -> tally.total(fuller) >= tally.total(host) + 2)
                            .flatMap(fuller -> replicas.computeIfAbsent(fuller, board::replicasOn).stream())
                            .anyMatch(replica -> replica.lacksOnlyRoomOn(host))) {
                board.cannot(host, "Its disk has no room for its share of the replicas.");
            }
        }
    }
}
