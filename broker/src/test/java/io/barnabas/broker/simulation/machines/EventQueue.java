package io.barnabas.broker.simulation.machines;

import java.util.ArrayDeque;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

import io.barnabas.storage.runtime.Clock;

/**
 * Runs all events of a simulation in one thread, in the order of their virtual time. The seed determines the order of
 * events with the same time, and all other random choices.
 */
public final class EventQueue implements Clock {
    private static final long START_MS = 1_700_000_000_000L;
    private static final int KEPT_LINES = 200;

    private final Thread owner = Thread.currentThread();
    private final int keptLines;
    private final Random random;
    private final PriorityQueue<Event> events = new PriorityQueue<>();
    private final ArrayDeque<Line> lines = new ArrayDeque<>();
    private long nowNs;
    private long added;
    private long ran;
    private long fingerprint;
    private volatile AssertionError intrusion;

    private record Line(long timeNs, String text) {}

    public EventQueue(long seed) {
        this(seed, KEPT_LINES);
    }

    /** With a history of another length. */
    public EventQueue(long seed, int keptLines) {
        this.keptLines = keptLines;
        // Without this, the first random numbers of neighbouring seeds would be almost equal.
        random = new Random(seed * 0x9E3779B97F4A7C15L);
    }

    /** An event that may still be cancelled. */
    public static final class Event implements Comparable<Event> {
        private final long timeNs;
        private final long number;
        private Runnable action;

        private Event(long timeNs, long number, Runnable action) {
            this.timeNs = timeNs;
            this.number = number;
            this.action = action;
        }

        /** Cancels the event. Returns true if it had not begun, so that it never will. */
        public boolean cancel() {
            boolean waited = action != null;
            action = null;
            return waited;
        }

        @Override
        public int compareTo(Event other) {
            return timeNs != other.timeNs ? Long.compare(timeNs, other.timeNs) : Long.compare(number, other.number);
        }
    }

    /** A real thread of a broker would make a seed unrepeatable, and could lose events. */
    private void checkThread() {
        if (!Thread.currentThread().equals(owner)) {
            intrusion = new AssertionError(Thread.currentThread() + " is not the thread of the simulation");
        }
    }

    public Random random() {
        checkThread();
        return random;
    }

    /** True with this probability. */
    public boolean chance(double probability) {
        return random.nextDouble() < probability;
    }

    /** A random number from {@code from} to {@code to}. */
    public long between(long from, long to) {
        return from + (long) (random.nextDouble() * (to - from + 1));
    }

    public <T> T oneOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    /** How many events have run. */
    public long count() {
        return ran;
    }

    public Event afterNs(long delayNs, Runnable action) {
        checkThread();
        var event = new Event(nowNs + Math.max(0, delayNs), ++added, action);
        events.add(event);
        return event;
    }

    public Event afterMs(long delayMs, Runnable action) {
        return afterNs(TimeUnit.MILLISECONDS.toNanos(Math.min(delayMs, TimeUnit.DAYS.toMillis(365))), action);
    }

    /** Runs the next event. Returns false if there is none before this time. */
    public boolean runNext(long untilNs) {
        if (intrusion != null) {
            throw intrusion;
        }
        var next = events.peek();
        if (next == null || next.timeNs > untilNs) {
            nowNs = Math.max(nowNs, untilNs);
            return false;
        }
        events.poll();
        nowNs = next.timeNs;
        var action = next.action;
        next.action = null;
        if (action != null) {
            fingerprint = 31 * fingerprint + nowNs;
            ran++;
            action.run();
        }
        return true;
    }

    /** Adds a line to the history of this run. The last lines are shown if the run fails. */
    public void log(String line) {
        fingerprint = 31 * fingerprint + line.hashCode();
        if (lines.size() == keptLines) {
            lines.poll();
        }
        lines.add(new Line(nowNs, line));
    }

    /** The last lines of the history. */
    public String history() {
        return lines.stream()
                .map(line -> String.format("%11.6f s  %s", line.timeNs / 1e9, line.text))
                .collect(Collectors.joining("\n"));
    }

    /** A hash of all events and lines of this run. Two different runs almost certainly have different hashes. */
    public long fingerprint() {
        return fingerprint;
    }

    @Override
    public long nowMs() {
        return msAt(nowNs);
    }

    public long msAt(long timeNs) {
        return START_MS + TimeUnit.NANOSECONDS.toMillis(timeNs);
    }

    @Override
    public long nanoTime() {
        return nowNs;
    }

    @Override
    public void sleep(long ms) {
        throw new IllegalStateException("A simulated thread must not block");
    }
}
