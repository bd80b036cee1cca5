package io.barnabas.compat.age;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The settings of the nodes, with their times in the days of a run. Each product ignores the keys of the other. */
final class ScaledSettings {
    /** Each node then coordinates some groups, transactions and share partitions. */
    static final int INTERNAL_PARTITIONS = 3;

    private ScaledSettings() {}

    static Map<String, String> of(Timescale time) {
        var all = new HashMap<String, String>();
        set(all, time.ms(1), "log.roll.ms", "log.cleaner.delete.retention.ms");
        set(all, time.ms(20), "log.retention.ms");
        set(all, time.ms(0.25), "log.cleaner.backoff.ms", "log.segment.delete.delay.ms", "log.initial.task.delay.ms");
        set(
                all,
                time.ms(1),
                "log.retention.check.interval.ms",
                "offsets.retention.check.interval.ms",
                "producer.id.expiration.check.interval.ms",
                "transaction.abort.timed.out.transaction.cleanup.interval.ms",
                "transaction.remove.expired.transaction.cleanup.interval.ms",
                "share.coordinator.state.topic.prune.interval.ms",
                "share.coordinator.cold.partition.snapshot.interval.ms",
                "internal.metadata.delete.delay.millis");
        set(all, time.expiry().toMinutes(), "offsets.retention.minutes");
        set(all, time.expiry().toMillis(), "producer.id.expiration.ms", "transactional.id.expiration.ms");
        set(all, time.ms(7), "metadata.log.segment.ms", "metadata.max.retention.ms");
        set(all, time.ms(7), "metadata.log.max.snapshot.interval.ms");
        set(all, 20, "share.coordinator.snapshot.update.records.per.snapshot");
        set(all, Math.max(1, time.of(3).toSeconds()), "leader.imbalance.check.interval.seconds");
        // It also sets how often the replicas of Barnabas tell each other how far they have compacted.
        set(all, Math.max(2_000, Math.min(30_000, time.of(2).toMillis())), "replica.lag.time.max.ms");
        for (var kind : List.of("consumer", "share", "streams")) {
            set(all, 500, "group." + kind + ".heartbeat.interval.ms", "group." + kind + ".min.heartbeat.interval.ms");
            set(
                    all,
                    time.sessionMs(),
                    "group." + kind + ".session.timeout.ms",
                    "group." + kind + ".min.session.timeout.ms");
            set(all, 0, "group." + kind + ".assignment.interval.ms");
        }
        set(all, 0, "group.initial.rebalance.delay.ms", "group.streams.initial.rebalance.delay.ms");
        set(
                all,
                INTERNAL_PARTITIONS,
                "offsets.topic.num.partitions",
                "transaction.state.log.num.partitions",
                "share.coordinator.state.topic.num.partitions");
        // A busy machine should cause no elections.
        set(all, 5_000, "controller.quorum.fetch.timeout.ms");
        // Kafka clears the whole buffer for each compaction.
        set(all, 2 << 20, "log.cleaner.dedupe.buffer.size");
        set(all, false, "auto.create.topics.enable");
        set(all, "org.apache.kafka.metadata.authorizer.StandardAuthorizer", "authorizer.class.name");
        set(all, "User:ANONYMOUS", "super.users");
        set(all, "SCRAM-SHA-256", "sasl.enabled.mechanisms");
        set(
                all,
                "org.apache.kafka.common.security.scram.ScramLoginModule required;",
                "listener.name.users.scram-sha-256.sasl.jaas.config");
        return all;
    }

    /** Adds tiering and backups of all topics, and the schema registry. */
    static Map<String, String> withStore(Timescale time, Path store) {
        var all = of(time);
        set(all, "file:" + store.toUri().getRawPath(), "remote.store.url");
        set(all, true, "remote.backup.all.topics", "schema.registry.allow.anonymous");
        set(all, time.ms(3), "remote.upload.interval.ms", "remote.backup.interval.ms");
        set(all, time.ms(7), "remote.sweep.delay.ms", "remote.delete.delay.ms");
        set(all, time.ms(1), "remote.log.manager.task.interval.ms");
        set(all, 16 << 20, "remote.store.cache.bytes");
        // These count real days, so the first backup stays, with its objects.
        set(all, 1, "remote.backup.keep.days", "remote.backup.keep.weeks");
        return all;
    }

    private static void set(Map<String, String> all, Object value, String... keys) {
        for (var key : keys) {
            all.put(key, value.toString());
        }
    }
}
