package io.barnabas.broker.client.balance;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Searches the hosts to which a host can pass a piece of one group, directly or by way of hosts that each get one and
 * give one. The search is breadth first, and reaches each host once, so it takes linear time.
 */
final class Routes {
    private static final int ANY_PRICE = -1;

    private final Tally tally;
    private final Budget budget;
    private final BitSet unreached = new BitSet();
    private final BitSet targets = new BitSet();
    private final List<Host> reached = new ArrayList<>();
    /** By host: the piece that goes there, or null if the search began there. */
    private final Piece[] arriving;

    private final Set<Piece> barred = new HashSet<>();
    /** By group and host: where its pieces may be able to go, as far as earlier visits have shown. */
    private final BitSet[][] mayReach;

    private int group;

    Routes(Tally tally, Budget budget) {
        this.tally = tally;
        this.budget = budget;
        mayReach = new BitSet[tally.groups()][];
        arriving = new Piece[tally.hosts()];
    }

    /** Forgets which hosts have been reached. */
    void begin(int group) {
        this.group = group;
        unreached.or(tally.openIndexes());
    }

    /** Must be called when pieces of a group that has been visited have moved. */
    void forget(int changedGroup) {
        mayReach[changedGroup] = null;
    }

    boolean hasReached(Host host) {
        return !unreached.get(host.index);
    }

    /** Returns the indexes of the open hosts that have not been reached. The caller must not change them. */
    BitSet unreached() {
        return unreached;
    }

    /** Rules out a piece whose step was allowed alone, but not with the rest of its chain. */
    void bar(Piece piece) {
        barred.add(piece);
    }

    /** Shows the visitor each host that is reached for the first time since {@link #begin}. */
    void visitAll(Host start, Consumer<Host> visitor) {
        startAt(start);
        Predicate<Host> none = host -> {
            visitor.accept(host);
            return false;
        };
        if (mayReach[group] == null) {
            mayReach[group] = new BitSet[tally.hosts()];
        }
        BitSet[] known = mayReach[group];
        for (int i = 0; i < reached.size() && !unreached.isEmpty(); i++) {
            Host from = reached.get(i);
            if (tally.count(group, from) == 0) {
                continue;
            }
            if (known[from.index] == null) {
                known[from.index] = (BitSet) tally.openIndexes().clone();
            }
            if (known[from.index].intersects(unreached)) {
                leave(from, ANY_PRICE, none);
                known[from.index].andNot(unreached);
            }
        }
    }

    /** Returns one of the nearest hosts that the goal accepts, or null. */
    Host search(Host start, Predicate<Host> goal) {
        startAt(start);
        Host end = null;
        for (int first = 0; end == null && first < reached.size(); ) {
            int last = reached.size();
            // A piece that moves anyway goes elsewhere for free, so these are tried first.
            for (int price = 1; price >= 0; price--) {
                for (int i = first; end == null && i < last && !unreached.isEmpty(); i++) {
                    end = leave(reached.get(i), price, goal);
                }
            }
            first = last;
        }
        return end;
    }

    /** Adds the steps to a host that the last search has reached. */
    void addSteps(Host end, Chain chain) {
        for (Host to = end; arriving[to.index] != null; to = arriving[to.index].host()) {
            chain.add(new Chain.Step(arriving[to.index], arriving[to.index].host(), to));
        }
    }

    private void startAt(Host start) {
        unreached.clear(start.index);
        arriving[start.index] = null;
        reached.clear();
        reached.add(start);
    }

    private Host leave(Host from, int price, Predicate<Host> goal) {
        for (Piece piece : tally.pieces(group, from)) {
            budget.spend(1);
            if ((price != ANY_PRICE && piece.price(from) != price) || (!barred.isEmpty() && barred.contains(piece))) {
                continue;
            }
            piece.narrow(unreached, targets);
            for (int index = targets.nextSetBit(0); index >= 0; index = targets.nextSetBit(index + 1)) {
                budget.spend(1);
                Host to = tally.host(index);
                if (piece.canGo(to)) {
                    unreached.clear(index);
                    arriving[index] = piece;
                    reached.add(to);
                    if (goal.test(to)) {
                        return to;
                    }
                }
            }
            if (unreached.isEmpty()) {
                break;
            }
        }
        return null;
    }
}
