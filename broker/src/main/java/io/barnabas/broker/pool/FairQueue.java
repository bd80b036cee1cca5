package io.barnabas.broker.pool;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/** A queue in which principals take turns, so that a long line delays only its own principal. Not thread-safe. */
public final class FairQueue<T> {
    /** Whose turn is next comes first. No line is empty. */
    private final Map<String, Set<T>> lines = new LinkedHashMap<>();

    public void add(String principal, T item) {
        lines.computeIfAbsent(principal, name -> new LinkedHashSet<>(2)).add(item);
    }

    /** Returns whether the item was waiting. */
    public boolean remove(String principal, T item) {
        var line = lines.get(principal);
        if (line == null || !line.remove(item)) {
            return false;
        }
        if (line.isEmpty()) {
            lines.remove(principal);
        }
        return true;
    }

    /** The item whose turn is next; null if there is none. */
    public T peek() {
        return lines.isEmpty()
                ? null
                : lines.values().iterator().next().iterator().next();
    }

    /** Removes the item whose turn is next, and sends its principal to the end. Null if there is none. */
    public T poll() {
        if (lines.isEmpty()) {
            return null;
        }
        var principal = lines.keySet().iterator().next();
        var line = lines.remove(principal);
        var item = line.iterator().next();
        line.remove(item);
        if (!line.isEmpty()) {
            lines.put(principal, line);
        }
        return item;
    }

    public boolean contains(String principal, T item) {
        return lines.getOrDefault(principal, Set.of()).contains(item);
    }

    public int waitingOf(String principal) {
        return lines.getOrDefault(principal, Set.of()).size();
    }

    public boolean isEmpty() {
        return lines.isEmpty();
    }
}
