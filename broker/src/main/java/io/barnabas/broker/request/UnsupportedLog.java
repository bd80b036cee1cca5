package io.barnabas.broker.request;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs which clients need a feature that this version does not support. It names a client at most once in ten minutes
 * and writes at most one line a second. Any thread.
 */
public final class UnsupportedLog {
    private static final Logger LOG = LoggerFactory.getLogger(UnsupportedLog.class);
    private static final long SILENCE_NANOS = TimeUnit.MINUTES.toNanos(10);
    private static final long BETWEEN_LINES_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int MAX_CLIENTS = 1_000;

    private final LongSupplier nanos;
    /** When each client was last named. The one that was named longest ago comes first. */
    private final Map<String, Long> named = new LinkedHashMap<>() {
        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Long> eldest) {
            return size() > MAX_CLIENTS;
        }
    };

    private long lastLine;

    /** @param nanos measures durations, in ns */
    public UnsupportedLog(LongSupplier nanos) {
        this.nanos = nanos;
        this.lastLine = nanos.getAsLong() - BETWEEN_LINES_NANOS;
    }

    /** Reports a client that wants to log in. */
    public void sasl(RequestContext context, String mechanism) {
        if (isDue(context, "sasl")) {
            LOG.warn(
                    "{} cannot log in with SASL ({}): the listener {} has no SASL. Correct security.protocol or the"
                            + " port in its configuration",
                    client(context),
                    printable(mechanism),
                    context.listenerName());
        }
    }

    private static String client(RequestContext context) {
        return "The client " + printable(context.clientId()) + " at "
                + context.clientAddress().getHostAddress();
    }

    /** Makes a client's text safe to log: it cannot forge log lines or fill the log with a long name. */
    private static String printable(String text) {
        if (text == null) {
            return "without a name";
        }
        var line = text.replaceAll("\\p{Cntrl}", "?");
        return "\"" + (line.length() > 100 ? line.substring(0, 100) + "…" : line) + "\"";
    }

    private synchronized boolean isDue(RequestContext context, String feature) {
        long now = nanos.getAsLong();
        var client = feature + " " + context.clientAddress().getHostAddress() + " " + context.clientId();
        var before = named.get(client);
        if (before != null && now - before < SILENCE_NANOS || now - lastLine < BETWEEN_LINES_NANOS) {
            return false;
        }
        named.remove(client);
        named.put(client, now);
        lastLine = now;
        return true;
    }
}
