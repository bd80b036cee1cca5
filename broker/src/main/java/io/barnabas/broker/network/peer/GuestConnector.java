package io.barnabas.broker.network.peer;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

import io.barnabas.broker.client.connection.HostPort;
import io.barnabas.broker.client.security.RefusalException;
import io.barnabas.broker.job.CompletableFutures;
import io.barnabas.broker.peer.Lifelines.Connector;
import io.barnabas.broker.peer.Lifelines.Lifeline;
import io.netty.util.concurrent.Ticker;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the lifelines to one broker, on a listener for which this controller has no settings. That listener may well
 * have another authority, so a refusal is no mistake. The broker logs each one as a failed authentication, so attempts
 * fail without a connection for some minutes after it. Any thread.
 */
final class GuestConnector implements Connector {
    private static final Logger LOG = LoggerFactory.getLogger(GuestConnector.class);
    private static final long PAUSE_NANOS = TimeUnit.MINUTES.toNanos(10);

    private final Connector dialer;
    private final Set<Integer> warnedOf;
    /** Null before the first refusal. */
    private volatile Refused last;

    private record Refused(RefusalException why, long atNanos) {}

    /** @param warnedOf the brokers whose refusal this node has logged; must be thread-safe */
    GuestConnector(Connector dialer, Set<Integer> warnedOf) {
        this.dialer = dialer;
        this.warnedOf = warnedOf;
    }

    @Override
    public CompletionStage<Lifeline> connect(int nodeId, HostPort address) {
        var refused = last;
        if (refused != null && Ticker.systemTicker().nanoTime() - refused.atNanos() < PAUSE_NANOS) {
            return CompletableFuture.failedFuture(refused.why());
        }
        return dialer.connect(nodeId, address).whenComplete((line, failure) -> {
            var cause = CompletableFutures.unwrap(failure);
            if (cause instanceof RefusalException refusal) {
                refused(nodeId, address, refusal);
            }
        });
    }

    private void refused(int nodeId, HostPort address, RefusalException refusal) {
        last = new Refused(refusal, Ticker.systemTicker().nanoTime());
        if (warnedOf.add(nodeId)) {
            LOG.warn(
                    "This controller notices the end of broker {} only by its missing heartbeats, because it cannot"
                            + " connect to {} with the stores of the controller listener: {}",
                    nodeId,
                    address,
                    refusal.getMessage());
        }
    }
}
