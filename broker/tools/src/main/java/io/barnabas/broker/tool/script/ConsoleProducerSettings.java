package io.barnabas.broker.tool.script;

import java.util.Locale;

import io.barnabas.broker.client.producer.RecordPartitioner;
import io.barnabas.broker.client.producer.WriterSettings;
import io.barnabas.protocol.record.Compression;

/** Turns the settings of Kafka's producer into those of our writer. The defaults are those of Kafka's script. */
final class ConsoleProducerSettings {
    private static final String ROUND_ROBIN = "org.apache.kafka.clients.producer.RoundRobinPartitioner";
    private static final int MAX_IN_FLIGHT_IF_IDEMPOTENT = 5;

    private ConsoleProducerSettings() {}

    static WriterSettings of(ScriptCall call, ClientSettings settings) {
        settings.refuse(call, "transactional.id");
        int acks = settings.get("acks")
                .filter(value -> !value.equals("all"))
                .map(Integer::parseInt)
                .orElse(WriterSettings.ACKS_ALL);
        var compression = Compression.valueOf(
                settings.get("compression.type").orElseThrow().toUpperCase(Locale.ROOT));
        boolean hasLevels = compression.minLevel() < compression.maxLevel();
        int level = hasLevels
                ? settings.count("compression." + compression.configName() + ".level", compression.defaultLevel())
                : compression.defaultLevel();
        var sizes = new WriterSettings.Sizes(
                settings.count("batch.size", 16_384),
                settings.count("max.request.size", 1 << 20),
                settings.longCount("buffer.memory", 32 << 20));
        var retries = retries(settings);
        return new WriterSettings(
                acks,
                isIdempotent(settings, acks, retries),
                compression,
                level,
                partitioner(call, settings, sizes.batchBytes()),
                sizes,
                retries);
    }

    private static WriterSettings.Retries retries(ClientSettings settings) {
        int requestMs = settings.count("request.timeout.ms", 1_500);
        long leastMs = Math.min(Integer.MAX_VALUE, settings.longCount("linger.ms", 1_000)) + requestMs;
        long deliveryMs = settings.longCount("delivery.timeout.ms", Math.max(120_000, leastMs));
        if (deliveryMs < Math.min(Integer.MAX_VALUE, leastMs)) {
            throw ClientSettings.invalid(
                    "delivery.timeout.ms must be at least linger.ms plus request.timeout.ms, which is " + leastMs
                            + ".");
        }
        return new WriterSettings.Retries(
                // Kafka's script drops a record after three retries, which an election can outlast.
                settings.count("retries", Integer.MAX_VALUE),
                settings.longCount("retry.backoff.ms", 100),
                requestMs,
                deliveryMs,
                settings.longCount("max.block.ms", 60_000));
    }

    private static boolean isIdempotent(ClientSettings settings, int acks, WriterSettings.Retries retries) {
        if (!settings.flag("enable.idempotence", true)) {
            return false;
        }
        boolean isPossible = acks == WriterSettings.ACKS_ALL && retries.count() > 0;
        if ((!isPossible && settings.has("enable.idempotence"))
                || settings.count("max.in.flight.requests.per.connection", 1) > MAX_IN_FLIGHT_IF_IDEMPOTENT) {
            throw ClientSettings.invalid("enable.idempotence=true needs acks=all, retries above 0 and"
                    + " max.in.flight.requests.per.connection of at most " + MAX_IN_FLIGHT_IF_IDEMPOTENT + ".");
        }
        return isPossible;
    }

    private static RecordPartitioner partitioner(ScriptCall call, ClientSettings settings, int batchBytes) {
        if (settings.get("partitioner.class").orElse("").equals(ROUND_ROBIN)) {
            return RecordPartitioner.inRuns(0);
        }
        settings.refuse(call, "partitioner.class");
        return settings.flag("partitioner.ignore.keys", false)
                ? RecordPartitioner.inRuns(batchBytes)
                : RecordPartitioner.byKey(batchBytes);
    }
}
