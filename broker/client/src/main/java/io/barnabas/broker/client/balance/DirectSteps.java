package io.barnabas.broker.client.balance;

import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.ToIntFunction;

/**
 * Hands pieces from the fullest host to the emptiest that can take one, again and again. This does nearly all the
 * evening, in linear time, and leaves the rest to {@link Cycles}.
 */
final class DirectSteps {
    /** How many pieces are compared for a step. */
    private static final int CHOICE = 16;

    private final Tally tally;
    private final ToIntFunction<Host> count;
    private final Function<Host, List<Piece>> pieces;
    private final BiPredicate<Host, Host> pairs;
    private final BiPredicate<Piece, Host> steps;
    private final Giver[] givers;

    /** A host's pieces, which take turns at being looked at, and the hosts that can take none of them. */
    private record Giver(Deque<Piece> pieces, BitSet refusing) {}

    private DirectSteps(
            Tally tally,
            ToIntFunction<Host> count,
            Function<Host, List<Piece>> pieces,
            BiPredicate<Host, Host> pairs,
            BiPredicate<Piece, Host> steps) {
        this.tally = tally;
        this.count = count;
        this.pieces = pieces;
        this.pairs = pairs;
        this.steps = steps;
        givers = new Giver[tally.hosts()];
    }

    /** Evens out each group, and then the totals: first with the pieces that their groups can spare. */
    static void take(Tally tally) {
        for (boolean progress = true; progress; ) {
            progress = false;
            for (int group = 0; group < tally.groups(); group++) {
                progress |= forGroup(tally, group).run();
            }
        }
        forTotals(tally, tally::canSpare).run();
        forTotals(tally, (piece, to) -> true).run();
    }

    private static DirectSteps forGroup(Tally tally, int group) {
        return new DirectSteps(
                tally,
                host -> tally.count(group, host),
                host -> tally.cell(group, host).pieces(),
                // The totals come first: a much fuller host, as in a small rack, would have to give the piece back.
                (from, to) -> tally.total(to) <= tally.total(from) + tally.total(from) / 10 + 2,
                (piece, to) -> true);
    }

    private static DirectSteps forTotals(Tally tally, BiPredicate<Piece, Host> steps) {
        return new DirectSteps(tally, tally::total, tally::pieces, (from, to) -> true, steps);
    }

    private boolean run() {
        boolean progress = false;
        int least = tally.open.stream().mapToInt(count).min().orElse(0);
        BitSet done = new BitSet();
        for (Host from = fullest(done); from != null && count.applyAsInt(from) >= least + 2; from = fullest(done)) {
            if (giveOne(from)) {
                progress = true;
            } else {
                done.set(from.index);
            }
        }
        return progress;
    }

    private boolean giveOne(Host from) {
        if (givers[from.index] == null) {
            givers[from.index] = new Giver(new ArrayDeque<>(pieces.apply(from)), new BitSet());
        }
        Giver giver = givers[from.index];
        for (Host to = emptiest(from, giver); to != null; to = emptiest(from, giver)) {
            Piece piece = pick(giver.pieces, from, to);
            if (piece != null) {
                giver.pieces.removeLastOccurrence(piece);
                tally.move(piece, to);
                return true;
            }
            giver.refusing.set(to.index);
        }
        return false;
    }

    private Host fullest(BitSet done) {
        Host best = null;
        for (Host host : tally.open) {
            if (!done.get(host.index) && (best == null || fullness(host) > fullness(best))) {
                best = host;
            }
        }
        return best;
    }

    private Host emptiest(Host from, Giver giver) {
        int most = count.applyAsInt(from) - 2;
        Host best = null;
        for (Host to : tally.open) {
            if (!giver.refusing.get(to.index)
                    && count.applyAsInt(to) <= most
                    && (best == null || fullness(to) < fullness(best))
                    && pairs.test(from, to)) {
                best = to;
            }
        }
        return best;
    }

    private long fullness(Host host) {
        return ((long) count.applyAsInt(host) << Integer.SIZE) + tally.total(host);
    }

    /** Prefers what is best for its group, then what adds no move, then the size that evens out the bytes too. */
    private Piece pick(Deque<Piece> candidates, Host from, Host to) {
        long idealSize = (from.bytes() - to.bytes()) / Math.max(2, tally.total(from) - tally.total(to));
        Piece best = null;
        long bestRank = Long.MAX_VALUE;
        for (int left = candidates.size(), found = 0; left > 0 && found < CHOICE; left--) {
            Piece piece = candidates.removeFirst();
            candidates.addLast(piece);
            if (piece.canGo(to) && steps.test(piece, to)) {
                found++;
                long rank =
                        3L * (tally.count(piece.group, to) - tally.count(piece.group, from)) + piece.priceOfStep(to);
                if (rank < bestRank
                        || (rank == bestRank
                                && Math.abs(piece.size() - idealSize) < Math.abs(best.size() - idealSize))) {
                    best = piece;
                    bestRank = rank;
                }
            }
        }
        return best;
    }
}
