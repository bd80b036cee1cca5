package io.barnabas.broker.web;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.PartitionAdmin;
import io.barnabas.broker.client.Topics;
import io.barnabas.broker.client.admin.AnyGroupOffsets;
import io.barnabas.broker.client.admin.OffsetReset;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;

/** Resets and deletes the offsets of a group in one topic. */
final class OffsetActions {
    private OffsetActions() {}

    /**
     * Changes nothing. The parameter {@code to} is beginning, end, offset or time, with the number in {@code at}, or
     * shift, with the number in {@code shift}; without it, only the present offsets are told. {@code partition} limits
     * the preview to one. Offsets are texts, because JavaScript rounds large numbers.
     */
    static Object preview(Parameters parameters, Client client) {
        var topics = new Topics(client);
        var partitions = new TreeSet<>(PartitionAdmin.partitionsOf(List.of(topics.existing(parameters.text("topic")))));
        if (parameters.filled("partition").isPresent()) {
            long only = parameters.number("partition", partitions.size() - 1);
            partitions.removeIf(each -> each.partition() != only);
        }
        var before = new AnyGroupOffsets(client, topics, parameters.text("group")).current();
        var warnings = new ArrayList<String>();
        var after = parameters
                .filled("to")
                .map(to -> {
                    var reset = new OffsetReset(topics, partitions, warnings::add);
                    return switch (to) {
                        case "beginning" -> reset.toTime(Topics.EARLIEST);
                        case "end" -> reset.toTime(Topics.LATEST);
                        case "offset" -> reset.toOffset(parameters.number("at", Long.MAX_VALUE));
                        case "time" -> reset.toTime(parameters.number("at", Long.MAX_VALUE));
                        case "shift" -> reset.shifted(before, shift(parameters.text("shift")));
                        default ->
                            throw new IllegalArgumentException(
                                    "The parameter to must be beginning, end, offset, time or shift.");
                    };
                })
                .orElse(Map.of());
        var rows = partitions.stream()
                .map(partition -> Answer.of(
                        "partition", partition.partition(),
                        "before", Objects.toString(before.get(partition), null),
                        "after", Objects.toString(after.get(partition), null)));
        return Answer.of("partitions", rows.toList(), "warnings", warnings);
    }

    private static long shift(String text) {
        if (!text.matches("[+-]?\\d{1,18}")) {
            throw new IllegalArgumentException(
                    "The shift must be a whole number of up to 18 digits, such as 1 or -10.");
        }
        return Long.parseLong(text);
    }

    /** Takes the lines PARTITION=OFFSET of the preview, so that it does what was shown although the topic has grown. */
    static String reset(Parameters form, Client client) {
        Map<TopicPartition, Long> offsets = new TreeMap<>();
        for (var pair : form.pairs("offsets")) {
            int partition = (int) Parameters.number("A partition", pair.getKey(), Integer.MAX_VALUE);
            offsets.put(
                    new TopicPartition(form.text("topic"), partition),
                    Parameters.number("An offset", pair.getValue(), Long.MAX_VALUE));
        }
        if (offsets.isEmpty()) {
            throw new IllegalArgumentException("The form has no offsets.");
        }
        var topics = new Topics(client);
        int count = topics.existing(form.text("topic")).partitions().size();
        // The coordinator would refuse this partition, but move the others.
        for (var each : offsets.keySet()) {
            if (each.partition() >= count) {
                throw new ApiException(
                        ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                        "Topic " + each.topic() + " has no partition " + each.partition() + ".");
            }
        }
        new AnyGroupOffsets(client, topics, form.text("group")).move(offsets);
        return "Reset the offsets in " + form.text("topic") + ".";
    }

    static String delete(Parameters form, Client client) {
        var topics = new Topics(client);
        var topic = topics.existing(form.text("topic")).name();
        var offsets = new AnyGroupOffsets(client, topics, form.text("group"));
        if (offsets.current().keySet().stream().noneMatch(each -> each.topic().equals(topic))) {
            throw new ApiException(ErrorCode.RESOURCE_NOT_FOUND, "The group has no offsets in " + topic + ".");
        }
        offsets.delete(topic);
        return "Deleted the offsets in " + topic + ".";
    }
}
