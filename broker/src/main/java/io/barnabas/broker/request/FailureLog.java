package io.barnabas.broker.request;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs unexpected exceptions, which are bugs, with the request that caused them. Any thread. */
public final class FailureLog {
    private static final Logger LOG = LoggerFactory.getLogger(FailureLog.class);

    public void unexpected(RequestContext context, Throwable failure) {
        LOG.error("{} failed unexpectedly", context.describe(), failure);
    }
}
