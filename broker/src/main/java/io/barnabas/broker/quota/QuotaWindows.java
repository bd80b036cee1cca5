package io.barnabas.broker.quota;

import io.barnabas.broker.config.BrokerConfig;

/** The time over which a quota is measured: a number of samples, each of the same length. */
record QuotaWindows(int count, long lengthMs) {
    /** Reads the keys {@code num} and {@code size.seconds} behind the prefix. */
    static QuotaWindows of(BrokerConfig config, String prefix) {
        return new QuotaWindows(config.intValue(prefix + "num"), 1_000L * config.intValue(prefix + "size.seconds"));
    }

    long allMs() {
        return (long) (count * (double) lengthMs);
    }

    /** The length of the samples before the running one. A rate is never measured over less. */
    long completedMs() {
        return allMs() - lengthMs;
    }
}
