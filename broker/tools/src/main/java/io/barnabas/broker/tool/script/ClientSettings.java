package io.barnabas.broker.tool.script;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.HostPort;

/**
 * Settings of Kafka's clients that somebody passes to a script. Some are used. Some have no visible effect, such as
 * buffer sizes, and are ignored. All others are refused, because ignoring them could do harm.
 */
final class ClientSettings {
    private static final String SECURITY = "security.protocol";

    private static final Set<String> USED = Set.of(
            "acks",
            "auto.offset.reset",
            "client.id",
            "compression.type",
            "enable.auto.commit",
            "group.id",
            "isolation.level",
            SECURITY);

    private static final Set<String> WITHOUT_EFFECT = Set.of(
            "allow.auto.create.topics",
            "auto.commit.interval.ms",
            "auto.include.jmx.reporter",
            "batch.size",
            "bootstrap.servers",
            "buffer.memory",
            "check.crcs",
            "client.dns.lookup",
            "client.rack",
            "connections.max.idle.ms",
            "default.api.timeout.ms",
            "delivery.timeout.ms",
            "enable.idempotence",
            "enable.metrics.push",
            "fetch.max.bytes",
            "fetch.max.wait.ms",
            "fetch.min.bytes",
            "group.protocol",
            "heartbeat.interval.ms",
            "key.deserializer",
            "key.serializer",
            "linger.ms",
            "max.block.ms",
            "max.in.flight.requests.per.connection",
            "max.partition.fetch.bytes",
            "max.poll.interval.ms",
            "max.poll.records",
            "max.request.size",
            "metadata.max.age.ms",
            "metadata.max.idle.ms",
            "metadata.recovery.strategy",
            "receive.buffer.bytes",
            "reconnect.backoff.max.ms",
            "reconnect.backoff.ms",
            "request.timeout.ms",
            "retries",
            "retry.backoff.max.ms",
            "retry.backoff.ms",
            "send.buffer.bytes",
            "session.timeout.ms",
            "socket.connection.setup.timeout.max.ms",
            "socket.connection.setup.timeout.ms",
            "value.deserializer",
            "value.serializer");

    private final Map<String, String> values = new HashMap<>();

    private ClientSettings() {}

    /**
     * Reads settings.
     *
     * @param file the name of a properties file
     * @param pairs "key=value", which take precedence over the file
     * @throws UnsupportedOperationException for a setting that is not supported
     */
    static ClientSettings read(ScriptCall call, Optional<String> file, List<String> pairs) throws IOException {
        var settings = new ClientSettings();
        settings.values.putAll(properties(file));
        settings.values.putAll(pairs(pairs));
        for (var setting : settings.values.entrySet()) {
            boolean known = USED.contains(setting.getKey()) || WITHOUT_EFFECT.contains(setting.getKey());
            boolean secured =
                    setting.getKey().equals(SECURITY) && !setting.getValue().equalsIgnoreCase("PLAINTEXT");
            if (!known || secured) {
                throw call.unsupported(
                        "the client setting " + setting.getKey() + (secured ? "=" + setting.getValue() : ""));
            }
        }
        return settings;
    }

    /** The settings in a properties file; empty if there is no file. */
    static Map<String, String> properties(Optional<String> file) throws IOException {
        var properties = new Properties();
        if (file.isPresent()) {
            try (var in = Files.newInputStream(Path.of(file.get()))) {
                properties.load(in);
            } catch (java.nio.file.NoSuchFileException e) {
                throw new IOException("There is no file " + file.get() + ".", e);
            }
        }
        Map<String, String> values = new HashMap<>();
        properties.stringPropertyNames().forEach(key -> values.put(key, properties.getProperty(key)));
        return values;
    }

    /** Parses "key=value". */
    static Map<String, String> pairs(List<String> pairs) {
        Map<String, String> values = new HashMap<>();
        for (var pair : pairs) {
            int equals = pair.indexOf('=');
            if (equals < 1) {
                throw new UsageException("Invalid command line properties: " + pair + ". Write KEY=VALUE.");
            }
            values.put(pair.substring(0, equals), pair.substring(equals + 1));
        }
        return values;
    }

    /**
     * Creates a client for administration, with the client id and the time limits of these settings.
     *
     * @param clientId used if the settings have none
     */
    Client adminClient(List<HostPort> bootstrap, String clientId) {
        int limitMs = get("default.api.timeout.ms").map(String::trim).map(Integer::parseInt).orElse(60_000);
        return new Client(bootstrap, get("client.id").orElse(clientId), limitMs, limitMs);
    }

    Optional<String> get(String key) {
        return Optional.ofNullable(values.get(key));
    }
}
