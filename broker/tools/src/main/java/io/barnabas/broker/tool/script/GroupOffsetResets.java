package io.barnabas.broker.tool.script;

import java.io.IOException;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.IntStream;

import io.barnabas.broker.client.Topics;
import io.barnabas.broker.client.admin.GroupOffsets;
import io.barnabas.broker.client.admin.OffsetReset;
import io.barnabas.broker.tool.terminal.EscapingStream;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;

/** {@code kafka-consumer-groups.sh --reset-offsets}. */
final class GroupOffsetResets {
    private static final String[] TARGETS = {
        "to-offset", "shift-by", "to-datetime", "by-duration", "to-earliest", "to-latest", "to-current", "from-file"
    };

    private final ScriptCall call;
    private Map<String, Map<TopicPartition, Long>> fromFile = Map.of();

    GroupOffsetResets(ScriptCall call) {
        this.call = call;
    }

    static void check(ScriptCall call) {
        if (call.has("dry-run") && call.has("execute")) {
            throw new UsageException("Option [reset-offsets] only accepts one of [execute] and [dry-run]");
        }
        if (!call.has("dry-run") && !call.has("execute")) {
            call.streams().err().println("WARN: Nothing is changed without --execute.");
        }
        for (var target : TARGETS) {
            call.exclude(
                    target,
                    Arrays.stream(TARGETS)
                            .filter(other -> !other.equals(target))
                            .toArray(String[]::new));
        }
    }

    /** Reads "TOPIC" or "TOPIC:0,1". */
    static List<TopicPartition> partitions(ScriptCall call, String text) {
        if (!text.contains(":")) {
            var topic = call.topics().all().get(text);
            if (topic == null) {
                throw new ApiException(
                        ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.message());
            }
            return IntStream.range(0, topic.partitions().size())
                    .mapToObj(partition -> new TopicPartition(text, partition))
                    .toList();
        }
        String[] parts = text.split(":");
        if (parts.length != 2) {
            throw new UsageException("Invalid topic arg '" + text + "', expected topic name and partitions");
        }
        return Arrays.stream(parts[1].split(","))
                .map(partition -> {
                    if (!partition.matches("-?\\d{1,9}")) {
                        throw new UsageException(
                                "Invalid partition '" + partition + "' specified in topic arg '" + text + "''");
                    }
                    return new TopicPartition(parts[0], Integer.parseInt(partition));
                })
                .toList();
    }

    void run(List<String> groups) throws IOException {
        var onlyGroup = Optional.of(call.values("group"))
                .filter(named -> named.size() == 1)
                .map(named -> named.get(0));
        if (call.has("from-file")) {
            fromFile = OffsetsCsv.read(first("from-file"), onlyGroup);
        }
        Map<String, Map<TopicPartition, Long>> plans = new HashMap<>();
        for (var group : groups) {
            String state = state(group);
            if (!state.equals("Empty") && !state.equals("Dead")) {
                KafkaConsumerGroups.error(
                        call,
                        "Assignments can only be reset if the group '" + group
                                + "' is inactive, but the current state is " + state + ".");
                plans.put(group, Map.of());
                continue;
            }
            var offsets = new GroupOffsets(call.client(), call.topics(), group);
            var plan = plan(group, offsets);
            if (call.has("execute") && !plan.isEmpty()) {
                commit(offsets, plan);
            }
            plans.put(group, plan);
        }
        if (call.has("export")) {
            OffsetsCsv.write(plans, onlyGroup.isEmpty(), EscapingStream.forExport(call.out()));
        } else {
            var columns = new Columns(new String[] {"GROUP", "TOPIC", "PARTITION", "NEW-OFFSET"}, 15, 15, 10, 0);
            plans.forEach((group, plan) -> plan.forEach(
                    (partition, offset) -> columns.row(group, partition.topic(), partition.partition(), offset)));
            if (!plans.isEmpty()) {
                columns.print(call.out());
            }
        }
        call.out().println();
    }

    private static void commit(GroupOffsets offsets, Map<TopicPartition, Long> plan) {
        try {
            offsets.commit(plan);
        } catch (ApiException e) {
            // Share groups and streams groups are described as missing, so only the commit finds them.
            throw e.error() == ErrorCode.GROUP_ID_NOT_FOUND || e.error() == ErrorCode.UNKNOWN_MEMBER_ID
                    ? new ApiException(
                            e.error(), "Failed altering group offsets for the following partitions: " + plan.keySet())
                    : e;
        }
    }

    private String state(String group) throws IOException {
        try {
            var described = call.client().groups().describe(group);
            GroupDescriptions.requireConsumers(described, "java.util.concurrent.ExecutionException: ");
            return described.state();
        } catch (ApiException e) {
            if (e.error() == ErrorCode.GROUP_ID_NOT_FOUND) {
                return "Dead";
            }
            throw e;
        }
    }

    private Map<TopicPartition, Long> plan(String group, GroupOffsets offsets) throws IOException {
        Collection<TopicPartition> partitions = new TreeSet<>();
        if (call.has("all-topics")) {
            partitions.addAll(offsets.committed().keySet());
        } else if (call.has("topic")) {
            call.values("topic").forEach(topic -> partitions.addAll(partitions(call, topic)));
        } else if (!call.has("from-file")) {
            throw new UsageException("One of the reset scopes should be defined: --all-topics, --topic.");
        }
        var wanted = fromFile.getOrDefault(group, Map.of());
        partitions.addAll(wanted.keySet());
        var reset = new OffsetReset(call.topics(), partitions, call.streams().err()::println);
        if (call.has("to-offset")) {
            return reset.toOffset(wholeNumber("to-offset"));
        } else if (call.has("to-earliest")) {
            return reset.toTime(Topics.EARLIEST);
        } else if (call.has("to-latest")) {
            return reset.toTime(Topics.LATEST);
        } else if (call.has("shift-by")) {
            return reset.shifted(offsets.committed(), wholeNumber("shift-by"));
        } else if (call.has("to-datetime")) {
            return toTime(reset, partitions, dateTime(first("to-datetime")));
        } else if (call.has("by-duration")) {
            return toTime(reset, partitions, time(first("by-duration"), "Text cannot be parsed to a Duration"));
        } else if (call.has("from-file")) {
            if (wanted.isEmpty()) {
                KafkaConsumerGroups.error(call, "No reset plan for group " + group + " found.");
            }
            return reset.within(wanted);
        } else if (call.has("to-current")) {
            return reset.toCurrent(offsets.committed());
        }
        throw new UsageException("Option '[reset-offsets]' requires one of the following scenarios: ["
                + String.join("], [", TARGETS) + "]");
    }

    private Map<TopicPartition, Long> toTime(OffsetReset reset, Collection<TopicPartition> partitions, long time) {
        call.topics().offsets(partitions, time).forEach((partition, offset) -> {
            if (offset < 0) {
                call.out()
                        .println("\nWarn: Partition " + partition.partition() + " from topic " + partition.topic()
                                + " is empty. Falling back to latest known offset.");
            }
        });
        return reset.toTime(time);
    }

    private long wholeNumber(String option) {
        String text = first(option);
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException e) {
            throw new UsageException("Cannot parse argument '" + text + "' of option " + option);
        }
    }

    /** Of several values, Kafka's script takes the first. */
    private String first(String option) {
        return call.values(option).get(0);
    }

    private long dateTime(String text) {
        return time(
                text,
                "java.text.ParseException: "
                        + (text.contains("T")
                                ? "Unparseable date: \"" + text + (text.matches(".*T.*[-+Z].*") ? "\"" : "Z\"")
                                : "Error parsing timestamp. It does not contain a 'T' according to ISO8601 format"));
    }

    /** Reads a time. For a bad one, the standard output gets Kafka's complaint, and the standard error the cause. */
    private long time(String text, String complaint) {
        try {
            return ScriptTimes.parse(text);
        } catch (IllegalArgumentException e) {
            call.streams().err().println(e.getMessage());
            throw new ApiException(ErrorCode.INVALID_REQUEST, complaint);
        }
    }
}
