package io.barnabas.broker.request;

import java.util.function.LongSupplier;

import io.barnabas.protocol.pacing.LogRateLimit;
import io.barnabas.protocol.pacing.LogRateLimit.Rate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs which clients need a feature that this version does not support. It names a client at most once in ten minutes
 * and writes at most one line a second. Any thread.
 */
public final class UnsupportedLog {
    private static final Logger LOG = LoggerFactory.getLogger(UnsupportedLog.class);
    private static final Rate OF_ONE_CLIENT = new Rate(1, 600_000);
    private static final Rate OF_ALL = new Rate(1, 1_000);

    private final LogRateLimit warnings;

    /** @param nanos measures durations, in ns */
    public UnsupportedLog(LongSupplier nanos) {
        warnings = new LogRateLimit(OF_ONE_CLIENT, OF_ALL, nanos);
    }

    /** Reports a client that wants to log in. */
    public void sasl(RequestContext context, String mechanism) {
        if (warnings.tryTake(client(context))) {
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
}
