package io.barnabas.broker.request;

import java.util.HashMap;
import java.util.Map;

/**
 * Counts the decisions of all requests in progress. A Fetch request keeps its decisions for as long as its client wants
 * to wait, so a principal gets only three quarters of what the others leave. Any thread.
 */
final class DecisionRoom {
    private final Map<String, Long> byPrincipal = new HashMap<>();
    private long free;

    DecisionRoom(long decisions) {
        free = decisions;
    }

    synchronized long leftFor(String principal) {
        long held = byPrincipal.getOrDefault(principal, 0L);
        return Math.max(0, (free + held) * 3 / 4 - held);
    }

    synchronized boolean tryTake(String principal) {
        if (leftFor(principal) == 0) {
            return false;
        }
        free--;
        byPrincipal.merge(principal, 1L, Long::sum);
        return true;
    }

    synchronized void release(String principal, int decisions) {
        free += decisions;
        byPrincipal.computeIfPresent(principal, (same, held) -> held == decisions ? null : held - decisions);
    }
}
