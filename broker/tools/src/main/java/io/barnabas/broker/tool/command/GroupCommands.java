package io.barnabas.broker.tool.command;

import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;

import io.barnabas.broker.client.AnyGroupOffsets;
import io.barnabas.broker.client.AnyGroups;
import io.barnabas.broker.client.GroupDescription;
import io.barnabas.broker.client.OffsetReset;
import io.barnabas.broker.client.PartitionAdmin;
import io.barnabas.broker.client.Topics;
import io.barnabas.broker.text.Spelling;
import io.barnabas.broker.text.Table;
import io.barnabas.broker.text.TerminalEscapes;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.ListGroupsResponse.ListedGroup;
import joptsimple.OptionParser;

/** {@code barnabas group}. */
final class GroupCommands {
    private static final String TO = "to";
    private static final String EXECUTE = "execute";
    private static final String MEMBERS = "members";

    static final List<Command> ALL = List.of(
            new Command(
                    "group list",
                    "",
                    "Lists the groups of every kind, with their protocols.",
                    Call::json,
                    GroupCommands::list),
            new Command(
                    "group describe",
                    "GROUP",
                    "Shows the offset and lag of a group in each partition, and which member reads it.",
                    GroupCommands::describeOptions,
                    GroupCommands::describe),
            new Command(
                    "group reset",
                    "GROUP TOPIC...",
                    "Resets the offsets of a group without members.",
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
        new AnyGroups(call.client())
                .list().stream()
                        .sorted(Comparator.comparing(ListedGroup::groupId))
                        .forEach(group -> table.row(group.groupId(), group.groupState(), AnyGroups.protocol(group)));
        if (table.isEmpty() && !call.wantsJson()) {
            call.streams().err().println("There are no groups yet.");
        } else {
            call.print(table);
        }
    }

    private static GroupDescription existing(Call call, String name) {
        var groups = new AnyGroups(call.client());
        return groups.describe(name).orElseThrow(() -> {
            var names = groups.list().stream().map(ListedGroup::groupId).toList();
            return new ApiException(
                    ErrorCode.GROUP_ID_NOT_FOUND, "There is no group " + name + "." + Spelling.suggestion(name, names));
        });
    }

    private static void describeOptions(OptionParser parser) {
        Call.json(parser);
        parser.accepts(MEMBERS, "shows the members with their partitions or tasks instead");
    }

    private static void describe(Call call) {
        var group = existing(call, call.words().get(0));
        var table = call.has(MEMBERS) ? GroupTables.members(group) : GroupTables.partitions(call, group);
        if (table.isEmpty() && !group.readsTopics()) {
            table = GroupTables.members(group);
        }
        group.warnings().forEach(warning -> call.streams().err().println(Table.visible(warning)));
        if (!call.wantsJson()) {
            int members = group.members().size();
            boolean isOfConsumers = group.readsTopics()
                    && !group.isShareGroup()
                    && !group.type().equals(GroupDescription.STREAMS);
            String kind = isOfConsumers ? "group " : TerminalEscapes.name(group.protocol()) + " group ";
            call.out()
                    .println(kind + TerminalEscapes.name(group.id()) + ", " + group.state() + ", " + members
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
        var topics = call.words().stream().skip(1).map(call.topics()::existing);
        var partitions = new TreeSet<>(PartitionAdmin.partitionsOf(topics.toList()));
        var reset = new OffsetReset(call.topics(), partitions, warning -> {});
        Position.check(
                to,
                call.topics().offsets(partitions, Topics.LATEST),
                call.streams().err()::println);
        var offsets = Position.isOffset(to)
                ? reset.toOffset(Position.offset(to))
                : reset.toTime(Position.time(to, call.client().clock()));
        var group =
                new AnyGroupOffsets(call.client(), call.topics(), call.words().get(0));
        var before = group.current();
        if (call.has(EXECUTE)) {
            group.move(offsets);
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
            call.client().groups().delete(name);
            call.out().println("Deleted group " + name + ".");
        }
    }
}
