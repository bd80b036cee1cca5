package io.barnabas.broker.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Checks the tables in docs/reference/configuration.md. Run with -Ddocs.write=true to update them. */
class ConfigurationDocTest {

    private static final Path FILE = Path.of("../docs/reference/configuration.md");

    /** The keys without effect. A name that ends with * stands for all keys that begin like it. */
    private static final List<Subject> IDLE = List.of(
            new Subject("security", "ssl.protocol sasl.kerberos.kinit.cmd"),
            new Subject(
                    "plugins, which are refused",
                    "client.quota.callback.class ssl.engine.factory.class security.providers"),
            new Subject("replication quotas", "replication.quota.window.* alter.log.dirs.replication.quota.window.*"),
            new Subject("share groups", "group.share.assignors share.fetch.purgatory.purge.interval.requests"),
            new Subject("assignors of streams groups", "group.streams.assignors"),
            new Subject(
                    "Kafka's plugins, caches and queues for tiered storage",
                    "remote.log.storage.* remote.log.metadata.* remote.log.index.* remote.fetch.max.wait.ms"
                            + " remote.log.manager.copy.quota.* remote.log.manager.fetch.quota.*"
                            + " remote.log.manager.thread.pool.size remote.log.reader.max.pending.tasks"),
            new Subject("metric reporters", "kafka.metrics.* metric.reporters metrics.*"),
            new Subject(
                    "threads and queues",
                    "background.threads queued.max.*"
                            + " delete.records.purgatory.purge.interval.requests"
                            + " fetch.purgatory.purge.interval.requests producer.purgatory.purge.interval.requests"),
            new Subject("connections", "socket.connection.setup.* controller.socket.timeout.ms"),
            new Subject(
                    "coordinators",
                    "group.coordinator.append.linger.ms group.coordinator.background.threads"
                            + " group.coordinator.cached.buffer.max.bytes group.coordinator.threads"
                            + " offsets.load.buffer.size offsets.topic.compression.codec"
                            + " share.coordinator.append.linger.ms share.coordinator.cached.buffer.max.bytes"
                            + " share.coordinator.load.buffer.size share.coordinator.state.topic.compression.codec"
                            + " share.coordinator.threads"
                            + " transaction.state.log.load.buffer.size transaction.two.phase.commit.enable"),
            new Subject(
                    "metadata quorum",
                    "controller.quorum.append.linger.ms controller.quorum.fetch.max.bytes"
                            + " controller.quorum.fetch.snapshot.max.bytes controller.quorum.request.timeout.ms"
                            + " controller.quorum.retry.backoff.ms metadata.log.segment.* metadata.max.*"),
            new Subject(
                    "logs", "log.dir.failure.timeout.ms log.preallocate replica.high.watermark.checkpoint.interval.ms"),
            new Subject("others", "controlled.shutdown.enable"));

    private record Subject(String title, String names) {}

    @Test
    void theTablesMatchTheCode() throws IOException {
        var text = Files.readString(FILE);
        var expected = between(text, "effective", effective());
        expected = between(expected, "idle", idle());
        expected = between(expected, "topic", topic());
        if (Boolean.getBoolean("docs.write")) {
            Files.writeString(FILE, expected);
        }
        assertEquals(
                expected,
                Files.readString(FILE),
                "docs/reference/configuration.md is stale: run with -Ddocs.write=true");
    }

    private static String effective() {
        return "| key | type | default | may change while running |\n|---|---|---|---|\n"
                + ConfigTable.BROKER.all().stream()
                        .filter(key -> EffectiveKeys.BROKER.contains(key.name()))
                        .map(key -> "| " + key.name() + " | " + key.type() + " | "
                                + (key.required() ? "must be set" : shown(key.defaultText())) + " | "
                                + mode(key) + " |\n")
                        .collect(Collectors.joining());
    }

    /** Fails unless the subjects name each key without effect once, and no key that has one. */
    private static String idle() {
        var unnamed = ConfigTable.BROKER.all().stream()
                .filter(key -> !EffectiveKeys.BROKER.contains(key.name()) && !key.internal())
                .map(ConfigDefinition::name)
                .collect(Collectors.toCollection(ArrayList::new));
        var table = new StringBuilder("| subject | keys |\n|---|---|\n");
        for (var subject : IDLE) {
            var names = List.of(subject.names().split(" ", -1));
            for (var name : names) {
                assertTrue(unnamed.removeIf(key -> covers(name, key)), name + " is no key without effect");
                assertFalse(
                        EffectiveKeys.BROKER.stream().anyMatch(key -> covers(name, key)),
                        name + " includes a key with an effect");
            }
            table.append("| " + subject.title() + " | `" + String.join("`, `", names) + "` |\n");
        }
        assertEquals(List.of(), unnamed, "add these keys without effect to a subject");
        return table.toString();
    }

    private static boolean covers(String name, String key) {
        return name.endsWith("*") ? key.startsWith(name.substring(0, name.length() - 1)) : key.equals(name);
    }

    private static String topic() {
        return "| key | type | default | effect |\n|---|---|---|---|\n"
                + ConfigTable.TOPIC.all().stream()
                        .filter(key -> !key.internal())
                        .map(key -> "| " + key.name() + " | " + key.type() + " | " + shown(key.defaultText()) + " | "
                                + (EffectiveKeys.TOPIC.contains(key.name()) ? "yes" : "none") + " |\n")
                        .collect(Collectors.joining());
    }

    private static String shown(String text) {
        return text == null || text.isEmpty() ? "none" : "`" + text + "`";
    }

    private static String mode(ConfigDefinition key) {
        return EffectiveKeys.needsRestart(key.name()) || EffectiveKeys.isIgnoredAtRunTime(key.name())
                ? "no"
                : switch (key.updateMode()) {
                    case READ_ONLY -> "no";
                    case PER_BROKER -> "per broker";
                    case CLUSTER_WIDE -> "for all brokers or per broker";
                };
    }

    private static String between(String text, String name, String content) {
        var start = "<!-- " + name + " -->\n";
        var end = "<!-- /" + name + " -->";
        return text.substring(0, text.indexOf(start) + start.length()) + content + text.substring(text.indexOf(end));
    }
}
