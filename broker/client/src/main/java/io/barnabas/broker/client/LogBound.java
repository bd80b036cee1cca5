package io.barnabas.broker.client;

/** An offset at which a log begins or ends. */
public enum LogBound {
    START,
    LOG_END,
    HIGH_WATERMARK,
    LAST_STABLE
}
