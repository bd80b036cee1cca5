package io.barnabas.broker.client.balance;

import java.util.BitSet;
import java.util.List;

import io.barnabas.broker.client.balance.DirectSteps.Limit;

/**
 * Makes the counts of a {@link Tally} as even as the rules allow, with few moves. {@link HostCycles} alone would
 * make them even, but slowly and with many moves. The steps before it leave little for it to do.
 */
final class Evening {
    /** A turn of {@link DirectSteps} looks at all pieces, which pays only if it moves one in so many. */
    private static final int PIECES_PER_STEP = 200;

    private final Tally tally;
    private final Budget budget;
    private final List<Piece> pieces;
    private final List<Host> start;

    private Evening(Tally tally, Budget budget) {
        this.tally = tally;
        this.budget = budget;
        pieces = tally.pieces();
        start = pieces.stream().map(Piece::host).toList();
    }

    static void run(Tally tally, Budget budget) {
        Tally.Cost before = tally.cost();
        Evening evening = new Evening(tally, budget);
        if (!evening.groupsFirst()) {
            evening.undo();
            evening.totalsFirst();
        }
        HostCycles.cancel(tally, budget);
        Shortcuts.take(tally, budget);
        // If the guesses led to another layout that is only as good, the plan must stay empty.
        if (!tally.cost().isBelow(before)) {
            evening.undo();
        }
    }

    /** Returns false if even groups stand in the way of even totals, as with unequal racks and mixed factors. */
    private boolean groupsFirst() {
        Routes routes = new Routes(tally, budget);
        for (int group = 0; group < tally.groups(); group++) {
            if (tally.isUneven(group)) {
                DirectSteps.forGroup(tally, budget, group, Limit.ANY);
                evenOutByRoutes(group, routes);
            }
        }
        DirectSteps.forTotals(tally, budget, Limit.SPARE);
        return DirectSteps.forTotalsWithin(tally, budget, tally.open.size());
    }

    /** Within a rack, groups and totals can always be even together. */
    private void totalsFirst() {
        DirectSteps.forTotals(tally, budget, Limit.SPARE);
        // Several turns, because some pieces must be handed on.
        int steps;
        do {
            steps = DirectSteps.forTotals(tally, budget, Limit.ANY);
        } while (steps > pieces.size() / PIECES_PER_STEP);
        for (int group = 0; group < tally.groups(); group++) {
            if (tally.isUneven(group)) {
                DirectSteps.forGroup(tally, budget, group, Limit.WITHIN_RACKS);
            }
        }
        DirectSteps.forTotals(tally, budget, Limit.SPARE);
    }

    /** Relieves the hosts that can pass a piece of the group to an emptier one only by way of others. */
    private void evenOutByRoutes(int group, Routes routes) {
        BitSet done = new BitSet();
        while (tally.isUneven(group) && budget.lasts()) {
            Host from = fullest(group, done);
            if (from == null) {
                return;
            }
            int count = tally.count(group, from);
            routes.begin(group);
            Host to = routes.search(from, host -> tally.count(group, host) <= count - 2);
            if (to == null) {
                // The hosts on the way are no fuller, and reach no others.
                tally.open.stream().filter(routes::hasReached).forEach(host -> done.set(host.index));
            } else {
                Chain chain = new Chain(tally);
                routes.addSteps(to, chain);
                done.set(from.index, !chain.take(() -> tally.cost().withoutTotals(), piece -> {}));
            }
        }
    }

    private Host fullest(int group, BitSet done) {
        budget.spend(tally.hosts());
        Host best = null;
        int most = 1;
        for (Host host : tally.open) {
            if (tally.count(group, host) > most && !done.get(host.index)) {
                best = host;
                most = tally.count(group, host);
            }
        }
        return best;
    }

    private void undo() {
        for (int i = 0; i < pieces.size(); i++) {
            if (pieces.get(i).host() != start.get(i)) {
                tally.move(pieces.get(i), start.get(i));
            }
        }
    }
}
