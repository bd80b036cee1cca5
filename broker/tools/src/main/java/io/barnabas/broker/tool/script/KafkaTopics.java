package io.barnabas.broker.tool.script;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.barnabas.broker.client.admin.TopicAdmin;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.MetadataResponse.MetadataResponseTopic;
import joptsimple.OptionException;
import joptsimple.OptionParser;

/** {@code kafka-topics.sh}. */
final class KafkaTopics implements Script {
    private static final String[] ACTIONS = {"create", "list", "alter", "describe", "delete"};
    private static final String[] REPORTS = {
        "under-replicated-partitions", "unavailable-partitions", "under-min-isr-partitions", "at-min-isr-partitions"
    };

    @Override
    public void declare(OptionParser parser) {
        ScriptCall.declareServer(parser);
        parser.accepts("list", "lists topics");
        parser.accepts("create", "creates a topic");
        parser.accepts("delete", "deletes topics");
        parser.accepts("alter", "gives topics more partitions");
        parser.accepts("describe", "shows the partitions and settings of topics");
        parser.accepts("topic", "the topic; unless it is created, also a regular expression")
                .withRequiredArg()
                .describedAs("TOPIC");
        parser.accepts("topic-id", "the topic to describe").withRequiredArg().describedAs("ID");
        parser.accepts("config", "a setting of the new topic; may be given several times")
                .withRequiredArg()
                .describedAs("KEY=VALUE");
        parser.accepts("delete-config", "is not supported any more")
                .withRequiredArg()
                .describedAs("KEY");
        parser.accepts("partitions", "how many partitions").withRequiredArg().describedAs("N");
        parser.accepts("replication-factor", "how many replicas")
                .withRequiredArg()
                .describedAs("N");
        parser.accepts("replica-assignment", "the brokers of each partition: 1:2,2:3 puts the first on 1 and 2")
                .withRequiredArg()
                .describedAs("BROKERS");
        parser.accepts("under-replicated-partitions", "describes only partitions with replicas that are not in sync");
        parser.accepts("unavailable-partitions", "describes only partitions without a running leader");
        parser.accepts(
                "under-min-isr-partitions",
                "describes only partitions with fewer in-sync replicas than min.insync.replicas");
        parser.accepts("at-min-isr-partitions", "describes only partitions with exactly min.insync.replicas in sync");
        parser.accepts("topics-with-overrides", "describes only topics with settings of their own");
        parser.accepts("if-exists", "does nothing if the topic does not exist");
        parser.accepts("if-not-exists", "does nothing if the topic exists");
        parser.accepts("exclude-internal", "leaves out Kafka's internal topics");
        parser.accepts("partition-size-limit-per-response", "has no effect on the output")
                .withRequiredArg()
                .describedAs("N");
    }

    @Override
    public int run(ScriptCall call) throws IOException {
        check(call);
        if (call.has("delete-config")) {
            call.streams().err().println("--delete-config has no effect since Kafka 4.0; use kafka-configs.sh.");
        }
        try {
            if (call.has("create")) {
                create(call);
            } else if (call.has("list")) {
                call.client();
                call.out()
                        .println(String.join(
                                "\n",
                                topics(call).stream()
                                        .map(MetadataResponseTopic::name)
                                        .toList()));
            } else if (call.has("describe")) {
                new TopicDescriptions(call).print(toDescribe(call));
            } else if (call.has("alter")) {
                grow(call);
            } else {
                var admin = new TopicAdmin(call.client());
                existing(call).forEach(topic -> admin.delete(topic.name()));
            }
            return 0;
        } catch (ApiException | IllegalArgumentException | OptionException e) {
            call.out().println("Error while executing topic command : " + e.getMessage());
            if (e instanceof ApiException refusal) {
                call.explain(refusal.error());
            }
            return 1;
        }
    }

    private static void check(ScriptCall call) {
        if (Arrays.stream(ACTIONS).filter(call::has).count() != 1) {
            throw new UsageException(
                    "Command must include exactly one action: --list, --describe, --create, --alter or --delete");
        }
        if (!call.has("bootstrap-server")) {
            throw new UsageException("--bootstrap-server must be specified");
        }
        if (call.has("describe") && call.has("if-exists") && !call.has("topic") && !call.has("topic-id")) {
            throw new UsageException("--topic or --topic-id is required to describe a topic");
        }
        if (!call.has("list") && !call.has("describe")) {
            call.require("topic");
        }
        if (call.has("alter")) {
            call.exclude("config", "alter");
            call.require("partitions");
        }
        allow(call, "config", "create");
        allow(call, "partitions", "alter", "create");
        allow(call, "replication-factor", "create");
        allow(call, "replica-assignment", "alter", "create");
        if (call.has("create")) {
            call.exclude("replica-assignment", "partitions", "replication-factor");
        }
        for (var report : REPORTS) {
            allow(call, report, "describe");
            call.exclude(report, "topics-with-overrides");
        }
        allow(call, "topics-with-overrides", "describe");
        allow(call, "if-exists", "alter", "delete", "describe");
        allow(call, "if-not-exists", "create");
        allow(call, "exclude-internal", "list", "describe");
    }

    private static void allow(ScriptCall call, String option, String... actions) {
        call.exclude(
                option,
                Stream.of(ACTIONS)
                        .filter(action -> !List.of(actions).contains(action))
                        .toArray(String[]::new));
    }

    /** Topics that match {@code --topic}, a list of regular expressions, in the order of their names. */
    private static List<MetadataResponseTopic> topics(ScriptCall call) {
        var pattern = call.value("topic")
                .map(text -> Pattern.compile(
                        text.trim().replace(',', '|').replace(" ", "").replaceAll("^[\"']+|[\"']+$", "")));
        return call.topics().all().values().stream()
                .filter(topic ->
                        pattern.isEmpty() || pattern.get().matcher(topic.name()).matches())
                .filter(topic -> !topic.isInternal() || !call.has("exclude-internal"))
                .toList();
    }

    private static List<MetadataResponseTopic> existing(ScriptCall call) {
        var topics = topics(call);
        String topic = call.value("topic").orElse("");
        if (topics.isEmpty() && !topic.isEmpty() && !call.has("if-exists")) {
            throw new IllegalArgumentException("Topic '" + topic + "' does not exist as expected");
        }
        return topics;
    }

    private static List<MetadataResponseTopic> toDescribe(ScriptCall call) throws IOException {
        call.client();
        var id = call.value("topic-id").map(Uuid::parse).filter(given -> !given.equals(Uuid.ZERO));
        if (id.isEmpty()) {
            return existing(call);
        }
        var topics = call.topics().all().values().stream()
                .filter(topic -> topic.topicId().equals(id.get()))
                .toList();
        if (topics.isEmpty() && !call.has("if-exists")) {
            throw new IllegalArgumentException("TopicId '" + id.get() + "' does not exist as expected");
        }
        return topics;
    }

    private static void create(ScriptCall call) throws IOException {
        String name = call.value("topic").orElseThrow();
        var configs = configs(call);
        if (name.contains(".") || name.contains("_")) {
            call.out()
                    .println(
                            "WARNING: Due to limitations in metric names, topics with a period ('.') or underscore ('_')"
                                    + " could collide. To avoid issues it is best to use either, but not both.");
        }
        int replicas = call.number("replication-factor").orElse(TopicAdmin.DEFAULT);
        if (call.has("replication-factor") && (replicas < 1 || replicas > Short.MAX_VALUE)) {
            throw new IllegalArgumentException(
                    "The replication factor must be between 1 and " + Short.MAX_VALUE + " inclusive");
        }
        int partitions = call.number("partitions").orElse(TopicAdmin.DEFAULT);
        if (call.has("partitions") && partitions < 1) {
            throw new IllegalArgumentException("The partitions must be greater than 0");
        }
        try {
            new TopicAdmin(call.client()).create(name, partitions, replicas, assignment(call), configs);
            call.out().println("Created topic " + name + ".");
        } catch (ApiException e) {
            if (e.error() != ErrorCode.TOPIC_ALREADY_EXISTS || !call.has("if-not-exists")) {
                throw e;
            }
        }
    }

    private static Map<String, String> configs(ScriptCall call) {
        Map<String, String> configs = new LinkedHashMap<>();
        for (var config : call.values("config")) {
            String[] pair = config.split("\\s*=\\s*");
            if (pair.length != 2) {
                throw new IllegalArgumentException("requirement failed: Invalid topic config: all configs to be added"
                        + " must be in the format \"key=val\".");
            }
            configs.put(pair[0].trim(), pair[1].trim());
        }
        return configs;
    }

    private static List<List<Integer>> assignment(ScriptCall call) {
        List<List<Integer>> assignment = new ArrayList<>();
        String text = call.value("replica-assignment").orElse("");
        for (var partition : text.isEmpty() ? new String[0] : text.split(",")) {
            var brokers = Arrays.stream(partition.split(":"))
                    .map(String::trim)
                    .map(Integer::valueOf)
                    .toList();
            var twice = brokers.stream()
                    .filter(broker -> brokers.indexOf(broker) != brokers.lastIndexOf(broker))
                    .distinct()
                    .map(String::valueOf)
                    .toList();
            if (!twice.isEmpty()) {
                throw new IllegalArgumentException(
                        "Partition replica lists may not contain duplicate entries: " + String.join(",", twice));
            }
            if (!assignment.isEmpty() && assignment.get(0).size() != brokers.size()) {
                throw new IllegalArgumentException(
                        "Partition " + assignment.size() + " has different replication factor: " + brokers);
            }
            assignment.add(brokers);
        }
        return assignment;
    }

    private static void grow(ScriptCall call) throws IOException {
        var admin = new TopicAdmin(call.client());
        int partitions = call.number("partitions").orElseThrow();
        var assignment = assignment(call);
        for (var topic : existing(call)) {
            int present = Math.min(topic.partitions().size(), assignment.size());
            admin.grow(topic.name(), partitions, assignment.subList(present, assignment.size()));
        }
    }
}
