package io.barnabas.broker.clientmetrics;

import java.util.HashMap;
import java.util.Map;

import io.barnabas.broker.pool.EvictingPool;
import io.barnabas.broker.pool.PoolSizes;
import io.barnabas.protocol.Uuid;

/**
 * The clients that this broker remembers. To forget one does no harm: it may then push once ahead of its time. Any
 * thread.
 */
final class ClientInstances {
    static final int MAX_INSTANCES = PoolSizes.tableEntries(16_384);

    private final Map<Uuid, ClientInstance> byId = new HashMap<>();
    /** The principal with most instances loses the one that was used least recently. */
    private final EvictingPool<Uuid> holders = new EvictingPool<>(MAX_INSTANCES);

    /** Returns null if the client is unknown or was silent for too long. */
    synchronized ClientInstance find(Uuid id, long now) {
        holders.touch(id);
        var known = byId.get(id);
        return known == null || known.isExpired(now) ? null : known;
    }

    synchronized void put(String principal, Uuid id, ClientInstance instance) {
        byId.put(id, instance);
        holders.takeOrReplace(principal, id, 1).forEach(byId::remove);
    }

    synchronized void forget(Uuid id) {
        byId.remove(id);
        holders.remove(id);
    }

    synchronized int count(long now) {
        byId.keySet().stream()
                .filter(id -> byId.get(id).isExpired(now))
                .toList()
                .forEach(this::forget);
        return byId.size();
    }
}
