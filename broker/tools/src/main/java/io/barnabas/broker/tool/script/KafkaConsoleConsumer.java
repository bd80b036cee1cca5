package io.barnabas.broker.tool.script;

import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Stream;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.Topics;
import io.barnabas.broker.client.consumer.AllPartitions;
import io.barnabas.broker.client.consumer.GroupMember;
import io.barnabas.broker.client.consumer.PartitionReader;
import io.barnabas.broker.client.consumer.RecordSource;
import io.barnabas.broker.client.consumer.Subscription;
import io.barnabas.broker.tool.terminal.Interruption;
import io.barnabas.broker.tool.terminal.OutOfMemoryAdvice;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.TopicPartition;
import joptsimple.OptionParser;

/**
 * {@code kafka-console-consumer.sh}: prints records as they arrive. If no group is given, Kafka's script joins a group
 * with a random name; this one reads the partitions without a group.
 */
final class KafkaConsoleConsumer implements Script {
    private static final String FORMATTERS = "org.apache.kafka.tools.consumer.";

    @Override
    public void declare(OptionParser parser) {
        ScriptCall.declareServer(parser);
        parser.accepts("topic", "the topic to read").withRequiredArg().describedAs("TOPIC");
        parser.accepts("include", "reads all topics that match a regular expression")
                .withRequiredArg()
                .describedAs("REGEX");
        parser.accepts("partition", "reads only this partition, without a group")
                .withRequiredArg()
                .describedAs("N");
        parser.accepts("offset", "where to begin in the partition: an offset, earliest or latest")
                .withRequiredArg()
                .describedAs("OFFSET")
                .defaultsTo("latest");
        parser.accepts("from-beginning", "begins with the first record instead of the next one");
        parser.accepts("max-messages", "ends after this many records")
                .withRequiredArg()
                .describedAs("N");
        parser.accepts("timeout-ms", "ends when there is no record for this long")
                .withRequiredArg()
                .describedAs("MS");
        parser.accepts("group", "reads as a member of this group")
                .withRequiredArg()
                .describedAs("GROUP");
        parser.accepts("isolation-level", "read_committed leaves out records of open and aborted transactions")
                .withRequiredArg()
                .describedAs("LEVEL");
        parser.accepts(
                        "formatter-property",
                        "print.timestamp, print.key, print.offset, print.partition, print.headers, print.value (true or "
                                + "false), key.separator, line.separator, headers.separator, null.literal, "
                                + "key.deserializer, value.deserializer")
                .withRequiredArg()
                .describedAs("KEY=VALUE");
        parser.accepts("property", "the same as --formatter-property")
                .withRequiredArg()
                .describedAs("KEY=VALUE");
        parser.accepts("formatter-config", "a file with such properties")
                .withRequiredArg()
                .describedAs("FILE");
        parser.accepts("formatter", "one of Kafka's own formatters in " + FORMATTERS + "*")
                .withRequiredArg()
                .describedAs("CLASS");
        parser.accepts("key-deserializer", "how to read keys: one of Kafka's own deserializers")
                .withRequiredArg()
                .describedAs("CLASS");
        parser.accepts("value-deserializer", "how to read values: one of Kafka's own deserializers")
                .withRequiredArg()
                .describedAs("CLASS");
        parser.accepts("skip-message-on-error", "continues after a record that cannot be printed");
        parser.accepts("enable-systest-events", "prints shutdown_complete at the end");
        parser.accepts("command-property", "a setting for the client")
                .withRequiredArg()
                .describedAs("KEY=VALUE");
        parser.accepts("consumer-property", "the same as --command-property")
                .withRequiredArg()
                .describedAs("KEY=VALUE");
        parser.accepts("consumer.config", "the same as --command-config")
                .withRequiredArg()
                .describedAs("FILE");
    }

    @Override
    public int run(ScriptCall call) throws IOException {
        check(call);
        call.clusterCheck().followReplacement();
        var settings = settings(call);
        var group =
                ConsumerSettings.group(call, settings, settings.get("group.id").orElse(null));
        var loop = new ConsoleLoop(call, formatter(call));
        int responseMs = settings.count("request.timeout.ms", Client.REQUEST_TIMEOUT_MS);
        call.out().flush();

        // The JVM waits until the group has been left and everything is written.
        try (var interruption = new Interruption();
                var client = settings.consoleClient(call, "console-consumer", responseMs)) {
            var topics = new Topics(client);
            var reader = new PartitionReader(client, topics, ConsumerSettings.reader(settings, client.clock()));
            if (settings.flag("allow.auto.create.topics", true)) {
                reader.allowCreation();
            }
            RecordSource source;
            if (call.has("partition")) {
                source = seek(call, reader);
            } else if (group.group() == null) {
                source = new AllPartitions(reader, subscription(call, settings));
            } else {
                source = new GroupMember(client, topics, reader, subscription(call, settings), group);
            }
            client.giveUpWhen(() -> loop.isOver(source, interruption));
            read(call, loop, source, reader, interruption);
        } catch (OutOfMemoryError e) {
            throw OutOfMemoryAdvice.exhausted(e);
        }
        return loop.hasFailed() ? 1 : 0;
    }

    private static void read(
            ScriptCall call, ConsoleLoop loop, RecordSource source, PartitionReader reader, Interruption interruption) {
        try (source) {
            loop.read(source, interruption);
            if (call.out().checkError()) {
                // Nobody may have seen the last records, so their offsets must not be committed.
                reader.partitions().forEach(reader::drop);
            }
        } catch (ApiException e) {
            // Kafka's script also ends with 0 here.
            call.streams().err().println("ERROR " + e.getMessage());
            call.explain(e.error());
        } finally {
            call.out().flush();
            call.streams().err().println("Processed a total of " + loop.count() + " messages");
            if (call.has("enable-systest-events")) {
                call.out().println("shutdown_complete");
                call.out().flush();
            }
        }
    }

    private static void check(ScriptCall call) {
        if (call.has("topic") == call.has("include")) {
            throw new UsageException("Exactly one of the following arguments is required: [topic], [include]");
        }
        if (call.has("partition")) {
            if (!call.has("topic")) {
                throw new UsageException("The topic is required when partition is specified.");
            }
            if (call.has("from-beginning") && call.has("offset")) {
                throw new UsageException("Options from-beginning and offset cannot be specified together.");
            }
        } else if (call.has("offset")) {
            throw new UsageException("The partition is required when offset is specified.");
        }
        call.require("bootstrap-server");
    }

    private static ClientSettings settings(ScriptCall call) throws IOException {
        String pairsOption = call.either("command-property", "consumer-property", "Option --");
        var given =
                ClientSettings.properties(call.value(call.either("command-config", "consumer.config", "Option --")));
        var pairs = ClientSettings.pairs(call.values(pairsOption));
        var groups = Stream.of(call.value("group").orElse(null), given.get("group.id"), pairs.get("group.id"))
                .filter(Objects::nonNull)
                .map(String::trim)
                .distinct()
                .toList();
        if (groups.size() > 1) {
            throw new UsageException("There are different group ids: " + String.join(", ", groups));
        }
        if (!groups.isEmpty() && call.has("partition")) {
            throw new UsageException("Options group and partition cannot be specified together.");
        }
        given.putAll(pairs);
        groups.forEach(group -> given.put("group.id", group));
        call.value("isolation-level").ifPresent(level -> given.put("isolation.level", level));
        if (call.has("from-beginning")) {
            String reset = given.computeIfAbsent("auto.offset.reset", key -> "earliest")
                    .trim();
            if (!reset.equals("earliest")) {
                throw new UsageException("Can't simultaneously specify --from-beginning and 'auto.offset.reset=" + reset
                        + "', please remove one option");
            }
        }
        return ClientSettings.checked(call, ClientKeys.Kind.CONSUMER, given);
    }

    private static Subscription subscription(ScriptCall call, ClientSettings settings) {
        if (call.has("topic")) {
            String topic = call.value("topic").orElseThrow();
            if (topic.isBlank()) {
                throw new UsageException("The name of the topic is empty.");
            }
            return Subscription.of(List.of(topic));
        }
        try {
            var pattern = Pattern.compile(call.value("include").orElseThrow());
            return Subscription.matching(pattern.asMatchPredicate(), !settings.flag("exclude.internal.topics", true));
        } catch (PatternSyntaxException e) {
            throw new UsageException("--include needs a regular expression: " + e.getDescription() + ".");
        }
    }

    private static ConsoleLoop.Formatter formatter(ScriptCall call) throws IOException {
        String name = call.value("formatter").orElse(FORMATTERS + "DefaultMessageFormatter");
        String pairs = call.either("formatter-property", "property", "Option --");
        var properties = ClientSettings.properties(call.value("formatter-config"));
        call.value("key-deserializer").ifPresent(type -> properties.put("key.deserializer", type));
        call.value("value-deserializer").ifPresent(type -> properties.put("value.deserializer", type));
        properties.putAll(ClientSettings.pairs(call.values(pairs)));
        String own = name.startsWith(FORMATTERS) ? name.substring(FORMATTERS.length()) : "";
        return switch (own) {
            // Kafka's logging formatter also logs each record, at a level that its scripts do not show.
            case "DefaultMessageFormatter", "LoggingMessageFormatter" -> new RecordFormat(call, properties);
            case "NoOpMessageFormatter" -> (partition, record, type) -> {};
            default ->
                CoordinatorFormat.named(own, call.out()).orElseThrow(() -> call.unsupported("the formatter " + name));
        };
    }

    private static PartitionReader seek(ScriptCall call, PartitionReader reader) {
        var partition = new TopicPartition(
                call.value("topic").orElseThrow(), call.number("partition").orElseThrow());
        String offset =
                call.has("from-beginning") ? "earliest" : call.value("offset").orElseThrow();
        switch (offset.toLowerCase(Locale.ROOT)) {
            case "earliest" -> reader.seekToTime(partition, Topics.EARLIEST);
            case "latest" -> reader.seekToTime(partition, Topics.LATEST);
            default -> {
                if (!offset.matches("\\+?\\d{1,18}")) {
                    throw new UsageException("The provided offset value '" + offset
                            + "' is incorrect. Valid values are 'earliest', 'latest', or a non-negative long.");
                }
                reader.seek(partition, Long.parseLong(offset));
            }
        }
        return reader;
    }
}
