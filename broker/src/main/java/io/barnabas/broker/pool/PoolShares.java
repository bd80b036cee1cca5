package io.barnabas.broker.pool;

import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;

/**
 * Counts how much of a pool each principal holds, and decides who is refused when the pool is short. Nobody has a fixed
 * share, so a lone principal can use the whole capacity. What has been given cannot be taken back here, so the others
 * then live on a reserve beyond the capacity. {@link EvictingPool} needs none. Any thread; the lock is short.
 */
public final class PoolShares {
    private final long capacity;
    private final long reserve;
    private final Map<String, Share> byPrincipal = new HashMap<>();
    private final TreeSet<Share> largestFirst = new TreeSet<>(
            Comparator.<Share>comparingLong(share -> -share.amount).thenComparing(share -> share.principal));
    private long used;

    private static final class Share {
        final String principal;
        long amount;

        Share(String principal) {
            this.principal = principal;
        }
    }

    /** All principals together get at most {@code capacity + reserve}, in any unit. */
    public PoolShares(long capacity, long reserve) {
        this.capacity = capacity;
        this.reserve = reserve;
    }

    /**
     * Whether a principal may get more. Within the capacity, everybody may. The first half of the reserve is for all
     * but the principal that holds most. The rest is for those that would hold at most half of what is left, so that a
     * few greedy principals together still leave room for a modest one.
     */
    public synchronized boolean admits(String principal, long amount) {
        if (amount <= 0 || amount <= capacity - used) {
            return true;
        }
        long wouldHold = heldBy(principal) + amount;
        if (used + amount <= capacity + reserve / 2 && wouldHold < heldBy(largestHolder())) {
            return true;
        }
        return wouldHold <= (capacity + reserve - used) / 2;
    }

    /** Counts the amount if the pool {@link #admits} it. */
    public synchronized boolean tryTake(String principal, long amount) {
        boolean isAdmitted = admits(principal, amount);
        if (isAdmitted) {
            add(principal, amount);
        }
        return isAdmitted;
    }

    /** Counts an amount whether or not it fits, such as stored state. A negative amount gives back. */
    public synchronized void add(String principal, long amount) {
        var share = byPrincipal.computeIfAbsent(principal, Share::new);
        largestFirst.remove(share);
        share.amount += amount;
        used += amount;
        if (share.amount == 0) {
            byPrincipal.remove(principal);
        } else {
            largestFirst.add(share);
        }
    }

    public synchronized long used() {
        return used;
    }

    public synchronized long heldBy(String principal) {
        var share = byPrincipal.get(principal);
        return share == null ? 0 : share.amount;
    }

    /** Null if nobody holds anything. */
    public synchronized String largestHolder() {
        return largestFirst.isEmpty() ? null : largestFirst.first().principal;
    }
}
