package io.barnabas.broker.clientmetrics;

import java.util.LinkedHashMap;
import java.util.Map;

import io.barnabas.protocol.Uuid;

/**
 * The clients that this broker remembers. To forget one does no harm: it may then push once ahead of its time. Any
 * thread.
 */
final class ClientInstances {
    static final int MAX_INSTANCES = 16_384;

    /** The one that was used least recently is first. */
    private final Map<Uuid, ClientInstance> byId = new LinkedHashMap<>(16, 0.75f, true);

    /** Returns null if the client is unknown or was silent for too long. */
    synchronized ClientInstance find(Uuid id, long now) {
        var known = byId.get(id);
        return known == null || known.isExpired(now) ? null : known;
    }

    synchronized void put(Uuid id, ClientInstance instance) {
        byId.put(id, instance);
        if (byId.size() > MAX_INSTANCES) {
            byId.remove(byId.keySet().iterator().next());
        }
    }

    synchronized void forget(Uuid id) {
        byId.remove(id);
    }

    synchronized int count(long now) {
        byId.values().removeIf(instance -> instance.isExpired(now));
        return byId.size();
    }
}
