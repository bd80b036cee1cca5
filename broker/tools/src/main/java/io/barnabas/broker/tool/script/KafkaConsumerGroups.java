package io.barnabas.broker.tool.script;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.barnabas.broker.text.TerminalEscapes;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import joptsimple.OptionParser;

/**
 * {@code kafka-consumer-groups.sh}. As with Kafka's script, the exit code is 0 even after an error from the cluster.
 */
final class KafkaConsumerGroups implements Script {
    private static final String[] ACTIONS = {
        "list", "describe", "delete", "reset-offsets", "delete-offsets", "validate-regex"
    };
    private static final Map<String, String> STATES = Stream.of(
                    "PreparingRebalance", "CompletingRebalance", "Stable", "Dead", "Empty", "Assigning", "Reconciling")
            .collect(Collectors.toMap(state -> state.toLowerCase(Locale.ROOT), state -> state));

    @Override
    public void declare(OptionParser parser) {
        ScriptCall.declareServer(parser);
        var list = parser.accepts("list", "lists the groups");
        var describe = parser.accepts("describe", "shows the offsets, members or state of groups");
        parser.accepts("delete", "deletes groups");
        parser.accepts("reset-offsets", "changes the offsets of groups without members");
        parser.accepts("delete-offsets", "deletes the offsets of topics");
        parser.accepts("validate-regex", "checks whether a regular expression is valid")
                .withRequiredArg()
                .describedAs("REGEX");
        parser.accepts("group", "a group; may be given several times")
                .withRequiredArg()
                .describedAs("GROUP");
        parser.accepts("all-groups", "all groups");
        parser.accepts("topic", "a topic, or some of its partitions: TOPIC:0,1")
                .withRequiredArg()
                .describedAs("TOPIC");
        parser.accepts("all-topics", "all topics for which the group has offsets");
        parser.accepts("timeout", "how long to wait for the cluster")
                .withRequiredArg()
                .describedAs("MS");
        parser.accepts("members", "shows the members").availableIf(describe);
        parser.accepts("offsets", "shows the offsets (the default)").availableIf(describe);
        parser.accepts("verbose", "shows more").availableIf(describe);
        parser.accepts("state", "shows the state; lists groups in these states")
                .availableIf(describe, list)
                .withOptionalArg()
                .describedAs("STATES");
        parser.accepts("type", "lists the type; lists groups of these types")
                .availableIf(list)
                .withOptionalArg()
                .describedAs("TYPES");
        parser.accepts("dry-run", "only shows the new offsets (the default)");
        parser.accepts("execute", "changes the offsets");
        parser.accepts("export", "prints the new offsets as CSV");
        parser.accepts("to-offset", "moves to this offset").withRequiredArg().describedAs("OFFSET");
        parser.accepts("shift-by", "moves by this number of records")
                .withRequiredArg()
                .describedAs("N");
        parser.accepts("to-datetime", "moves to this time, such as 2026-01-31T12:00:00.000; in UTC if it names no zone")
                .withRequiredArg()
                .describedAs("TIME");
        parser.accepts("by-duration", "moves back by this duration from now, such as PT1H30M or 1h30m")
                .withRequiredArg()
                .describedAs("DURATION");
        parser.accepts("from-file", "takes the offsets from a CSV file")
                .withRequiredArg()
                .describedAs("FILE");
        parser.accepts("to-earliest", "moves to the first record");
        parser.accepts("to-latest", "moves to the end");
        parser.accepts("to-current", "keeps the committed offsets");
    }

    @Override
    public int run(ScriptCall call) throws IOException {
        check(call);
        if (call.has("validate-regex")) {
            validate(call);
            return 0;
        }
        try {
            var settings = ClientSettings.read(call, call.value("command-config"), List.of());
            call.connect(call.number("timeout")
                    .map(ms -> settings.with("default.api.timeout.ms", ms.toString()))
                    .orElse(settings));
            if (call.has("list")) {
                list(call);
            } else if (call.has("describe")) {
                new GroupDescriptions(call).print(groups(call));
            } else if (call.has("delete")) {
                delete(call);
            } else if (call.has("reset-offsets")) {
                new GroupOffsetResets(call).run(groups(call));
            } else {
                deleteOffsets(call);
            }
        } catch (ApiException e) {
            error(call, "Executing consumer group command failed due to " + e.getMessage());
            call.explain(e.error());
        } catch (IllegalArgumentException e) {
            throw new UsageException(e.getMessage());
        }
        return 0;
    }

    static void error(ScriptCall call, String sentence) {
        call.out().println("\nError: " + sentence);
    }

    private static void check(ScriptCall call) {
        if (!call.has("validate-regex")) {
            call.require("bootstrap-server");
        }
        if (Arrays.stream(ACTIONS).filter(call::has).count() != 1) {
            throw new UsageException("Command must include exactly one action: --" + String.join(", --", ACTIONS));
        }
        for (var action : List.of("describe", "delete", "reset-offsets")) {
            if (call.has(action) && !call.has("group") && !call.has("all-groups")) {
                throw new UsageException("Option [" + action + "] takes one of these options: [group], [all-groups]");
            }
        }
        if (call.has("describe")) {
            if (Stream.of("members", "offsets", "state").filter(call::has).count() > 1) {
                throw new UsageException(
                        "Option [describe] takes at most one of these options: [members], [offsets], [state]");
            }
            if (call.value("state").isPresent()) {
                throw new UsageException("Option [describe] does not take a value for [state]");
            }
        }
        if (call.has("delete") && call.has("topic")) {
            throw new UsageException("To delete the offsets of a topic, use --delete-offsets.");
        }
        if (call.has("delete-offsets") && !(call.has("group") && call.has("topic"))) {
            throw new UsageException("Option [delete-offsets] takes the following options: [group], [topic]");
        }
        if (call.has("reset-offsets")) {
            GroupOffsetResets.check(call);
        }
        call.exclude("group", "all-groups", "list");
        call.exclude("topic", "list", "describe");
    }

    private static void validate(ScriptCall call) {
        String regex = call.value("validate-regex").orElseThrow();
        try {
            Pattern.compile(regex);
            call.out().println("The regular expression `" + regex + "` is valid.");
        } catch (PatternSyntaxException e) {
            call.out().println("The regular expression `" + regex + "` is invalid: " + e.getDescription() + ".");
        }
    }

    private static List<String> groups(ScriptCall call) throws IOException {
        return call.has("all-groups")
                ? call.client().groups().list(Set.of(), Set.of()).stream()
                        .map(group -> group.groupId())
                        .toList()
                : call.values("group");
    }

    private static void list(ScriptCall call) throws IOException {
        var states = choice(call, "state", STATES);
        var types = choice(call, "type", Map.of("classic", "classic", "consumer", "consumer"));
        var groups = call.client().groups().list(states, types);
        if (!call.has("state") && !call.has("type")) {
            groups.forEach(group -> call.out().println(TerminalEscapes.name(group.groupId())));
            return;
        }
        int width = groups.stream().mapToInt(group -> group.groupId().length()).reduce(15, Math::max);
        String format = "%-" + (width + 10) + "s" + (call.has("type") ? " %-20s" : "%s")
                + (call.has("state") ? " %-20s" : "%s") + "%n";
        call.out().printf(format, "GROUP", call.has("type") ? "TYPE" : "", call.has("state") ? "STATE" : "");
        for (var group : groups) {
            String type = group.groupType().isEmpty()
                    ? "Unknown"
                    : group.groupType().substring(0, 1).toUpperCase(Locale.ROOT)
                            + group.groupType().substring(1);
            call.out()
                    .printf(
                            format,
                            TerminalEscapes.name(group.groupId()),
                            call.has("type") ? type : "",
                            call.has("state") ? group.groupState() : "");
        }
    }

    /** Parses an option that takes a list. Returns its values in Kafka's spelling; empty if the option is missing. */
    private static Set<String> choice(ScriptCall call, String option, Map<String, String> valid) {
        Set<String> chosen = new TreeSet<>();
        String text = call.value(option).orElse("");
        for (var word : text.isEmpty() ? new String[0] : text.split(",")) {
            String known = valid.get(word.trim().toLowerCase(Locale.ROOT));
            if (known == null) {
                throw new UsageException("Invalid " + option + "s list '" + text + "'. Valid " + option + "s are: "
                        + String.join(", ", valid.values()));
            }
            chosen.add(known);
        }
        return chosen;
    }

    private static void delete(ScriptCall call) throws IOException {
        var admin = call.client().groups();
        List<String> deleted = new ArrayList<>();
        Map<String, ApiException> failed = new LinkedHashMap<>();
        for (var group : groups(call)) {
            try {
                admin.delete(group);
                deleted.add("'" + group + "'");
            } catch (ApiException e) {
                failed.put(group, e);
                call.explain(e.error());
            }
        }
        if (failed.isEmpty()) {
            call.out()
                    .println("Deletion of requested consumer groups (" + String.join(", ", deleted)
                            + ") was successful.");
            return;
        }
        error(call, "Deletion of some consumer groups failed:");
        failed.forEach((group, e) ->
                call.out().println("* Group '" + group + "' could not be deleted due to: " + JavaErrors.describe(e)));
        if (!deleted.isEmpty()) {
            call.out().println("\nThese consumer groups were deleted successfully: " + String.join(", ", deleted));
        }
    }

    private static void deleteOffsets(ScriptCall call) throws IOException {
        String group = call.value("group").orElseThrow();
        Map<TopicPartition, String> problems = new TreeMap<>();
        Collection<TopicPartition> partitions = new TreeSet<>();
        for (var topic : call.values("topic")) {
            try {
                partitions.addAll(GroupOffsetResets.partitions(call, topic));
            } catch (ApiException e) {
                problems.put(new TopicPartition(topic, -1), JavaErrors.describe(e.error()));
            }
        }
        ErrorCode whole = ErrorCode.NONE;
        try {
            for (var outcome :
                    call.client().groups().deleteOffsets(group, partitions).entrySet()) {
                var error = outcome.getValue();
                whole = whole == ErrorCode.NONE ? error : whole;
                problems.put(outcome.getKey(), error == ErrorCode.NONE ? null : JavaErrors.describe(error));
            }
        } catch (ApiException e) {
            whole = e.error();
            partitions.forEach(partition -> problems.put(partition, JavaErrors.describe(e.error())));
        }
        call.explain(whole);
        switch (whole) {
            case NONE -> call.out().println("Request succeeded for deleting offsets from group " + group + ".");
            case GROUP_SUBSCRIBED_TO_TOPIC, TOPIC_AUTHORIZATION_FAILED, UNKNOWN_TOPIC_OR_PARTITION ->
                error(call, "Encountered some partition-level error, see the follow-up details.");
            default -> error(call, whole.message());
        }
        var columns = new Columns(new String[] {"TOPIC", "PARTITION", "STATUS"}, 15, 10, -15);
        problems.forEach((partition, problem) -> columns.row(
                partition.topic(),
                partition.partition() < 0 ? null : partition.partition(),
                problem == null ? "Successful" : "Error: " + problem));
        columns.print(call.out());
        call.out().println();
    }
}
