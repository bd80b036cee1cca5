package io.barnabas.broker.tool.script;

import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** The keys that Kafka's clients know, and the values that they accept. */
final class ClientKeys {
    static final String BY_DURATION = "by_duration:";

    /** A client checks only its own keys, so that one file can serve all kinds. */
    enum Kind {
        ADMIN,
        PRODUCER,
        CONSUMER
    }

    private record Rule(String expected, Predicate<String> accepts) {}

    private record Key(List<Kind> kinds, Rule rule) {}

    private static final Rule TEXT = new Rule("text", value -> true);
    private static final Rule FLAG = anyCase("true", "false");
    private static final Rule COUNT = between(0, Integer.MAX_VALUE);
    private static final Rule POSITIVE = between(1, Integer.MAX_VALUE);
    private static final Rule LONG_COUNT = between(0, Long.MAX_VALUE);
    private static final Rule NAME = new Rule("a name", value -> !value.isEmpty());
    private static final Map<String, Key> KEYS = new HashMap<>();

    static {
        var all = List.of(Kind.values());
        define(all, TEXT, "bootstrap.servers bootstrap.controllers client.id client.rack config.providers");
        define(all, TEXT, "interceptor.classes metric.reporters security.providers auto.include.jmx.reporter");
        define(all, FLAG, "enable.metrics.push metadata.cluster.check.enable");
        define(all, COUNT, "request.timeout.ms");
        define(all, POSITIVE, "metrics.num.samples");
        define(all, LONG_COUNT, "bootstrap.resolve.timeout.ms metadata.max.age.ms metrics.sample.window.ms");
        define(all, LONG_COUNT, "metadata.recovery.rebootstrap.trigger.ms reconnect.backoff.ms");
        define(all, LONG_COUNT, "reconnect.backoff.max.ms retry.backoff.ms retry.backoff.max.ms");
        define(all, between(Long.MIN_VALUE, Long.MAX_VALUE), "connections.max.idle.ms");
        define(all, LONG_COUNT, "socket.connection.setup.timeout.ms socket.connection.setup.timeout.max.ms");
        define(all, between(-1, Integer.MAX_VALUE), "receive.buffer.bytes send.buffer.bytes");
        define(all, oneOf("use_all_dns_ips", "resolve_canonical_bootstrap_servers_only"), "client.dns.lookup");
        define(all, oneOf("INFO", "DEBUG", "TRACE"), "metrics.recording.level");
        define(all, anyCase("rebootstrap", "none"), "metadata.recovery.strategy");
        define(all, anyCase("plaintext", "ssl", "sasl_plaintext", "sasl_ssl"), "security.protocol");
        define(List.of(Kind.ADMIN, Kind.CONSUMER), COUNT, "default.api.timeout.ms");
        define(List.of(Kind.ADMIN, Kind.PRODUCER), COUNT, "retries");

        var producer = List.of(Kind.PRODUCER);
        define(producer, oneOf("all", "-1", "0", "1"), "acks");
        define(producer, oneOf("none", "gzip", "snappy", "lz4", "zstd"), "compression.type");
        define(producer, anyCase("full", "incremental"), "buffer.memory.allocation.strategy");
        define(producer, TEXT, "key.serializer value.serializer partitioner.class");
        define(producer, NAME, "transactional.id");
        define(producer, FLAG, "enable.idempotence partitioner.adaptive.partitioning.enable partitioner.ignore.keys");
        define(producer, FLAG, "partitioner.rack.aware transaction.two.phase.commit.enable");
        define(producer, COUNT, "batch.size delivery.timeout.ms max.request.size transaction.timeout.ms");
        define(producer, POSITIVE, "max.in.flight.requests.per.connection");
        define(producer, LONG_COUNT, "buffer.memory linger.ms max.block.ms partitioner.availability.timeout.ms");
        define(producer, between(5_000, Long.MAX_VALUE), "metadata.max.idle.ms");
        define(producer, new Rule("-1 or 1 to 9", value -> value.matches("-1|[1-9]")), "compression.gzip.level");
        define(producer, between(1, 17), "compression.lz4.level");
        define(producer, between(-131_072, 22), "compression.zstd.level");

        var consumer = List.of(Kind.CONSUMER);
        define(consumer, oneOf("read_committed", "read_uncommitted"), "isolation.level");
        define(consumer, anyCase("classic", "consumer"), "group.protocol");
        define(
                consumer,
                new Rule("earliest, latest, none or by_duration:PT1H", ClientKeys::isReset),
                "auto.offset.reset");
        define(consumer, TEXT, "group.remote.assignor key.deserializer value.deserializer");
        define(consumer, TEXT, "partition.assignment.strategy share.acknowledgement.mode share.acquire.mode");
        define(consumer, NAME, "group.id group.instance.id");
        define(consumer, FLAG, "allow.auto.create.topics check.crcs enable.auto.commit exclude.internal.topics");
        define(consumer, COUNT, "auto.commit.interval.ms fetch.max.bytes fetch.max.wait.ms fetch.min.bytes");
        define(consumer, COUNT, "heartbeat.interval.ms max.partition.fetch.bytes session.timeout.ms");
        define(consumer, POSITIVE, "max.poll.interval.ms max.poll.records");
    }

    private ClientKeys() {}

    private static void define(List<Kind> kinds, Rule rule, String names) {
        for (var name : names.split(" ", -1)) {
            KEYS.put(name, new Key(kinds, rule));
        }
    }

    static List<String> names() {
        return KEYS.keySet().stream().sorted().toList();
    }

    /** Whether some kind of client knows a key. Those for TLS and SASL do nothing as long as the protocol is PLAINTEXT. */
    static boolean isKnown(String key) {
        return KEYS.containsKey(key)
                || key.startsWith("ssl.")
                || key.startsWith("sasl.")
                || key.startsWith("config.providers.");
    }

    /** What a client of this kind expects instead of a value; empty if it accepts the value. */
    static Optional<String> objection(Kind kind, String key, String value) {
        return Optional.ofNullable(KEYS.get(key))
                .filter(known ->
                        known.kinds().contains(kind) && !known.rule().accepts().test(value))
                .map(known -> known.rule().expected());
    }

    private static Rule oneOf(String... values) {
        return new Rule("one of " + String.join(", ", values), List.of(values)::contains);
    }

    private static Rule anyCase(String... values) {
        var exact = oneOf(values);
        return new Rule(exact.expected(), value -> exact.accepts().test(value.toLowerCase(Locale.ROOT)));
    }

    private static Rule between(long min, long max) {
        return new Rule("a whole number from " + min + " to " + max, value -> {
            try {
                return Long.parseLong(value) >= min && Long.parseLong(value) <= max;
            } catch (NumberFormatException e) {
                return false;
            }
        });
    }

    private static boolean isReset(String value) {
        try {
            return List.of("earliest", "latest", "none").contains(value)
                    || (value.startsWith(BY_DURATION)
                            && Duration.parse(value.substring(BY_DURATION.length()))
                                            .toMillis()
                                    >= 0);
        } catch (DateTimeParseException | ArithmeticException e) {
            return false;
        }
    }
}
