package io.barnabas.broker.tool.script;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

import io.barnabas.broker.client.TopicWriter;
import io.barnabas.broker.tool.terminal.RecordLines;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.record.Compression;
import joptsimple.OptionParser;

/** {@code kafka-console-producer.sh}: writes each line of the standard input as a record. */
final class KafkaConsoleProducer implements Script {
    private static final String READER = "org.apache.kafka.tools.LineMessageReader";
    /** Options that tune Kafka's producer and change nothing that can be seen from outside. */
    private static final List<String> WITHOUT_EFFECT = List.of(
            "max-block-ms",
            "max-memory-bytes",
            "message-send-max-retries",
            "metadata-expiry-ms",
            "request-timeout-ms",
            "retry-backoff-ms",
            "socket-buffer-size",
            "timeout");

    @Override
    public void declare(OptionParser parser) {
        ScriptCall.declareServer(parser);
        parser.accepts("topic", "the topic to write to").withRequiredArg().describedAs("TOPIC");
        parser.accepts("sync", "waits for the acknowledgement of each record");
        parser.accepts("compression-codec", "none, gzip, snappy, lz4 or zstd; gzip without a value")
                .withOptionalArg()
                .describedAs("CODEC");
        parser.accepts("request-required-acks", "0, 1 or all; all if not given")
                .withRequiredArg()
                .describedAs("ACKS");
        parser.accepts("batch-size", "sends a batch when it has this many bytes")
                .withRequiredArg()
                .describedAs("BYTES")
                .defaultsTo("16384");
        parser.accepts("max-partition-memory-bytes", "the same as --batch-size")
                .withRequiredArg()
                .describedAs("BYTES");
        parser.accepts(
                        "reader-property",
                        "parse.key, key.separator, parse.headers, headers.delimiter, headers.separator, "
                                + "headers.key.separator, null.marker, ignore.error")
                .withRequiredArg()
                .describedAs("KEY=VALUE");
        parser.accepts("property", "the same as --reader-property")
                .withRequiredArg()
                .describedAs("KEY=VALUE");
        parser.accepts("reader-config", "a file with such properties")
                .withRequiredArg()
                .describedAs("FILE");
        parser.accepts("command-property", "a setting for the client")
                .withRequiredArg()
                .describedAs("KEY=VALUE");
        parser.accepts("producer-property", "the same as --command-property")
                .withRequiredArg()
                .describedAs("KEY=VALUE");
        parser.accepts("producer.config", "the same as --command-config")
                .withRequiredArg()
                .describedAs("FILE");
        parser.accepts("line-reader", "is not supported").withRequiredArg().describedAs("CLASS");
        WITHOUT_EFFECT.forEach(option -> parser.accepts(option, "has no effect on the output")
                .withRequiredArg()
                .describedAs("N"));
    }

    @Override
    public int run(ScriptCall call) throws IOException {
        call.require("topic");
        String pairs = call.either("command-property", "producer-property", "Warning: --");
        String file = call.either("command-config", "producer.config", "Warning: --");
        String readerPairs = call.either("reader-property", "property", "Warning: --");
        if (call.has("max-partition-memory-bytes")) {
            call.out()
                    .println(
                            "Warning: --max-partition-memory-bytes is deprecated and will be removed in Apache Kafka 5.0."
                                    + " Use --batch-size instead.");
        }
        if (call.has("line-reader") && !call.value("line-reader").orElseThrow().equals(READER)) {
            call.refuse("line-reader");
        }
        call.out().flush();
        var settings = ClientSettings.read(call, call.value(file), call.values(pairs));
        var reading = ClientSettings.properties(call.value("reader-config"));
        reading.putAll(ClientSettings.pairs(call.values(readerPairs)));

        var client = call.connect(settings);
        var lines = new RecordLines(call.streams().in(), format(reading));
        try {
            copy(
                    lines,
                    new TopicWriter(client, call.topics(), call.value("topic").orElseThrow(), how(call, settings)),
                    call);
            return 0;
        } catch (ApiException e) {
            // Kafka's script also ends with 0 if it could write nothing.
            call.streams().err().println("ERROR " + e.getMessage());
            return 0;
        } catch (IllegalArgumentException e) {
            call.streams().err().println(e.getMessage());
            return 1;
        }
    }

    private static RecordLines.Format format(Map<String, String> properties) {
        boolean keys = isTrue(properties, "parse.key");
        boolean headers = isTrue(properties, "parse.headers");
        return new RecordLines.Format(
                keys ? properties.getOrDefault("key.separator", "\t") : null,
                headers ? properties.getOrDefault("headers.delimiter", "\t") : null,
                properties.getOrDefault("headers.separator", ","),
                properties.getOrDefault("headers.key.separator", ":"),
                properties.get("null.marker"),
                isTrue(properties, "ignore.error"));
    }

    private static boolean isTrue(Map<String, String> properties, String key) {
        return properties.getOrDefault(key, "").trim().equalsIgnoreCase("true");
    }

    private static TopicWriter.Settings how(ScriptCall call, ClientSettings settings) {
        String acks = call.value("request-required-acks")
                .or(() -> settings.get("acks"))
                .orElse("all");
        String codec = call.has("compression-codec")
                ? call.value("compression-codec")
                        .filter(name -> !name.isEmpty())
                        .orElse("gzip")
                : Compression.NONE.configName();
        return new TopicWriter.Settings(
                switch (acks) {
                    case "0" -> 0;
                    case "1" -> 1;
                    case "-1", "all" -> TopicWriter.ACKS_ALL;
                    default -> throw new UsageException("Invalid value " + acks + " for configuration acks");
                },
                Arrays.stream(Compression.values())
                        .filter(candidate -> candidate.configName().equals(codec))
                        .findFirst()
                        .orElseThrow(() -> new UsageException("Unknown compression name: " + codec)),
                TopicWriter.ANY_PARTITION,
                call.number("max-partition-memory-bytes")
                        .or(() -> call.number("batch-size"))
                        .orElseThrow());
    }

    private static void copy(RecordLines lines, TopicWriter writer, ScriptCall call) throws IOException {
        boolean prompts = System.console() != null;
        try {
            while (true) {
                if (prompts) {
                    call.out().print(">");
                    call.out().flush();
                }
                var line = lines.next();
                if (line == null) {
                    return;
                }
                reporting(call, () -> writer.add(line.key(), line.value(), line.headers()));
                if (call.has("sync") || !lines.ready()) {
                    reporting(call, writer::flush);
                }
            }
        } finally {
            reporting(call, writer::flush);
        }
    }

    /** Like Kafka's script, continues after a record that the broker refused. */
    private static void reporting(ScriptCall call, Runnable write) {
        try {
            write.run();
        } catch (ApiException e) {
            call.streams().err().println("ERROR " + e.getMessage());
        }
    }
}
