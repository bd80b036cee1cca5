package io.barnabas.compat.faults;

import java.util.Map;

/** The kind of cluster that a fault needs. */
enum Setup {
    PLAIN(Map.of()),
    FEW_CONNECTIONS(Map.of("max.connections", Integer.toString(IdleClients.LIMIT))),
    /** Every listener is behind a proxy. The timeouts are much longer than the restart of a proxy. */
    PROXIES(Map.of(
            "broker.session.timeout.ms", "9000",
            "controller.quorum.fetch.timeout.ms", "9000",
            "replica.lag.time.max.ms", "9000")),
    /** No follower leaves the ISR soon for its lag alone. */
    HANGING_DISKS(Map.of("replica.lag.time.max.ms", "30000")),
    /** Whatever expires does so within a second. */
    SETTABLE_CLOCKS(Map.of(
            "log.initial.task.delay.ms", "0",
            "log.retention.check.interval.ms", "500",
            "offsets.retention.check.interval.ms", "500",
            "producer.id.expiration.check.interval.ms", "500",
            "transaction.remove.expired.transaction.cleanup.interval.ms", "500")),
    FSYNC(Map.of("durability", "fsync")),
    /** Its fault turns eligible leader replicas off, so no other fault may get this cluster. */
    FSYNC_WITHOUT_ELR(FSYNC.settings),
    /** Logs have dense indexes, and are compacted, scanned and checkpointed within seconds. */
    QUICK_SCAN(Map.of(
            "log.index.interval.bytes", "256",
            "log.cleaner.backoff.ms", "1000",
            "log.flush.offset.checkpoint.interval.ms", "1000",
            "log.flush.start.offset.checkpoint.interval.ms", "1000",
            "log.initial.task.delay.ms", "0",
            "log.scan.interval.ms", "3000")),
    /** Whatever a node keeps for days by default, it keeps for minutes, so that a soak reaches a steady state. */
    SOAK(Map.ofEntries(
            Map.entry("auto.balance.interval.ms", "1000"),
            Map.entry("auto.balance.stable.ms", "3000"),
            Map.entry("auto.balance.pause.ms", "5000"),
            Map.entry("auto.balance.absent.ms", "10000"),
            Map.entry("log.retention.check.interval.ms", "10000"),
            Map.entry("log.roll.ms", "60000"),
            Map.entry("log.cleaner.min.cleanable.ratio", "0.1"),
            Map.entry("log.cleaner.delete.retention.ms", "120000"),
            Map.entry("offsets.retention.minutes", "3"),
            Map.entry("offsets.retention.check.interval.ms", "30000"),
            Map.entry("producer.id.expiration.ms", "180000"),
            Map.entry("producer.id.expiration.check.interval.ms", "30000"),
            Map.entry("transactional.id.expiration.ms", "180000"),
            Map.entry("transaction.remove.expired.transaction.cleanup.interval.ms", "30000"),
            Map.entry("share.coordinator.state.topic.prune.interval.ms", "30000"),
            Map.entry("metadata.log.max.record.bytes.between.snapshots", "262144"),
            Map.entry("group.consumer.min.session.timeout.ms", "15000"),
            Map.entry("group.consumer.session.timeout.ms", "15000"),
            Map.entry("group.streams.min.session.timeout.ms", "15000"),
            Map.entry("group.streams.session.timeout.ms", "15000")));

    private final Map<String, String> settings;

    Setup(Map<String, String> settings) {
        this.settings = settings;
    }

    Map<String, String> settings() {
        return settings;
    }
}
