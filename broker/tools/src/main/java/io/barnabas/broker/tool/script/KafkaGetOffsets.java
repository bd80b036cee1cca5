package io.barnabas.broker.tool.script;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

import io.barnabas.broker.client.PartitionAdmin;
import io.barnabas.broker.client.admin.PartitionLeaders;
import io.barnabas.protocol.TopicPartition;
import joptsimple.OptionParser;

/** {@code kafka-get-offsets.sh}: prints the offsets of partitions at a time. */
final class KafkaGetOffsets implements Script {
    /** A topic, and after a colon one partition or a range of which either end may be missing. */
    private static final Pattern RULE = Pattern.compile("([^:,]*)(?::(?:(\\d+)|(\\d*)-(\\d*))?)?");

    private static final Map<String, Long> TIMES = Map.of(
            "latest",
            -1L,
            "earliest",
            -2L,
            "max-timestamp",
            -3L,
            "earliest-local",
            -4L,
            "latest-tiered",
            -5L,
            "earliest-pending-upload",
            -6L);

    @Override
    public void declare(OptionParser parser) {
        ScriptCall.declareServer(parser);
        parser.accepts("topic", "topics as regular expressions; all if not given")
                .withRequiredArg()
                .describedAs("TOPIC,...");
        parser.accepts("partitions", "partitions; all if not given")
                .withRequiredArg()
                .describedAs("N,...");
        parser.accepts("topic-partitions", "topics with their partitions, such as a:1,b:0-3,c")
                .withRequiredArg()
                .describedAs("TOPIC:N,...");
        parser.accepts(
                        "time",
                        "milliseconds since 1970, a date, or latest, earliest, max-timestamp, earliest-local, latest-tiered, earliest-pending-upload")
                .withRequiredArg()
                .describedAs("TIME")
                .defaultsTo("latest");
        parser.accepts("exclude-internal-topics", "leaves out Kafka's internal topics");
    }

    @Override
    public int run(ScriptCall call) throws IOException {
        call.require("bootstrap-server");
        if (call.has("topic-partitions") && (call.has("topic") || call.has("partitions"))) {
            throw new UsageException("--topic-partitions cannot be used with --topic or --partitions");
        }
        long time = time(call.value("time").orElseThrow());
        var wanted = call.has("topic-partitions")
                ? rules(call.value("topic-partitions").orElseThrow())
                : topicsAndPartitions(call);
        call.client();
        var topics = call.topics().all().values();
        topics.removeIf(topic -> topic.isInternal() && call.has("exclude-internal-topics"));
        var partitions = PartitionAdmin.partitionsOf(topics);
        partitions.removeIf(wanted.negate());
        if (partitions.isEmpty()) {
            call.streams().err().println("No partition matches. Check --topic, --partitions and --topic-partitions.");
            return 1;
        }
        var leaders = PartitionLeaders.of(call.topics());
        partitions.stream()
                .filter(partition -> !leaders.isLed(partition))
                .forEach(partition -> call.streams().err().println("Skipping " + partition + ", which has no leader."));
        // In the order of the alphabet, so that partition 10 comes before partition 2.
        var lines = new TreeMap<String, Long>();
        call.topics()
                .offsets(leaders.led(partitions), time)
                .forEach((partition, offset) -> lines.put(partition.topic() + ":" + partition.partition(), offset));
        lines.forEach((partition, offset) -> {
            if (offset >= 0) {
                call.out().println(partition + ":" + offset);
            }
        });
        return 0;
    }

    private static long time(String text) {
        if (TIMES.containsKey(text)) {
            return TIMES.get(text);
        }
        try {
            return text.matches("[-+]?\\d+") ? Long.parseLong(text) : ScriptTimes.parse(text);
        } catch (IllegalArgumentException e) {
            throw new UsageException("Malformed time argument. " + e.getMessage());
        }
    }

    private static Predicate<TopicPartition> topicsAndPartitions(ScriptCall call) {
        var topics = regex(call.value("topic").orElse(".*").replace(',', '|'));
        List<Integer> partitions = new ArrayList<>();
        for (var number : call.value("partitions").orElse("").split(",")) {
            if (!number.isEmpty()) {
                partitions.add(number(number));
            }
        }
        return partition -> topics.matcher(partition.topic()).matches()
                && (partitions.isEmpty() || partitions.contains(partition.partition()));
    }

    private static Predicate<TopicPartition> rules(String text) {
        Predicate<TopicPartition> any = partition -> false;
        for (var rule : text.split(",")) {
            var found = RULE.matcher(rule);
            if (!found.matches()) {
                throw new UsageException("Invalid rule specification: " + rule);
            }
            var topic = regex(found.group(1).isEmpty() ? ".*" : found.group(1));
            var numbers = numbers(found.group(2), found.group(3), found.group(4));
            any = any.or(
                    partition -> topic.matcher(partition.topic()).matches() && numbers.test(partition.partition()));
        }
        return any;
    }

    private static Pattern regex(String text) {
        try {
            return Pattern.compile(text);
        } catch (PatternSyntaxException e) {
            throw new UsageException(text + " is not a regular expression: " + e.getDescription() + ".");
        }
    }

    /** One number, or a range whose end does not belong to it. */
    private static IntPredicate numbers(String only, String from, String to) {
        if (only != null) {
            int wanted = number(only);
            return number -> number == wanted;
        }
        int first = from == null || from.isEmpty() ? 0 : number(from);
        int end = to == null || to.isEmpty() ? Integer.MAX_VALUE : number(to);
        return number -> number >= first && number < end;
    }

    private static int number(String text) {
        try {
            return Integer.parseInt(text);
        } catch (NumberFormatException e) {
            throw new UsageException("A partition is a number, not " + text + ".");
        }
    }
}
