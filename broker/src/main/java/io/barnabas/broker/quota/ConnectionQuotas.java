package io.barnabas.broker.quota;

import java.net.InetAddress;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

import io.barnabas.broker.config.AddressLimits;
import io.barnabas.broker.telemetry.Telemetry;
import io.barnabas.metadata.image.ClientQuotasImage;

/**
 * Counts the connections to a broker, or to a controller, by address and by listener, and decides about new ones. Any
 * thread.
 */
public final class ConnectionQuotas {
    /** A connection that would have to wait longer for its turn is refused. It still has to log in in time. */
    static final long MAX_DELAY_MS = 5_000;

    static final int MAX_LINGERING = 64;

    private final Supplier<ConnectionRules> rules;
    private final QuotaWindows windows;
    private final Telemetry telemetry;
    private final LongSupplier nowMs;
    private final Map<InetAddress, Integer> ofAddresses = new HashMap<>();
    private final Map<String, Integer> ofListeners = new HashMap<>();
    private final RecentlyUsed<InetAddress, SampledRate> addressRates = new RecentlyUsed<>();
    /** By listener; the empty name stands for all listeners together. */
    private final Map<String, TokenBucket> turns = new HashMap<>();

    private final Set<Runnable> lingering = new LinkedHashSet<>();

    /**
     * The decision about a new connection.
     *
     * @param refusal why it must be closed; null if it may stay, and is counted until {@link #closed}
     * @param delayMs how long it waits before it is served or closed
     * @param evenForNodes whether the refusal also holds if it comes from another node
     */
    public record Verdict(String refusal, long delayMs, boolean evenForNodes) {
        static final Verdict WELCOME = new Verdict(null, 0, false);
    }

    ConnectionQuotas(Supplier<ConnectionRules> rules, QuotaWindows windows, Telemetry telemetry, LongSupplier nowMs) {
        this.rules = rules;
        this.windows = windows;
        this.telemetry = telemetry;
        this.nowMs = nowMs;
    }

    /**
     * Decides about a new connection. One that is refused uses up nothing that other addresses share.
     *
     * @param hasNodeRate false for the inter-broker listener of a broker that has others, as in Kafka
     */
    public synchronized Verdict opened(String listener, boolean hasNodeRate, InetAddress address) {
        var now = rules.get();
        int ofAddress = now.maxConnections(address);
        if (ofAddresses.getOrDefault(address, 0) >= ofAddress) {
            var why = now.keyOfMaxConnections(address) + " allows its address " + ofAddress + " connections";
            return refuse(AddressLimits.GENERAL, why, 0, now.keepsOut(address));
        }
        long excessMs = countForAddress(address, now.rateOf(address));
        if (excessMs > 0) {
            var key = ClientQuotasImage.CONNECTION_CREATION_RATE;
            var why = "its address connects more often than " + key + "=" + (long) now.rateOf(address) + " allows";
            return refuse(key, why, Math.min(excessMs, windows.lengthMs()), false);
        }
        var limits = now.of(listener);
        if (ofListeners.getOrDefault(listener, 0) >= limits.count()) {
            var why = "max.connections=" + limits.count() + " of the listener " + listener + " is reached";
            return refuse(ConnectionRules.MAX_CONNECTIONS, why, 0, false);
        }
        int nodeRate = hasNodeRate ? now.nodeRate() : ConnectionRules.UNLIMITED;
        long delayMs = Math.max(takeTurn(listener, limits.rate(), 1), takeTurn("", nodeRate, 1));
        if (delayMs > MAX_DELAY_MS) {
            takeTurn(listener, limits.rate(), -1);
            takeTurn("", nodeRate, -1);
            var key = ConnectionRules.CREATION_RATE;
            return refuse(key, "too many new connections wait because of " + key, 0, false);
        }
        ofAddresses.merge(address, 1, Integer::sum);
        ofListeners.merge(listener, 1, Integer::sum);
        if (delayMs == 0) {
            return Verdict.WELCOME;
        }
        count(ConnectionRules.CREATION_RATE);
        return new Verdict(null, delayMs, false);
    }

    /** Ends the counting of a connection that was not refused. */
    public synchronized void closed(String listener, InetAddress address) {
        ofAddresses.computeIfPresent(address, (key, count) -> count == 1 ? null : count - 1);
        ofListeners.merge(listener, -1, Integer::sum);
    }

    private long countForAddress(InetAddress address, double limit) {
        if (Double.isInfinite(limit)) {
            return 0;
        }
        long now = nowMs.getAsLong();
        var rate = addressRates.get(address, () -> new SampledRate(windows));
        rate.add(1, now);
        long excessMs = rate.excessMs(limit, now);
        if (excessMs > 0) {
            rate.add(-1, now);
        }
        return excessMs;
    }

    /** Returns how long it is until the connection's turn. A rate of 0 lets one in each second, as in Kafka. */
    private long takeTurn(String listener, int limit, int connections) {
        if (limit == ConnectionRules.UNLIMITED) {
            return 0;
        }
        long now = nowMs.getAsLong();
        long burstMs = Math.max(windows.completedMs(), windows.lengthMs());
        var bucket = turns.computeIfAbsent(listener, name -> new TokenBucket(burstMs, now));
        bucket.take(connections, Math.max(1, limit), now);
        return bucket.debtMs(Math.max(1, limit), now);
    }

    private Verdict refuse(String key, String why, long delayMs, boolean evenForNodes) {
        count(key);
        return new Verdict(why, delayMs, evenForNodes);
    }

    private void count(String key) {
        telemetry
                .counter(
                        "barnabas_quota_limited_connections_total",
                        "New connections that were over a limit of their address, their listener or the node",
                        "limit",
                        key)
                .increment();
    }

    /** Notes a refused connection that is not closed at once. If there are too many, the oldest is closed. */
    public void lingers(Runnable close) {
        Runnable oldest;
        synchronized (this) {
            lingering.add(close);
            if (lingering.size() <= MAX_LINGERING) {
                return;
            }
            oldest = lingering.iterator().next();
            lingering.remove(oldest);
        }
        oldest.run();
    }

    public synchronized void lingersNoMore(Runnable close) {
        lingering.remove(close);
    }
}
