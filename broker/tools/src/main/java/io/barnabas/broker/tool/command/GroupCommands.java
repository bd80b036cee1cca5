package io.barnabas.broker.tool.command;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

import io.barnabas.broker.client.GroupAdmin;
import io.barnabas.broker.client.GroupDescription;
import io.barnabas.broker.client.GroupOffsets;
import io.barnabas.broker.client.OffsetReset;
import io.barnabas.broker.client.PartitionLeaders;
import io.barnabas.broker.client.Topics;
import io.barnabas.broker.text.Escapes;
import io.barnabas.broker.text.Spelling;
import io.barnabas.broker.text.Table;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.ListGroupsResponse.ListedGroup;
import joptsimple.OptionParser;

/** {@code barnabas group}. */
final class GroupCommands {
    private static final String TO = "to";
    private static final String EXECUTE = "execute";

    static final List<Command> ALL = List.of(
            new Command("group list", "", "Lists the consumer groups.", Call::json, GroupCommands::list),
            new Command(
                    "group describe",
                    "GROUP",
                    "Shows the offset and lag of a group in each partition, and which member reads it.",
                    Call::json,
                    GroupCommands::describe),
            new Command(
                    "group reset",
                    "GROUP TOPIC...",
                    "Moves a group without members to another position in topics.",
                    GroupCommands::resetOptions,
                    GroupCommands::reset),
            new Command(
                    "group delete",
                    "GROUP...",
                    "Deletes groups with their offsets.",
                    parser -> {},
                    GroupCommands::delete),
            RebalancesCommand.REBALANCES);

    private GroupCommands() {}

    private static void list(Call call) {
        var table = new Table("group", "state", "protocol");
        new GroupAdmin(call.client())
                .list(Set.of(), Set.of()).stream()
                        .sorted((one, other) -> one.groupId().compareTo(other.groupId()))
                        .forEach(group -> table.row(group.groupId(), group.groupState(), group.groupType()));
        if (table.isEmpty() && !call.wantsJson()) {
            call.streams().err().println("There are no groups yet.");
        } else {
            call.print(table);
        }
    }

    private static GroupDescription existing(Call call, String name) {
        var admin = new GroupAdmin(call.client());
        try {
            return admin.describe(name);
        } catch (ApiException e) {
            if (e.error() != ErrorCode.GROUP_ID_NOT_FOUND) {
                throw e;
            }
            var names = admin.list(Set.of(), Set.of()).stream()
                    .map(ListedGroup::groupId)
                    .toList();
            throw new ApiException(e.error(), "There is no group " + name + "." + Spelling.suggestion(name, names));
        }
    }

    private static void describe(Call call) {
        var group = existing(call, call.words().get(0));
        var committed = new GroupOffsets(call.client(), call.topics(), group.id()).committed();
        Map<TopicPartition, GroupDescription.Member> readers = new HashMap<>();
        group.members().forEach(member -> member.assignment().forEach(partition -> readers.put(partition, member)));
        var partitions = new TreeSet<>(committed.keySet());
        partitions.addAll(readers.keySet());
        var ends = call.topics().offsets(PartitionLeaders.of(call.topics()).led(partitions), Topics.LATEST);
        var table = new Table("topic", "partition", "committed", "end", "lag", "client", "host");
        for (var partition : partitions) {
            Long offset = committed.get(partition);
            var reader = readers.get(partition);
            table.row(
                    partition.topic(),
                    partition.partition(),
                    offset,
                    ends.get(partition),
                    offset == null || !ends.containsKey(partition) ? null : ends.get(partition) - offset,
                    reader == null ? null : reader.clientId(),
                    reader == null ? null : reader.host());
        }
        if (!call.wantsJson()) {
            int members = group.members().size();
            call.out()
                    .println("group " + Escapes.name(group.id()) + ", " + group.state() + ", " + members
                            + (members == 1 ? " member" : " members") + ", coordinated by broker " + group.coordinator()
                            + "\n");
        }
        call.print(table);
    }

    private static void resetOptions(OptionParser parser) {
        parser.accepts(TO, Position.HELP).withRequiredArg().describedAs("WHERE");
        parser.accepts(EXECUTE, "changes the offsets; without this option they are only shown");
    }

    private static void reset(Call call) {
        String to = call.value(TO)
                .orElseThrow(() ->
                        new IllegalArgumentException("--to is required: it says where" + " the group continues."));
        var partitions = new TreeSet<TopicPartition>();
        for (var name : call.words().subList(1, call.words().size())) {
            call.topics()
                    .existing(name)
                    .partitions()
                    .forEach(partition -> partitions.add(new TopicPartition(name, partition.partitionIndex())));
        }
        var reset = new OffsetReset(call.topics(), partitions, warning -> {});
        Position.check(
                to,
                call.topics().offsets(partitions, Topics.LATEST),
                call.streams().err()::println);
        var offsets = Position.isOffset(to) ? reset.toOffset(Position.offset(to)) : reset.toTime(Position.time(to));
        var group = new GroupOffsets(call.client(), call.topics(), call.words().get(0));
        var before = group.committed();
        if (call.has(EXECUTE)) {
            try {
                group.commit(offsets);
            } catch (ApiException e) {
                throw e.error() == ErrorCode.UNKNOWN_MEMBER_ID
                        ? new ApiException(e.error(), "The group has members. Stop them first.")
                        : e;
            }
        }
        var table = new Table("topic", "partition", "before", "after");
        offsets.forEach((partition, offset) ->
                table.row(partition.topic(), partition.partition(), before.get(partition), offset));
        call.print(table);
        if (!call.has(EXECUTE)) {
            call.out().flush();
            call.streams().err().println("Nothing was changed: add --execute to do it.");
        }
    }

    private static void delete(Call call) {
        for (var name : call.words()) {
            existing(call, name);
            new GroupAdmin(call.client()).delete(name);
            call.out().println("Deleted group " + name + ".");
        }
    }
}
