package io.barnabas.broker.simulation.checkers;

import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

import io.barnabas.broker.simulation.machines.EventQueue;
import io.barnabas.storage.file.SimulatedDisk;

/**
 * Detects unexpected exceptions, which the brokers of this thread's simulation only log as errors. While many seeds
 * run, all other log lines are dropped.
 */
public final class UnexpectedFailures extends Handler implements AutoCloseable {
    /** This field keeps the logger alive, because the logging framework only has weak references. */
    private static final Logger BROKER = Logger.getLogger("io.barnabas");

    private static final Logger AUDIT = Logger.getLogger("kafka.authorizer.logger");

    /** The simulations that run now. Unlike a count, it stays right if one is closed twice. */
    private static final Set<UnexpectedFailures> OPEN = new HashSet<>();

    private final Thread simulation = Thread.currentThread();
    private Throwable first;
    private Consumer<String> lines = line -> {};
    private Predicate<LogRecord> isUnexpected = entry -> entry.getThrown() != null;

    /** @param quiet whether to write no log */
    public UnexpectedFailures(boolean quiet) {
        synchronized (BROKER) {
            OPEN.add(this);
            BROKER.addHandler(this);
            BROKER.setUseParentHandlers(!quiet);
            BROKER.setLevel(quiet ? Level.SEVERE : null);
            AUDIT.setLevel(quiet ? Level.OFF : null);
        }
    }

    /** From now on, the log of the brokers is part of the history, where it has the simulated time. */
    public void logTo(EventQueue events) {
        BROKER.setUseParentHandlers(false);
        lines = events::log;
    }

    /** From now on, also an error without an exception is a failure, unless a fault explains it. */
    public void allowOnly(Predicate<LogRecord> isExplained) {
        isUnexpected = isExplained.negate();
    }

    @Override
    public void publish(LogRecord entry) {
        if (Thread.currentThread() == simulation) {
            lines.accept(entry.getLevel() + " " + entry.getMessage());
        }
        if (Thread.currentThread() == simulation
                && entry.getLevel() == Level.SEVERE
                && first == null
                && (entry.getThrown() == null || !SimulatedDisk.isSimulated(entry.getThrown()))
                && isUnexpected.test(entry)) {
            first = new AssertionError(entry.getMessage(), entry.getThrown());
        }
    }

    /** Fails if an unexpected exception was logged since the last call. */
    public void check() {
        var failure = first;
        first = null;
        if (failure != null) {
            throw new AssertionError("The broker logged an unexpected failure", failure);
        }
    }

    @Override
    public void flush() {}

    @Override
    public void close() {
        synchronized (BROKER) {
            BROKER.removeHandler(this);
            if (OPEN.remove(this) && OPEN.isEmpty()) {
                BROKER.setUseParentHandlers(true);
                BROKER.setLevel(null);
                AUDIT.setLevel(null);
            }
        }
    }
}
