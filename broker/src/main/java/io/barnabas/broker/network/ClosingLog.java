package io.barnabas.broker.network;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs why the broker closes connections of clients that violate the protocol, without letting them fill the log. It
 * logs the first connection of each address. After that it logs at most one line a second, with the number of closed
 * connections that were not logged since. Any thread.
 */
final class ClosingLog implements FrameDecoder.Closings {
    private static final Logger LOG = LoggerFactory.getLogger(ClosingLog.class);
    private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** An address that was not seen for this long counts as new. */
    private static final long FORGOTTEN_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static final int MAX_ADDRESSES = 1_000;
    /** The limit for lines about new addresses. */
    private static final int MAX_LINES_PER_SECOND = 10;

    private final LongSupplier nanos;
    /** When each address was last seen, in ns. The one that was seen longest ago comes first. */
    private final Map<InetAddress, Long> seen = new LinkedHashMap<>(16, 0.75f, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<InetAddress, Long> eldest) {
            return size() > MAX_ADDRESSES;
        }
    };

    private long secondBegan;
    private int linesThisSecond;
    private long leftOut;

    /** @param nanos measures durations, in ns */
    ClosingLog(LongSupplier nanos) {
        this.nanos = nanos;
        this.secondBegan = nanos.getAsLong();
    }

    @Override
    public String explainSize(int sizeBytes, int maxBytes) {
        return ForeignProtocol.explain(sizeBytes)
                .orElseGet(() -> "it sent a request of " + sizeBytes
                        + " bytes, which is not between 0 and socket.request.max.bytes=" + maxBytes);
    }

    /** @param why completes the sentence "Closing the connection from …: " */
    @Override
    public void closing(SocketAddress from, String why) {
        long before = admit(from);
        if (before == 0) {
            LOG.warn("Closing the connection from {}: {}", from, why);
        } else if (before > 0) {
            LOG.warn(
                    "Closing the connection from {}: {} ({} more were closed since the last such line)",
                    from,
                    why,
                    before);
        }
    }

    /** Logs a failed TLS handshake or SASL login in Kafka's words, which tools that ban addresses look for. */
    void failedLogin(SocketAddress from, String why) {
        failedLogin(from, false, why);
    }

    void failedLogin(SocketAddress from, boolean isRenewal, String why) {
        long before = admit(from);
        if (before >= 0) {
            LOG.info(
                    "Failed {} with {} ({}){}",
                    isRenewal ? "re-authentication" : "authentication",
                    from,
                    why,
                    before == 0 ? "" : " (" + before + " more were closed since the last such line)");
        }
    }

    /**
     * Returns how many connections were not logged since the last line, or -1 if this one must not be logged either.
     */
    private synchronized long admit(SocketAddress from) {
        long now = nanos.getAsLong();
        if (now - secondBegan >= SECOND_NANOS) {
            secondBegan = now;
            linesThisSecond = 0;
        }
        if (linesThisSecond >= (isKnown(from, now) ? 1 : MAX_LINES_PER_SECOND)) {
            leftOut++;
            return -1;
        }
        linesThisSecond++;
        long before = leftOut;
        leftOut = 0;
        return before;
    }

    private boolean isKnown(SocketAddress from, long now) {
        if (!(from instanceof InetSocketAddress internet) || internet.getAddress() == null) {
            return true;
        }
        var before = seen.put(internet.getAddress(), now);
        return before != null && now - before < FORGOTTEN_NANOS;
    }
}
