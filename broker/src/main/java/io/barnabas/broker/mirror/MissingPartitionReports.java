package io.barnabas.broker.mirror;

import java.util.Collection;
import java.util.HashSet;
import java.util.Set;

/**
 * Collects the brokers of the source whose metadata says that a partition is gone. A stop cannot be undone, and the
 * metadata of a broker that has just started, or is cut off, is old.
 */
final class MissingPartitionReports {
    /** Brokers that start together may all lack the metadata for a moment. */
    private static final long MIN_MS = 2_000;

    private final Set<Integer> witnesses = new HashSet<>();
    private final long sinceMs;

    MissingPartitionReports(long nowMs) {
        sinceMs = nowMs;
    }

    /** Adds a witness, and returns whether all brokers agree now. */
    boolean isConfirmedBy(int witness, Collection<Integer> brokers, long nowMs) {
        witnesses.add(witness);
        return nowMs - sinceMs >= MIN_MS && witnesses.containsAll(brokers);
    }
}
