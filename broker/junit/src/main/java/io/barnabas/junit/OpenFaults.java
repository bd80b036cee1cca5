package io.barnabas.junit;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.barnabas.junit.bridge.EmbeddedFaults;

/** Ends the faults that a test leaves open, but not those of a test that runs beside it on the same cluster. */
final class OpenFaults {
    /** Inherited, because JUnit runs a test with a preemptive timeout in a new thread. */
    private static final ThreadLocal<String> CURRENT_TEST = new InheritableThreadLocal<>();

    private final EmbeddedFaults cluster;
    private final Set<String> runningTests = new HashSet<>();

    /** For each fault, the running tests that may have added it. Empty if it was added outside of any. */
    private final Map<InjectedFault, Set<String>> owners = new LinkedHashMap<>();

    OpenFaults(EmbeddedFaults cluster) {
        this.cluster = cluster;
    }

    synchronized InjectedFault add(List<String> words) {
        var fault = new InjectedFault(cluster.add(words));
        owners.keySet().removeIf(earlier -> !earlier.isOpen());
        var test = CURRENT_TEST.get();
        // An older thread, such as that of a listener, may work for any test.
        owners.put(fault, new HashSet<>(runningTests.contains(test) ? Set.of(test) : runningTests));
        return fault;
    }

    synchronized void testBegins(String id) {
        runningTests.add(id);
        CURRENT_TEST.set(id);
    }

    /** A test that has passed so far fails if one of its faults has never fired. */
    synchronized void testEnds(String id, boolean hasPassed) {
        runningTests.remove(id);
        owners.values().forEach(tests -> tests.remove(id));
        var ended = owners.keySet().stream()
                .filter(fault -> owners.get(fault).isEmpty())
                .toList();
        try {
            if (hasPassed) {
                ended.forEach(InjectedFault::close);
            }
        } finally {
            ended.forEach(InjectedFault::remove);
            if (runningTests.isEmpty()) {
                clear();
            }
        }
    }

    /** Also removes the rules of {@code barnabas fault}. */
    synchronized void clear() {
        owners.keySet().forEach(InjectedFault::remove);
        owners.clear();
        cluster.clear();
    }
}
