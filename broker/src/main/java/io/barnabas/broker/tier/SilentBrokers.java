package io.barnabas.broker.tier;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

import io.barnabas.metadata.image.BrokerImage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Knows how long deletions wait for each broker that has no current {@link RetentionNote}. Not thread-safe. */
final class SilentBrokers {
    private static final Logger LOG = LoggerFactory.getLogger(SilentBrokers.class);
    /** After a longer pause, the store may have been away for all, or a broker may have run unseen. */
    private static final long MAX_PAUSE_MS = RetentionNotes.CHECK_MS * 3 / 2;

    /** A broker's wait begins again when any of this changes. */
    private record SilentBroker(int id, long epoch, boolean isFenced) {}

    private Map<SilentBroker, Long> waitEndsMs = Map.of();
    private long lastAskedMs;

    /** Whether one of these brokers may still note a longer retention. One that runs always may. */
    boolean areAwaited(List<BrokerImage> silent, long steadyMs) {
        var known = steadyMs - lastAskedMs > MAX_PAUSE_MS ? Map.<SilentBroker, Long>of() : waitEndsMs;
        lastAskedMs = steadyMs;
        waitEndsMs = new HashMap<>();
        for (var broker : silent) {
            var key = new SilentBroker(broker.id(), broker.epoch(), broker.fenced());
            waitEndsMs.put(key, known.containsKey(key) ? known.get(key) : beginWait(key, steadyMs));
        }
        return waitEndsMs.values().stream().anyMatch(endMs -> steadyMs < endMs);
    }

    private static long beginWait(SilentBroker broker, long steadyMs) {
        LOG.warn(
                "Broker {} has not noted how long it keeps backups. Backups and old uploads stay until it has, or until"
                        + " it has been down for {} hours",
                broker.id,
                TimeUnit.MILLISECONDS.toHours(RetentionNotes.PATIENCE_MS));
        return broker.isFenced ? steadyMs + RetentionNotes.PATIENCE_MS : Long.MAX_VALUE;
    }
}
