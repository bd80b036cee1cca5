package io.barnabas.broker.pool;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A pool of things that can be taken away from their principals, such as sessions. When it is short, the principal
 * that holds most makes room, or is refused if it asks itself. A lone principal can use all of it. The caller ends what
 * is evicted. Any thread; the lock is short.
 *
 * @param <T> compared with {@code equals}
 */
public final class EvictingPool<T> {
    private final long capacity;
    private final PoolShares shares;
    private final Map<T, Holding> holdings = new HashMap<>();
    /** What was taken or touched longest ago comes first. */
    private final Map<String, Set<T>> byPrincipal = new HashMap<>();

    private record Holding(String principal, long amount) {}

    public EvictingPool(long capacity) {
        this.capacity = capacity;
        this.shares = new PoolShares(capacity, 0);
    }

    /**
     * Adds an item, or changes its amount. It becomes the newest of its principal.
     *
     * @return the oldest items of another principal, which have made room; null if the item is refused. Then nothing
     *     has changed
     */
    public synchronized List<T> take(String principal, T item, long amount) {
        var before = holdings.get(item);
        long freed = before == null ? 0 : before.amount;
        String yielding = null;
        if (amount - freed > capacity - shares.used()) {
            long own = shares.heldBy(principal) - (before != null && before.principal.equals(principal) ? freed : 0);
            yielding = shares.largestHolder();
            if (principal.equals(yielding) || shares.heldBy(yielding) <= own + amount) {
                return null;
            }
        }
        remove(item);
        var evicted = new ArrayList<T>(0);
        // It holds more than the amount, so its items are enough.
        while (amount > capacity - shares.used()) {
            var oldest = oldestOf(yielding);
            remove(oldest);
            evicted.add(oldest);
        }
        holdings.put(item, new Holding(principal, amount));
        byPrincipal.computeIfAbsent(principal, name -> new LinkedHashSet<>()).add(item);
        shares.add(principal, amount);
        return evicted;
    }

    /**
     * Like {@link #take}, but a principal that would be refused makes room with its own oldest items.
     *
     * @return what has made room. It ends with the item itself if that cannot fit even so
     */
    public synchronized List<T> takeOrReplace(String principal, T item, long amount) {
        remove(item);
        var evicted = new ArrayList<T>(0);
        List<T> ofOthers;
        while ((ofOthers = take(principal, item, amount)) == null) {
            var oldest = oldestOf(principal);
            if (oldest == null) {
                // All principals hold equally little, and a new one must not be kept out for good.
                oldest = amount > capacity ? item : oldestOf(shares.largestHolder());
            }
            evicted.add(oldest);
            if (!remove(oldest)) {
                return evicted;
            }
        }
        evicted.addAll(ofOthers);
        return evicted;
    }

    /**
     * Makes room under a limit that this pool does not know: removes the oldest item of the principal that holds most,
     * if that holds more than the given one would with the amount.
     *
     * @return null if nobody has to make room
     */
    public synchronized T evictFor(String principal, long amount) {
        return mostHeld() > shares.heldBy(principal) + amount ? evict() : null;
    }

    /** Removes the oldest item of the principal that holds most. Null if nobody holds anything. */
    public synchronized T evict() {
        var oldest = oldestOf(shares.largestHolder());
        remove(oldest);
        return oldest;
    }

    /** The amount of the principal that holds most. */
    public synchronized long mostHeld() {
        return shares.heldBy(shares.largestHolder());
    }

    /** Makes an item the newest of its principal, if it is in the pool. */
    public synchronized void touch(T item) {
        var holding = holdings.get(item);
        if (holding != null) {
            var items = byPrincipal.get(holding.principal);
            items.remove(item);
            items.add(item);
        }
    }

    /** Returns whether the item was in the pool. */
    public synchronized boolean remove(T item) {
        var holding = holdings.remove(item);
        if (holding == null) {
            return false;
        }
        var items = byPrincipal.get(holding.principal);
        items.remove(item);
        if (items.isEmpty()) {
            byPrincipal.remove(holding.principal);
        }
        shares.add(holding.principal, -holding.amount);
        return true;
    }

    public long used() {
        return shares.used();
    }

    public long heldBy(String principal) {
        return shares.heldBy(principal);
    }

    private T oldestOf(String principal) {
        var items = byPrincipal.get(principal);
        return items == null ? null : items.iterator().next();
    }
}
