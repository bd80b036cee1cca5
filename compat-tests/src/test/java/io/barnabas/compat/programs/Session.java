package io.barnabas.compat.programs;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.barnabas.compat.cluster.ChildBroker;
import io.barnabas.compat.cluster.OwnKeys;
import io.barnabas.compat.differential.Connection;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;

/**
 * The commands that a user types for one broker, and their output. Variable values are masked, so that the sessions of
 * two brokers can be compared.
 */
final class Session implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Pattern STACK_LINE = Pattern.compile("\\s+(at .*\\)|\\.\\.\\. \\d+ more)");
    /** The programs list states and options in an order that differs from one JVM to the next. */
    private static final Pattern UNORDERED =
            Pattern.compile("(?<=Valid states are: ).*|\\[[a-z-]+\\](, \\[[a-z-]+\\])+");

    private static final Pattern TEMPORARY = Pattern.compile("/\\S*/junit-?\\d+");
    /** The order matters, because the id of a topic looks like that of a member. */
    private static final List<Map.Entry<Pattern, String>> MASKS = List.of(
            Map.entry(Pattern.compile("CreateTime:\\d+"), "CreateTime:T"),
            // kcat names the partition that ended last, which may be any.
            Map.entry(Pattern.compile("(?m): exiting$"), ""),
            Map.entry(Pattern.compile("[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}"), "UUID"),
            Map.entry(Pattern.compile("TopicId: [A-Za-z0-9_-]{22}"), "TopicId: ID"),
            // The id that a member of a consumer group creates for itself.
            Map.entry(Pattern.compile("(?m)(?<=\\s)(?=\\S*[A-Z])(?=\\S*[a-z])[A-Za-z0-9_-]{22}(?=\\s)"), "MEMBER"));

    private final List<ChildBroker> nodes;
    private final boolean ownScripts;
    private final Admin admin;
    private final List<String> steps = new ArrayList<>();

    Session(ChildBroker broker) {
        this(List.of(broker), false);
    }

    /**
     * @param nodes the nodes of one cluster
     * @param ownScripts whether to run Barnabas's own versions of Kafka's scripts, where they exist
     */
    Session(List<ChildBroker> nodes, boolean ownScripts) {
        this.nodes = nodes;
        this.ownScripts = ownScripts;
        admin = Admin.create(Map.of("bootstrap.servers", bootstrapServers()));
    }

    String bootstrapServers() {
        return nodes.stream().map(ChildBroker::bootstrapServers).collect(Collectors.joining(","));
    }

    Admin admin() {
        return admin;
    }

    /** The masked text of every step so far. */
    List<String> steps() {
        return List.copyOf(steps);
    }

    /** Runs a program and records its output. */
    Outcome run(Program program, String... arguments) {
        return feed("", program, arguments);
    }

    /** Runs a program with input and records its output. */
    Outcome feed(String input, Program program, String... arguments) {
        Outcome outcome = unrecorded(input, program, arguments);
        note(program.script() + " " + String.join(" ", arguments), outcome, text -> text);
        return outcome;
    }

    /** Runs a program that prints groups in any order, and records its output. */
    Outcome runUnordered(Program program, String... arguments) {
        Outcome outcome = unrecorded("", program, arguments);
        note(program.script() + " " + String.join(" ", arguments), outcome, Session::sorted);
        return outcome;
    }

    private static String sorted(String text) {
        String[] lines = text.split("\n", -1);
        Arrays.sort(lines);
        return String.join("\n", lines);
    }

    /** Runs a program without recording its output, which differs from run to run. */
    Outcome unrecorded(String input, Program program, String... arguments) {
        List<String> all = new ArrayList<>(List.of("--bootstrap-server", bootstrapServers()));
        all.addAll(Arrays.asList(arguments));
        return ownScripts && OwnScripts.have(program)
                ? OwnScripts.run(program, input, all)
                : InThisJvm.run(program, input, all.toArray(String[]::new));
    }

    /** Runs kcat and records its output. Sorts the lines, because kcat reads partitions in parallel. */
    void kcat(Path folder, String input, String... arguments) throws Exception {
        Path in = Files.writeString(folder.resolve("kcat.in"), input);
        List<String> command = new ArrayList<>(List.of(Kcat.PATH.toString(), "-b", bootstrapServers()));
        command.addAll(Arrays.asList(arguments));
        Outcome outcome = ChildProcess.start(folder, "kcat", in, command).await(PATIENCE);
        note("kcat " + String.join(" ", arguments), outcome, Session::sorted);
    }

    /** Records the result of a call, or its exception. */
    void attempt(String label, Callable<?> call) throws Exception {
        try {
            step(label, String.valueOf(call.call()));
        } catch (ExecutionException e) {
            step(
                    label,
                    e.getCause().getClass().getSimpleName() + ": "
                            + e.getCause().getMessage());
        }
    }

    /**
     * Waits for a condition of the broker's topics, because a broker may show a new topic a moment after its response.
     * In a cluster, also waits until all nodes show the same topics, because the next program may ask any of them.
     */
    void until(Predicate<Admin> condition) throws InterruptedException {
        Waiting.until(
                "the condition is met at " + bootstrapServers(),
                PATIENCE,
                () -> condition.test(admin) && doNodesAgree());
    }

    private boolean doNodesAgree() {
        return nodes.size() == 1
                || nodes.stream()
                                .filter(ChildBroker::isRunning)
                                .map(Session::partitions)
                                .distinct()
                                .count()
                        == 1;
    }

    /** All partitions, with their replicas, as this node shows them. */
    private static Set<String> partitions(ChildBroker node) {
        try (var connection = new Connection(node.port())) {
            var response =
                    (MetadataResponseData) connection.exchange(new MetadataRequestData().setTopics(null), (short) 12);
            return response.topics().stream()
                    .flatMap(topic -> topic.partitions().stream().map(partition -> topic.name() + partition))
                    .collect(Collectors.toSet());
        }
    }

    void untilTopic(String topic, int partitions) throws InterruptedException {
        until(client -> {
            try {
                var described = client.describeTopics(List.of(topic))
                        .allTopicNames()
                        .get(30, TimeUnit.SECONDS)
                        .get(topic);
                return described.partitions().size() == partitions
                        && described.partitions().stream()
                                .allMatch(partition -> partition.leader() != null
                                        && partition.leader().id() >= 0);
            } catch (Exception notYet) {
                return false;
            }
        });
    }

    void untilNoTopic(String topic) throws InterruptedException {
        until(client -> {
            try {
                return !client.listTopics().names().get(30, TimeUnit.SECONDS).contains(topic);
            } catch (Exception notYet) {
                return false;
            }
        });
    }

    @Override
    public void close() {
        admin.close(Duration.ofSeconds(5));
    }

    private void note(String command, Outcome outcome, java.util.function.UnaryOperator<String> order) {
        step(
                "$ " + command,
                order.apply(outcome.out())
                        + (outcome.err().isEmpty() ? "" : "\n-- standard error\n" + order.apply(outcome.err()))
                        + "\n-- exit status " + outcome.status());
    }

    private void step(String label, String text) {
        String masked = withoutAddresses(OwnKeys.strip(text));
        for (var mask : MASKS) {
            masked = mask.getKey().matcher(masked).replaceAll(mask.getValue());
        }
        masked = TEMPORARY.matcher(masked).replaceAll("FOLDER");
        masked = UNORDERED
                .matcher(masked)
                .replaceAll(
                        list -> Stream.of(list.group().split(", ", -1)).sorted().collect(Collectors.joining(", ")));
        StringBuilder kept = new StringBuilder(TEMPORARY.matcher(label).replaceAll("FOLDER")).append('\n');
        for (String line : masked.split("\n")) {
            if (!STACK_LINE.matcher(line).matches()) {
                kept.append(line.stripTrailing()).append('\n');
            }
        }
        steps.add(kept.toString());
    }

    private String withoutAddresses(String text) {
        if (nodes.size() == 1) {
            return text.replace(":" + nodes.get(0).port(), ":PORT");
        }
        String masked = text;
        for (int i = 0; i < nodes.size(); i++) {
            var node = nodes.get(i);
            masked = masked.replace(":" + node.port(), ":PORT-" + (i + 1))
                    .replace(":" + node.controllerPort(), ":CONTROLLER-" + (i + 1))
                    .replace(node.dataDir().toString(), "DATA-" + (i + 1));
        }
        return masked;
    }
}
