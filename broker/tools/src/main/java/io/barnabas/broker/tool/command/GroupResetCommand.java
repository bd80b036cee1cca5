package io.barnabas.broker.tool.command;

import java.util.List;
import java.util.Map;
import java.util.Set;

import io.barnabas.broker.client.Topics;
import io.barnabas.broker.client.admin.AnyGroupOffsets;
import io.barnabas.broker.client.admin.AnyGroups;
import io.barnabas.broker.client.admin.OffsetReset;
import io.barnabas.broker.text.Table;
import io.barnabas.broker.text.TerminalEscapes;
import io.barnabas.protocol.TopicPartition;
import joptsimple.OptionParser;

/** {@code barnabas group reset}. */
final class GroupResetCommand {
    private static final String TO = "to";

    static final Command RESET = Command.changing(
            "group reset",
            "GROUP TOPIC...",
            "Resets or shifts the offsets of a group without members. TOPIC:1 means only partition 1.",
            GroupResetCommand::options,
            GroupResetCommand::run);

    private GroupResetCommand() {}

    private static void options(OptionParser parser) {
        parser.accepts(TO, Position.HELP + ". +N skips N offsets, and -N goes back by N")
                .withRequiredArg()
                .describedAs("WHERE");
        PartitionChoice.declare(parser);
        parser.acceptsAll(
                List.of(Confirmation.YES, "execute"), "changes the offsets; without this option they are only shown");
    }

    private static void run(Call call) {
        String to = call.value(TO)
                .orElseThrow(() -> new IllegalArgumentException("--to is required: it says where the group continues."))
                .strip();
        String name = call.words().get(0);
        var partitions = PartitionChoice.of(
                        call, call.words().subList(1, call.words().size()))
                .partitions();
        var group = new AnyGroupOffsets(call.client(), call.topics(), name);
        var before = group.current();
        var after = to.matches("[+-][0-9]{1,18}")
                ? shifted(call, partitions, before, Long.parseLong(to))
                : at(call, partitions, to);
        if (before.isEmpty() && new AnyGroups(call.client()).describe(name).isEmpty()) {
            call.streams()
                    .err()
                    .println("Warning: The reset creates a new group. " + GroupCommands.missing(call, name));
        }
        if (call.has(Confirmation.YES)) {
            group.move(after);
        }
        var table = new Table("topic", "partition", "before", "after");
        after.forEach((partition, offset) ->
                table.row(partition.topic(), partition.partition(), before.get(partition), offset));
        call.print(table);
        call.out().flush();
        tellEffect(call, before, after);
        Confirmation.askIfMissing(call);
    }

    private static Map<TopicPartition, Long> at(Call call, Set<TopicPartition> partitions, String to) {
        var reset = new OffsetReset(call.topics(), partitions, warning -> {});
        Position.check(
                to,
                call.topics().offsets(partitions, Topics.LATEST),
                call.streams().err()::println);
        return Position.isOffset(to)
                ? reset.toOffset(Position.offset(to))
                : reset.toTime(Position.time(to, call.client().clock()));
    }

    private static Map<TopicPartition, Long> shifted(
            Call call, Set<TopicPartition> partitions, Map<TopicPartition, Long> before, long by) {
        for (var partition : partitions) {
            if (before.get(partition) == null) {
                var group = GroupCommands.existing(call, call.words().get(0));
                throw new IllegalArgumentException("Group " + TerminalEscapes.name(group.id()) + " has no offset in "
                        + partition + " that could be shifted.");
            }
        }
        return new OffsetReset(call.topics(), partitions, call.streams().err()::println).shifted(before, by);
    }

    private static void tellEffect(Call call, Map<TopicPartition, Long> before, Map<TopicPartition, Long> after) {
        var moves = after.keySet().stream()
                .filter(partition -> before.get(partition) != null)
                .map(partition -> after.get(partition) - before.get(partition))
                .toList();
        if (!moves.isEmpty()) {
            call.streams()
                    .err()
                    .println("Offsets to skip: "
                            + moves.stream().mapToLong(by -> Math.max(0, by)).sum() + ". Offsets to read again: "
                            + moves.stream().mapToLong(by -> Math.max(0, -by)).sum() + ".");
        }
    }
}
