package io.barnabas.junit;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

import io.barnabas.junit.bridge.EmbeddedFaults;

/** A rule that the brokers apply until it is closed. The extension closes it after the test at the latest. Any thread. */
public final class InjectedFault implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final long POLL_MS = 5;

    private final EmbeddedFaults.AddedRule rule;
    private final AtomicBoolean isOpen = new AtomicBoolean(true);

    InjectedFault(EmbeddedFaults.AddedRule rule) {
        this.rule = rule;
    }

    /** How often the rule has fired, on all brokers together. */
    public long hits() {
        return rule.hits();
    }

    /** Waits up to a minute until the rule has fired at least so often. The test fails if it does not. */
    public void awaitHits(int count) {
        awaitHits(count, PATIENCE);
    }

    /** Waits until the rule has fired at least so often. The test fails if it does not in time. */
    public void awaitHits(int count, Duration timeout) {
        long beganNanos = System.nanoTime();
        try {
            while (hits() < count
                    && isOpen()
                    && timeout.compareTo(Duration.ofNanos(System.nanoTime() - beganNanos)) > 0) {
                Thread.sleep(POLL_MS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (hits() < count) {
            throw new AssertionError(rule + " has " + hits() + " of " + count + " hits after "
                    + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beganNanos) + " ms.");
        }
    }

    /** Removes the rule, whether it has fired or not. Requests that it holds or delays go on. */
    public void remove() {
        isOpen.set(false);
        rule.remove();
    }

    /** Removes the rule. The test fails if it has never fired, because the test has then proved nothing. */
    @Override
    public void close() {
        boolean wasOpen = isOpen.getAndSet(false);
        rule.remove();
        if (wasOpen && hits() == 0) {
            throw new AssertionError(
                    rule
                            + " has never fired. Check its selectors, and call awaitHits(1) if the client works in the background.");
        }
    }

    boolean isOpen() {
        return isOpen.get();
    }

    @Override
    public String toString() {
        return rule.toString();
    }
}
