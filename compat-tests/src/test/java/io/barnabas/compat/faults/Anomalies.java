package io.barnabas.compat.faults;

import java.util.ArrayList;
import java.util.List;

/** Collects what went wrong in a soak. It keeps only the first findings, because one defect can cause many. Thread-safe. */
final class Anomalies {
    private static final int KEPT = 20;

    private final List<String> first = new ArrayList<>();
    private long count;

    synchronized void add(String what) {
        if (count++ < KEPT) {
            first.add(what);
        }
    }

    synchronized long count() {
        return count;
    }

    synchronized List<String> first() {
        return List.copyOf(first);
    }
}
