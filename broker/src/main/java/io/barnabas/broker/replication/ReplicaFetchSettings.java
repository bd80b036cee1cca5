package io.barnabas.broker.replication;

import java.util.function.LongSupplier;

import io.barnabas.broker.config.BrokerConfig;

/**
 * The settings with which this broker copies partitions.
 *
 * @param brokerEpoch the epoch of this broker's registration
 * @param maxWaitMs {@code replica.fetch.wait.max.ms}: how long the leader may hold a request while it has no new
 *     records
 * @param minBytes {@code replica.fetch.min.bytes}: how many new records the leader waits for, in bytes
 * @param maxBytes {@code replica.fetch.response.max.bytes}
 * @param maxPartitionBytes {@code replica.fetch.max.bytes}
 * @param backoffMs {@code replica.fetch.backoff.ms}: the pause after an error
 * @param answerMs {@code replica.socket.timeout.ms}: how long the leader may take to respond, in addition to {@code maxWaitMs}
 * @param maxLagMs {@code replica.lag.time.max.ms}: how long a replica may be behind and stay in sync
 * @param fetchers {@code num.replica.fetchers}: how many requests to one leader may be under way
 */
public record ReplicaFetchSettings(
        int brokerId,
        LongSupplier brokerEpoch,
        int maxWaitMs,
        int minBytes,
        int maxBytes,
        int maxPartitionBytes,
        int backoffMs,
        int answerMs,
        long maxLagMs,
        int fetchers) {
    /** How many times longer than usual the leader may hold a request if there is nothing that it could send soon. */
    private static final int QUIET_FACTOR = 4;

    /**
     * How long the leader may hold a request if this broker is in sync, and all records are committed. Idle brokers
     * use most of their CPU time for such requests. The leader only counts this broker as caught up until its last
     * request, so the wait is much shorter than {@code maxLagMs}. It is not longer than usual if small records do not end
     * it, because producers wait for them.
     */
    int quietWaitMs() {
        if (minBytes > 1) {
            return maxWaitMs;
        }
        return (int) Math.max(maxWaitMs, Math.min((long) QUIET_FACTOR * maxWaitMs, maxLagMs / QUIET_FACTOR));
    }

    public static ReplicaFetchSettings of(BrokerConfig config, LongSupplier brokerEpoch) {
        return new ReplicaFetchSettings(
                config.nodeId(),
                brokerEpoch,
                config.intValue("replica.fetch.wait.max.ms"),
                config.intValue("replica.fetch.min.bytes"),
                config.intValue("replica.fetch.response.max.bytes"),
                config.intValue("replica.fetch.max.bytes"),
                config.intValue("replica.fetch.backoff.ms"),
                config.intValue("replica.socket.timeout.ms"),
                config.longValue("replica.lag.time.max.ms"),
                config.intValue("num.replica.fetchers"));
    }
}
