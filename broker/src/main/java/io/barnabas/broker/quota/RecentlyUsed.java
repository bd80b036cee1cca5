package io.barnabas.broker.quota;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;

import io.barnabas.broker.pool.PoolSizes;

/** A map for keys that strangers choose. When it is full, it forgets the key that was used longest ago. Any thread. */
final class RecentlyUsed<K, V> {
    static final int MAX_KEYS = PoolSizes.tableEntries(10_000);

    private final LinkedHashMap<K, V> values = new LinkedHashMap<>(16, 0.75f, true);

    synchronized V get(K key, Supplier<V> fresh) {
        var value = values.get(key);
        if (value == null) {
            if (values.size() >= MAX_KEYS) {
                values.remove(values.keySet().iterator().next());
            }
            value = fresh.get();
            values.put(key, value);
        }
        return value;
    }

    /** At most so many entries, those that were used last. This does not count as a use. */
    synchronized List<Map.Entry<K, V>> latest(int most) {
        return values.entrySet().stream()
                .skip(Math.max(0, values.size() - most))
                .map(Map.Entry::copyOf)
                .toList();
    }

    synchronized int size() {
        return values.size();
    }

    synchronized void removeIf(Predicate<K> unwanted) {
        values.keySet().removeIf(unwanted);
    }
}
