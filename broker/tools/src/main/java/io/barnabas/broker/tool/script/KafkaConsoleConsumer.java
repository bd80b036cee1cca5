package io.barnabas.broker.tool.script;

import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.GroupMember;
import io.barnabas.broker.client.PartitionReader;
import io.barnabas.broker.client.Subscription;
import io.barnabas.broker.client.Topics;
import io.barnabas.broker.tool.terminal.Interruption;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.record.Record;
import io.barnabas.protocol.record.TimestampType;
import joptsimple.OptionParser;

/**
 * {@code kafka-console-consumer.sh}: prints records as they arrive. If no group is given, Kafka's script joins a group
 * with a random name; this one reads the partitions without a group.
 */
final class KafkaConsoleConsumer implements Script {
    private static final String FORMATTERS = "org.apache.kafka.tools.consumer.";
    private static final int WAIT_MS = 250;

    /** The source of the records, with or without a group. */
    @FunctionalInterface
    private interface Source extends AutoCloseable {
        void poll(int maxWaitMs, PartitionReader.Sink sink);

        @Override
        default void close() {}
    }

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
        parser.accepts("formatter", "DefaultMessageFormatter or NoOpMessageFormatter")
                .withRequiredArg()
                .describedAs("CLASS");
        parser.accepts("key-deserializer", "how to read keys; for numbers and strings")
                .withRequiredArg()
                .describedAs("CLASS");
        parser.accepts("value-deserializer", "how to read values; for numbers and strings")
                .withRequiredArg()
                .describedAs("CLASS");
        parser.accepts("skip-message-on-error", "continues after a record that cannot be printed");
        parser.accepts("enable-systest-events", "is not supported");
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
        String pairs = call.either("command-property", "consumer-property", "Option --");
        String file = call.either("command-config", "consumer.config", "Option --");
        var settings = ClientSettings.read(call, call.value(file), call.values(pairs));
        var group = group(call, settings);
        var format = format(call);
        var client = call.connect(settings);
        call.out().flush();

        // The JVM waits until the group has been left and everything is written.
        try (var interruption = new Interruption()) {
            var printer = new Printer(call, format, interruption);
            try (var source = open(call, client, settings, group)) {
                printer.read(source);
            } catch (ApiException e) {
                // Kafka's script also ends with 0 here.
                call.streams().err().println("ERROR " + e.getMessage());
            } finally {
                call.out().flush();
                call.streams().err().println("Processed a total of " + printer.count + " messages");
            }
        }
        return 0;
    }

    /** @param group null to read without one */
    private static Source open(ScriptCall call, Client client, ClientSettings settings, String group) {
        long from = begin(call, settings);
        String isolation = call.value("isolation-level")
                .or(() -> settings.get("isolation.level"))
                .orElse("read_uncommitted");
        var topics = call.topics();
        var reader = new PartitionReader(client, topics, isolation.equals("read_committed"));
        reader.resetTo(from);
        var names = call.value("topic").map(List::of).orElse(null);
        String pattern = call.value("include").orElse(null);
        if (call.has("partition")) {
            topics.ready(names.get(0), true);
            seek(
                    call,
                    reader,
                    new TopicPartition(names.get(0), call.number("partition").orElseThrow()));
            return reader::poll;
        }
        if (group == null) {
            var matches = pattern == null ? null : Pattern.compile(pattern).asMatchPredicate();
            return new Subscription(client, topics, reader, names, matches, from)::poll;
        }
        if (names != null) {
            topics.ready(names.get(0), true);
        }
        boolean commits = !settings.get("enable.auto.commit").orElse("true").equals("false");
        var member = new GroupMember(
                client, topics, reader, group, names == null ? List.of() : names, pattern, from, commits);
        return new Source() {
            @Override
            public void poll(int maxWaitMs, PartitionReader.Sink sink) {
                member.poll(maxWaitMs, sink);
            }

            @Override
            public void close() {
                member.close();
            }
        };
    }

    /** Where to begin in partitions without a committed offset. */
    private static long begin(ScriptCall call, ClientSettings settings) {
        String reset = settings.get("auto.offset.reset").orElse(call.has("from-beginning") ? "earliest" : "latest");
        if (call.has("from-beginning") && !reset.equals("earliest")) {
            throw new UsageException("Can't simultaneously specify --from-beginning and 'auto.offset.reset=" + reset
                    + "', please remove one option");
        }
        return reset.equals("earliest") ? Topics.EARLIEST : Topics.LATEST;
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
        call.refuse("enable-systest-events");
    }

    /** Null if no group is named. */
    private static String group(ScriptCall call, ClientSettings settings) {
        Set<String> groups = new LinkedHashSet<>();
        call.value("group").ifPresent(groups::add);
        settings.get("group.id").ifPresent(groups::add);
        if (groups.size() > 1) {
            throw new UsageException("There are different group ids: " + String.join(", ", groups));
        }
        if (!groups.isEmpty() && call.has("partition")) {
            throw new UsageException("Options group and partition cannot be specified together.");
        }
        return groups.isEmpty() ? null : groups.iterator().next();
    }

    /** Null if nothing is to be printed. */
    private static RecordFormat format(ScriptCall call) throws IOException {
        String formatter = call.value("formatter").orElse(FORMATTERS + "DefaultMessageFormatter");
        String pairs = call.either("formatter-property", "property", "Option --");
        var properties = ClientSettings.properties(call.value("formatter-config"));
        call.value("key-deserializer").ifPresent(name -> properties.put("key.deserializer", name));
        call.value("value-deserializer").ifPresent(name -> properties.put("value.deserializer", name));
        properties.putAll(ClientSettings.pairs(call.values(pairs)));
        return switch (formatter) {
            case FORMATTERS + "DefaultMessageFormatter" -> new RecordFormat(call, properties);
            case FORMATTERS + "NoOpMessageFormatter" -> null;
            default -> throw call.unsupported("the formatter " + formatter);
        };
    }

    private static void seek(ScriptCall call, PartitionReader reader, TopicPartition partition) {
        String offset =
                call.has("from-beginning") ? "earliest" : call.value("offset").orElseThrow();
        switch (offset.toLowerCase(java.util.Locale.ROOT)) {
            case "earliest" ->
                call.topics().offsets(List.of(partition), Topics.EARLIEST).forEach(reader::seek);
            case "latest" ->
                call.topics().offsets(List.of(partition), Topics.LATEST).forEach(reader::seek);
            default -> {
                if (!offset.matches("\\d{1,18}")) {
                    throw new UsageException("The provided offset value '" + offset
                            + "' is incorrect. Valid values are 'earliest', 'latest', or a non-negative long.");
                }
                reader.seek(partition, Long.parseLong(offset));
            }
        }
    }

    /**
     * Prints records until the maximum is reached, the timeout passes without a record, or the user stops the program.
     */
    private static final class Printer {
        private final ScriptCall call;
        private final RecordFormat format;
        private final Interruption interruption;
        private final int max;
        private final long timeoutMs;
        private int count;

        Printer(ScriptCall call, RecordFormat format, Interruption interruption) {
            this.call = call;
            this.format = format;
            this.interruption = interruption;
            int given = call.number("max-messages").orElse(-1);
            max = given < 0 ? Integer.MAX_VALUE : given;
            timeoutMs = call.number("timeout-ms").filter(ms -> ms >= 0).orElse(Integer.MAX_VALUE);
        }

        void read(Source source) {
            long last = System.nanoTime();
            while (count < max && !interruption.requested()) {
                int before = count;
                source.poll((int) Math.min(WAIT_MS, timeoutMs), this::accept);
                if (call.out().checkError()) {
                    call.streams().err().println("Unable to write to standard out, closing consumer.");
                    return;
                }
                if (count > before) {
                    last = System.nanoTime();
                } else if (System.nanoTime() - last > timeoutMs * 1_000_000) {
                    return;
                }
            }
        }

        private boolean accept(TopicPartition partition, Record record, TimestampType type) {
            if (count == max) {
                return false;
            }
            count++;
            if (format != null) {
                format.print(partition, record, type, call.out());
            }
            return true;
        }
    }
}
