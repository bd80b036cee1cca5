package io.barnabas.broker.partition;

import java.util.Comparator;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;

import io.barnabas.broker.telemetry.Telemetry;
import io.barnabas.broker.time.Timer;
import io.barnabas.protocol.pacing.LogRateLimit;
import io.barnabas.storage.runtime.Clock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Watches the writes to one log directory that may take long, and names the directory if one does. Any thread. */
final class SlowWrites {
    private static final Logger LOG = LoggerFactory.getLogger(SlowWrites.class);
    private static final long SLOW_MS = 1_000;
    private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(SLOW_MS);
    /** For so long after a stall, the I/O threads leave all writes to the directory's own threads. */
    private static final long WARY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long WARNING_GAP_MS = 60_000;

    private final String directory;
    private final Clock clock;
    private final Timer timer;
    private final LongAdder count;
    private final Set<Write> running = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean isWatched = new AtomicBoolean();
    private volatile boolean isWary;
    private volatile long stalledNanos;
    private final LogRateLimit warnings;

    SlowWrites(String directory, Clock clock, Timer timer, Telemetry telemetry) {
        this.directory = directory;
        this.clock = clock;
        this.timer = timer;
        warnings = LogRateLimit.every(WARNING_GAP_MS, clock::nanoTime);
        telemetry.gauge(
                "barnabas_log_directory_longest_write_seconds",
                "For how long the oldest unfinished write to the log directory has been waiting",
                () -> oldest().map(write -> write.ageNanos() / 1e9).orElse(0.0),
                "logDirectory",
                directory);
        count = telemetry.counter(
                "barnabas_log_directory_slow_writes_total",
                "Writes to the log directory that took more than a second",
                "logDirectory",
                directory);
    }

    boolean areSlow() {
        return isWary;
    }

    void watch(Object subject, Runnable work) {
        var write = begin(subject);
        try {
            work.run();
        } finally {
            end(write);
        }
    }

    /** Notes a write that has stalled an I/O thread. The result must be run when it has ended. */
    Runnable stalls(Object subject) {
        stalledNanos = clock.nanoTime();
        isWary = true;
        var write = begin(subject);
        return () -> end(write);
    }

    private Write begin(Object subject) {
        var write = new Write(subject);
        running.add(write);
        watchOn();
        return write;
    }

    private void end(Write write) {
        running.remove(write);
        if (write.ageNanos() >= SLOW_NANOS) {
            count.increment();
        }
        if (write.isLogged) {
            LOG.info(
                    "The write to {} in the log directory {} has ended after {} ms",
                    write.subject,
                    directory,
                    write.ageMs());
        }
    }

    private void watchOn() {
        if (!isWatched.get() && isWatched.compareAndSet(false, true)) {
            timer.schedule(SLOW_MS, this::look);
        }
    }

    private void look() {
        long nowNanos = clock.nanoTime();
        var slow = oldest().filter(write -> write.ageNanos() >= SLOW_NANOS);
        isWary = isWary && nowNanos - stalledNanos < WARY_NANOS;
        if (slow.isPresent() && warnings.tryTake()) {
            slow.get().isLogged = true;
            LOG.warn(
                    "The log directory {} is slow: a write to {} has been waiting for {} ms. Check its disk",
                    directory,
                    slow.get().subject,
                    slow.get().ageMs());
        }
        isWatched.set(false);
        if (isWary || !running.isEmpty()) {
            watchOn();
        }
    }

    private Optional<Write> oldest() {
        return running.stream().min(Comparator.comparingLong(write -> write.beganNanos));
    }

    private final class Write {
        private final Object subject;
        private final long beganNanos = clock.nanoTime();
        private volatile boolean isLogged;

        private Write(Object subject) {
            this.subject = subject;
        }

        private long ageNanos() {
            return clock.nanoTime() - beganNanos;
        }

        private long ageMs() {
            return TimeUnit.NANOSECONDS.toMillis(ageNanos());
        }
    }
}
