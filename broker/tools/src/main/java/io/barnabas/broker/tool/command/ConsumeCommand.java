package io.barnabas.broker.tool.command;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

import io.barnabas.broker.client.GroupMember;
import io.barnabas.broker.client.PartitionReader;
import io.barnabas.broker.client.Topics;
import io.barnabas.broker.tool.terminal.Interruption;
import io.barnabas.protocol.TopicPartition;
import joptsimple.OptionParser;

/** {@code barnabas consume}: prints the records of topics. */
final class ConsumeCommand {
    private static final String FROM = "from";
    private static final String FOLLOW = "follow";
    private static final String GROUP = "group";
    private static final String PARTITION = "partition";
    private static final String MAX = "max";
    private static final String KEYS = "keys";
    private static final String COMMITTED = "committed";
    private static final int WAIT_MS = 250;

    static final Command CONSUME = new Command(
            "consume",
            "TOPIC...",
            "Prints the existing records of topics, each on its own line.",
            ConsumeCommand::options,
            ConsumeCommand::consume);

    private ConsumeCommand() {}

    private static void options(OptionParser parser) {
        Call.json(parser);
        parser.acceptsAll(List.of("f", FOLLOW), "waits for new records until Ctrl-C");
        parser.accepts(FROM, "where to begin, at the beginning if not given: " + Position.HELP)
                .withRequiredArg()
                .describedAs("WHERE");
        parser.accepts(GROUP, "reads as a member of a consumer group, from its committed offsets, and commits new ones")
                .withRequiredArg()
                .describedAs("GROUP");
        parser.accepts(PARTITION, "reads only this partition").withRequiredArg().describedAs("N");
        parser.acceptsAll(List.of("n", MAX), "ends after this many records")
                .withRequiredArg()
                .describedAs("N");
        parser.accepts(KEYS, "prints key, tab, value");
        parser.accepts(COMMITTED, "leaves out records of transactions that are open or were aborted");
    }

    private static void consume(Call call) {
        // The JVM waits until the group has been left and everything is written.
        try (var interruption = new Interruption()) {
            consume(call, interruption);
            call.out().flush();
        }
    }

    private static void consume(Call call, Interruption interruption) {
        var topics = call.topics();
        var reader = new PartitionReader(call.client(), topics, call.has(COMMITTED));
        var printer = new RecordPrinter(
                call.out(), call.wantsJson(), call.has(KEYS), call.number(MAX).orElse(Integer.MAX_VALUE));
        if (call.has(GROUP)) {
            if (call.has(PARTITION) || call.has(FROM)) {
                throw new IllegalArgumentException(
                        "With --group the group decides on partitions and offsets: leave out --partition and --from.");
            }
            for (var topic : call.words()) {
                topics.ready(topic, false);
            }
            try (var member = new GroupMember(
                    call.client(),
                    topics,
                    reader,
                    call.value(GROUP).orElseThrow(),
                    call.words(),
                    null,
                    Topics.EARLIEST,
                    true)) {
                read(call, interruption, reader, member::joined, () -> member.poll(WAIT_MS, printer), printer);
            }
        } else {
            begin(call, reader);
            read(call, interruption, reader, () -> true, () -> reader.poll(WAIT_MS, printer), printer);
        }
    }

    private static void read(
            Call call,
            Interruption interruption,
            PartitionReader reader,
            BooleanSupplier begun,
            Runnable poll,
            RecordPrinter printer) {
        Map<TopicPartition, Long> ends = new HashMap<>();
        while (!interruption.requested() && printer.wantsMore()) {
            if (!call.has(FOLLOW) && begun.getAsBoolean() && atEnd(reader.positions(), ends, call.topics())) {
                return;
            }
            poll.run();
            printer.flush();
        }
    }

    /** Whether the reader has reached the end that each partition had when this method first saw it. */
    private static boolean atEnd(Map<TopicPartition, Long> positions, Map<TopicPartition, Long> ends, Topics topics) {
        var unseen = new ArrayList<>(positions.keySet());
        unseen.removeAll(ends.keySet());
        if (!unseen.isEmpty()) {
            ends.putAll(topics.offsets(unseen, Topics.LATEST));
        }
        return positions.entrySet().stream().allMatch(entry -> entry.getValue() >= ends.get(entry.getKey()));
    }

    private static void begin(Call call, PartitionReader reader) {
        List<TopicPartition> partitions = new ArrayList<>();
        for (var name : call.words()) {
            for (var partition : call.topics().ready(name, false).partitions()) {
                if (call.number(PARTITION).orElse(partition.partitionIndex()) == partition.partitionIndex()) {
                    partitions.add(new TopicPartition(name, partition.partitionIndex()));
                }
            }
        }
        if (partitions.isEmpty()) {
            throw new IllegalArgumentException(
                    "There is no partition " + call.number(PARTITION).orElseThrow() + ".");
        }
        String from = call.value(FROM).orElse("beginning");
        if (Position.isOffset(from)) {
            partitions.forEach(partition -> reader.seek(partition, Long.parseLong(from)));
            return;
        }
        var ends = call.topics().offsets(partitions, Topics.LATEST);
        call.topics()
                .offsets(partitions, Position.time(from))
                .forEach((partition, offset) -> reader.seek(partition, offset < 0 ? ends.get(partition) : offset));
    }
}
