package io.barnabas.broker.client.balance;

import java.util.BitSet;

/**
 * Hands pieces from the fullest host to the emptiest that can take one, again and again. This does nearly all the
 * evening, and leaves the rest to {@link HostCycles}.
 */
final class DirectSteps {
    private static final int TOTALS = -1;

    private final Tally tally;
    private final Budget budget;
    private final int group;
    private final Limit limit;
    private final Giver[] givers;
    /** By giver: the hosts that can take none of its pieces. */
    private final BitSet[] refusing;
    /** By host: its count in the upper half, and its total, which breaks ties, in the lower. */
    private final long[] fullness;

    private final int[] open;

    /** Which steps are taken. */
    enum Limit {
        ANY,
        WITHIN_RACKS,
        /** Those that leave the group of the piece at least as even as it is. */
        SPARE
    }

    private DirectSteps(Tally tally, Budget budget, int group, Limit limit) {
        this.tally = tally;
        this.budget = budget;
        this.group = group;
        this.limit = limit;
        givers = new Giver[tally.hosts()];
        refusing = new BitSet[tally.hosts()];
        fullness = new long[tally.hosts()];
        open = tally.openIndexes().stream().toArray();
        tally.open.forEach(this::recount);
    }

    static void forGroup(Tally tally, Budget budget, int group, Limit limit) {
        new DirectSteps(tally, budget, group, limit).run(Integer.MAX_VALUE);
    }

    /** Returns the number of steps. A host gives only pieces that it had when it first gave. */
    static int forTotals(Tally tally, Budget budget, Limit limit) {
        return new DirectSteps(tally, budget, TOTALS, limit).run(Integer.MAX_VALUE);
    }

    /** Evens out the totals, but gives up and returns false if that takes more steps. */
    static boolean forTotalsWithin(Tally tally, Budget budget, int steps) {
        return new DirectSteps(tally, budget, TOTALS, Limit.ANY).run(steps + 1) <= steps;
    }

    private int run(int maxSteps) {
        int taken = 0;
        int least = tally.open.stream().mapToInt(this::count).min().orElse(0);
        boolean[] done = new boolean[tally.hosts()];
        while (taken < maxSteps && budget.lasts()) {
            Host from = fullest(done);
            if (from == null || count(from) < least + 2) {
                break;
            }
            if (giveOne(from)) {
                taken++;
            } else {
                done[from.index] = true;
            }
        }
        return taken;
    }

    private boolean giveOne(Host from) {
        if (refusing[from.index] == null) {
            refusing[from.index] = new BitSet();
            if (limit == Limit.WITHIN_RACKS) {
                refusing[from.index].set(0, tally.hosts());
                refusing[from.index].andNot(from.rackMates);
            }
        }
        for (Host to = emptiest(from); to != null; to = emptiest(from)) {
            Piece piece = giver(from).pick(to, limit == Limit.SPARE);
            if (piece != null) {
                tally.move(piece, to);
                recount(from);
                recount(to);
                return true;
            }
            refusing[from.index].set(to.index);
            giver(from).addHopeless(refusing[from.index]);
        }
        return false;
    }

    private Giver giver(Host host) {
        if (givers[host.index] == null) {
            givers[host.index] =
                    new Giver(tally, budget, host, group == TOTALS ? tally.pieces(host) : tally.pieces(group, host));
        }
        return givers[host.index];
    }

    private Host fullest(boolean[] done) {
        int best = -1;
        long most = -1;
        for (int index : open) {
            if (fullness[index] > most && !done[index]) {
                best = index;
                most = fullness[index];
            }
        }
        return best < 0 ? null : tally.host(best);
    }

    private Host emptiest(Host from) {
        budget.spend(open.length);
        long below = (count(from) - 1L) << Integer.SIZE;
        int best = -1;
        for (int index : open) {
            if (fullness[index] < below && !refusing[from.index].get(index)) {
                best = index;
                below = fullness[index];
            }
        }
        return best < 0 ? null : tally.host(best);
    }

    private int count(Host host) {
        return group == TOTALS ? tally.total(host) : tally.count(group, host);
    }

    private void recount(Host host) {
        fullness[host.index] = ((long) count(host) << Integer.SIZE) + tally.total(host);
    }
}
