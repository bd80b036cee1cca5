package io.barnabas.broker.client.security;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.concurrent.TimeUnit;

import io.barnabas.protocol.pacing.ExponentialBackoff;

/**
 * Holds something from an identity provider: a token, a ticket or signing keys. A thread renews it before it expires,
 * and keeps trying while the provider is away, so that logins neither wait for the provider nor fail with it. The
 * thread starts after the first success. Thread-safe.
 */
public final class CredentialRenewal<T> implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(CredentialRenewal.class.getName());

    /** A provider is not asked more often than this, whatever the settings and lifetimes are. */
    private static final long LEAST_PAUSE_MS = 10;

    private final String subject;
    private final Source<T> source;
    private final ExponentialBackoff backoff;
    private final Object fetching = new Object();
    private final Object schedule = new Object();
    private volatile Lease<T> lease;

    // Guarded by fetching.
    private IOException failure;
    private long pauseMs;

    // Guarded by schedule. The times are those of System.nanoTime.
    private long askedAt;
    private long dueAt;
    private Thread thread;
    private boolean isClosed;

    /**
     * A value and its times.
     *
     * @param expiresAtMs by the wall clock
     */
    public record Lease<T>(T value, long renewInMs, long expiresAtMs) {
        @Override
        public String toString() {
            return "a lease until " + expiresAtMs;
        }
    }

    /** Asks the provider. Called by one thread at a time. */
    public interface Source<T> {
        Lease<T> fetch() throws IOException;
    }

    /** Reads the keys {@code PREFIX.retry.backoff.ms} and {@code PREFIX.retry.backoff.max.ms}. */
    public static ExponentialBackoff backoff(SecuritySettings settings, String prefix) {
        return new ExponentialBackoff(
                settings.number(prefix + ".retry.backoff.ms", 100),
                settings.number(prefix + ".retry.backoff.max.ms", 10_000));
    }

    /** @param subject what is renewed, for the log and the thread's name */
    public CredentialRenewal(String subject, Source<T> source, ExponentialBackoff backoff) {
        this.subject = subject;
        this.source = source;
        this.backoff = backoff;
    }

    /** Returns the value. Asks the provider only if there is none yet or it has expired. */
    public T get() throws IOException {
        var held = lease;
        if (isValid(held)) {
            return held.value();
        }
        synchronized (fetching) {
            if (!isValid(lease)) {
                if (failure != null && !isDue()) {
                    throw new IOException(failure.getMessage(), failure);
                }
                fetch();
            }
            return lease.value();
        }
    }

    private static boolean isValid(Lease<?> held) {
        return held != null && System.currentTimeMillis() < held.expiresAtMs();
    }

    /** Renews ahead of time, but not sooner than this after the provider was last asked. Does not wait. */
    public void renewEarly(long distanceMs) {
        synchronized (schedule) {
            long earliest = askedAt + TimeUnit.MILLISECONDS.toNanos(distanceMs);
            if (earliest - dueAt < 0) {
                dueAt = earliest;
                schedule.notifyAll();
            }
        }
    }

    private void fetch() throws IOException {
        try {
            lease = source.fetch();
        } catch (IOException | RuntimeException e) {
            failure = e instanceof IOException known ? known : new IOException(e.getMessage(), e);
            pauseMs = Math.max(LEAST_PAUSE_MS, backoff.after(pauseMs));
            plan(pauseMs);
            throw failure;
        }
        failure = null;
        pauseMs = 0;
        plan(Math.max(LEAST_PAUSE_MS, lease.renewInMs()));
    }

    private void plan(long delayMs) {
        synchronized (schedule) {
            askedAt = System.nanoTime();
            // Differences of times must not overflow.
            dueAt = askedAt + Math.min(Long.MAX_VALUE / 2, TimeUnit.MILLISECONDS.toNanos(delayMs));
            if (thread == null && lease != null && !isClosed) {
                thread = new Thread(this::renewUntilClosed, "renewal of " + subject);
                thread.setDaemon(true);
                thread.start();
            }
            schedule.notifyAll();
        }
    }

    private boolean isDue() {
        synchronized (schedule) {
            return dueAt - System.nanoTime() <= 0;
        }
    }

    private void renewUntilClosed() {
        boolean isFailing = false;
        while (awaitDue()) {
            try {
                synchronized (fetching) {
                    if (isDue()) {
                        fetch();
                    }
                }
                if (isFailing) {
                    LOG.log(Level.INFO, "The renewal of " + subject + " works again.");
                }
                isFailing = false;
            } catch (IOException e) {
                var message = "The renewal of " + subject + " failed, and is tried until it works. " + e.getMessage();
                LOG.log(isFailing ? Level.DEBUG : Level.WARNING, message);
                isFailing = true;
            }
        }
    }

    /** Returns false when closed. */
    private boolean awaitDue() {
        synchronized (schedule) {
            try {
                while (!isClosed && !isDue()) {
                    TimeUnit.NANOSECONDS.timedWait(schedule, dueAt - System.nanoTime());
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return false;
            }
            return !isClosed;
        }
    }

    /** Does not wait for a provider that is being asked. */
    @Override
    public void close() {
        synchronized (schedule) {
            isClosed = true;
            schedule.notifyAll();
        }
    }
}
