package io.barnabas.broker.simulation.machines;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

import io.barnabas.broker.simulation.checkers.UnexpectedFailures;

/** Lets a test wait for several simulated clusters. Time passes only while it waits. */
public final class SimulatedTime {
    private static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(120);
    private static final long LOOK_MS = 200;

    private final EventQueue events;
    private final UnexpectedFailures failures;
    private final List<SimulatedCluster> clusters = new ArrayList<>();

    public SimulatedTime(EventQueue events, UnexpectedFailures failures) {
        this.events = events;
        this.failures = failures;
    }

    public EventQueue events() {
        return events;
    }

    public UnexpectedFailures failures() {
        return failures;
    }

    public void drive(SimulatedCluster cluster) {
        clusters.add(cluster);
    }

    public void pass(long ms) {
        long endNs = events.nanoTime() + TimeUnit.MILLISECONDS.toNanos(ms);
        for (boolean more = true; more; ) {
            more = runNext(endNs);
        }
    }

    public void passUpTo(long maxMs) {
        pass(events.between(0, maxMs));
    }

    /** Looks after each event. */
    public void await(String what, BooleanSupplier condition) {
        long endNs = events.nanoTime() + PATIENCE_NS;
        while (!condition.getAsBoolean()) {
            if (!runNext(endNs)) {
                throw never(what);
            }
        }
    }

    /** Looks at intervals, so the condition may be costly, or wait itself. */
    public void poll(String what, BooleanSupplier condition) {
        long endNs = events.nanoTime() + PATIENCE_NS;
        for (long pauseMs = 1; !condition.getAsBoolean(); pauseMs = Math.min(2 * pauseMs, LOOK_MS)) {
            if (events.nanoTime() > endNs) {
                throw never(what);
            }
            pass(pauseMs);
        }
    }

    /** Begins some work, and waits for what it passes to its callback. */
    public <T> T result(String what, Consumer<Consumer<T>> work) {
        var results = new ArrayList<T>();
        work.accept(results::add);
        await(what, () -> !results.isEmpty());
        return results.get(0);
    }

    private AssertionError never(String what) {
        return new AssertionError("It never happened that " + what + ".\n" + clusters);
    }

    private boolean runNext(long untilNs) {
        boolean ran = events.runNext(untilNs);
        clusters.forEach(SimulatedCluster::afterEvent);
        failures.check();
        return ran;
    }
}
