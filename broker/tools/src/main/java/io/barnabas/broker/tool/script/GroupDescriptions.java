package io.barnabas.broker.tool.script;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.GroupDescription;
import io.barnabas.broker.client.Topics;
import io.barnabas.broker.client.admin.GroupOffsets;
import io.barnabas.broker.client.admin.PartitionLeaders;
import io.barnabas.broker.text.TerminalEscapes;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;

/** Prints the output of {@code kafka-consumer-groups.sh --describe}. */
final class GroupDescriptions {
    private static final int LEADER_EPOCH_AT = 3;

    private final ScriptCall call;
    private final Client client;
    private final boolean verbose;

    GroupDescriptions(ScriptCall call) throws IOException {
        this.call = call;
        client = call.client();
        verbose = call.has("verbose");
    }

    void print(List<String> names) {
        Map<String, GroupDescription> groups = new TreeMap<>();
        for (var name : names) {
            try {
                groups.put(name, client.groups().describe(name));
            } catch (ApiException e) {
                throw new ApiException(e.error(), JavaErrors.describe(e));
            }
            requireConsumers(groups.get(name), "");
        }
        for (var group : groups.values()) {
            group.warnings()
                    .forEach(warning -> call.streams().err().println("\nWarning: " + TerminalEscapes.name(warning)));
            if (group.state().equals("Empty")) {
                call.streams().err().println("\nConsumer group '" + group.id() + "' has no active members.");
            } else if (!group.state().equals("Stable")) {
                call.streams().err().println("\nWarning: Consumer group '" + group.id() + "' is rebalancing.");
            }
            if (call.has("members")) {
                printMembers(group);
            } else if (call.has("state")) {
                printState(group);
            } else {
                printOffsets(group);
            }
        }
    }

    /** @param wrapper what Kafka's script prints before the cause */
    static void requireConsumers(GroupDescription group, String wrapper) {
        if (!group.readsTopics()) {
            throw new ApiException(
                    ErrorCode.INCONSISTENT_GROUP_PROTOCOL,
                    wrapper + "java.lang.IllegalArgumentException: GroupId " + TerminalEscapes.name(group.id())
                            + " is not a consumer group (" + TerminalEscapes.name(group.protocolType()) + ").");
        }
    }

    private void printState(GroupDescription group) {
        var broker = client.brokers().stream()
                .filter(candidate -> candidate.nodeId() == group.coordinator())
                .findFirst()
                .orElseThrow();
        String coordinator = broker.host() + ":" + broker.port() + "  (" + broker.nodeId() + ")";
        var columns = verbose
                ? new Columns(
                        new String[] {
                            "GROUP",
                            "COORDINATOR (ID)",
                            "ASSIGNMENT-STRATEGY",
                            "STATE",
                            "GROUP-EPOCH",
                            "TARGET-ASSIGNMENT-EPOCH",
                            "#MEMBERS"
                        },
                        15,
                        25,
                        20,
                        20,
                        15,
                        25,
                        0)
                : new Columns(
                        new String[] {"GROUP", "COORDINATOR (ID)", "ASSIGNMENT-STRATEGY", "STATE", "#MEMBERS"},
                        15,
                        25,
                        20,
                        20,
                        0);
        List<Object> row = new ArrayList<>(List.of(group.id(), coordinator, group.assignor(), group.state()));
        if (verbose) {
            row.add(group.epoch());
            row.add(group.assignmentEpoch());
        }
        row.add(group.members().size());
        columns.row(row.toArray());
        columns.print(call.out());
        call.out().println();
    }

    private void printMembers(GroupDescription group) {
        boolean instances = group.members().stream().anyMatch(member -> member.instanceId() != null);
        boolean mixed = group.members().stream()
                        .map(GroupDescription.Member::upgraded)
                        .distinct()
                        .count()
                > 1;
        List<String> titles = new ArrayList<>(List.of("GROUP", "CONSUMER-ID"));
        List<Integer> widths = new ArrayList<>(List.of(15, 15));
        if (instances) {
            titles.add("GROUP-INSTANCE-ID");
            widths.add(17);
        }
        titles.addAll(List.of("HOST", "CLIENT-ID", "#PARTITIONS"));
        widths.addAll(List.of(15, 15, 15));
        if (verbose) {
            titles.addAll(List.of("CURRENT-EPOCH", "CURRENT-ASSIGNMENT", "TARGET-EPOCH", "TARGET-ASSIGNMENT"));
            widths.addAll(List.of(15, 20, 15, 20));
            if (mixed) {
                titles.add("UPGRADED");
                widths.add(0);
            }
        }
        var columns = new Columns(
                titles.toArray(String[]::new),
                widths.stream().mapToInt(Integer::intValue).toArray());
        for (var member : group.members()) {
            List<Object> row = new ArrayList<>(List.of(group.id(), member.id()));
            if (instances) {
                row.add(member.instanceId());
            }
            row.addAll(List.of(
                    member.host(), member.clientId(), member.assignment().size()));
            if (verbose) {
                row.add(member.epoch());
                row.add(text(member.assignment()));
                row.add(group.assignmentEpoch());
                row.add(text(member.target()));
                if (mixed) {
                    row.add(member.upgraded());
                }
            }
            columns.row(row.toArray());
        }
        columns.print(call.out());
        call.out().println();
    }

    /** "topic:0,1;other:0". */
    private static String text(Collection<TopicPartition> partitions) {
        Map<String, List<String>> topics = new TreeMap<>();
        new TreeSet<>(partitions)
                .forEach(partition -> topics.computeIfAbsent(partition.topic(), name -> new ArrayList<>())
                        .add(String.valueOf(partition.partition())));
        return topics.entrySet().stream()
                .map(topic -> topic.getKey() + ":" + String.join(",", topic.getValue()))
                .collect(Collectors.joining(";"));
    }

    private void printOffsets(GroupDescription group) {
        var committed = new GroupOffsets(client, call.topics(), group.id()).committed();
        var unassigned = new TreeSet<>(committed.keySet());
        var all = new TreeSet<>(committed.keySet());
        group.members().forEach(member -> {
            unassigned.removeAll(member.assignment());
            all.addAll(member.assignment());
        });
        if (all.isEmpty()) {
            return;
        }
        var ends = call.topics().offsets(PartitionLeaders.of(call.topics()).led(all), Topics.LATEST);
        Map<TopicPartition, Long> epochs =
                verbose ? new GroupOffsets(client, call.topics(), group.id()).leaderEpochs() : Map.of();
        List<String> titles = new ArrayList<>(List.of(
                "GROUP",
                "TOPIC",
                "PARTITION",
                "CURRENT-OFFSET",
                "LOG-END-OFFSET",
                "LAG",
                "CONSUMER-ID",
                "HOST",
                "CLIENT-ID"));
        if (verbose) {
            titles.add(LEADER_EPOCH_AT, "LEADER-EPOCH");
        }
        int[] widths = verbose
                ? new int[] {15, 15, 10, 15, 15, 15, 15, 15, 15, 0}
                : new int[] {15, 15, 10, 15, 15, 15, 15, 15, 0};
        var columns = new Columns(titles.toArray(String[]::new), widths);
        BiConsumer<TopicPartition, GroupDescription.Member> print = (partition, member) -> {
            Long offset = committed.get(partition);
            List<Object> row = new ArrayList<>(Arrays.asList(
                    group.id(),
                    partition.topic(),
                    partition.partition(),
                    offset,
                    ends.get(partition),
                    offset == null || !ends.containsKey(partition) ? null : ends.get(partition) - offset,
                    member == null ? null : member.id(),
                    member == null ? null : member.host(),
                    member == null ? null : member.clientId()));
            if (verbose) {
                row.add(LEADER_EPOCH_AT, epochs.get(partition));
            }
            columns.row(row.toArray());
        };
        group.members().stream()
                .sorted(Comparator.comparingInt(member -> -member.assignment().size()))
                .forEach(member ->
                        new TreeSet<>(member.assignment()).forEach(partition -> print.accept(partition, member)));
        unassigned.forEach(partition -> print.accept(partition, null));
        columns.print(call.out());
        call.out().println();
    }
}
