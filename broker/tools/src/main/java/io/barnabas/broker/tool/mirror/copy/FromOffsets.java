package io.barnabas.broker.tool.mirror.copy;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.LogBound;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.DescribeMirrorResponse.MirrorTopic;

/** The offsets at which the operator lets copies begin, for example behind records in a format that we cannot store. */
public final class FromOffsets {
    private static final Pattern FORM = Pattern.compile("([\\w.-]+):(\\d{1,9})=(\\d{1,18})");

    private FromOffsets() {}

    /**
     * Reads the values of {@code --from-offset}. One value may have several, separated by commas.
     *
     * @throws IllegalArgumentException with a sentence for the user
     */
    public static Map<TopicPartition, Long> parse(List<String> values) {
        Map<TopicPartition, Long> offsets = new TreeMap<>();
        for (var text : values.stream()
                .flatMap(value -> Stream.of(value.split(",", -1)))
                .toList()) {
            var parts = FORM.matcher(text.strip());
            if (!parts.matches()) {
                throw new IllegalArgumentException(
                        "--from-offset needs TOPIC:PARTITION=OFFSET, such as orders:0=1500, not \"" + text + "\".");
            }
            var place = new TopicPartition(parts.group(1), Integer.parseInt(parts.group(2)));
            if (offsets.put(place, Long.parseLong(parts.group(3))) != null) {
                throw new IllegalArgumentException("--from-offset names " + place + " twice.");
            }
        }
        return offsets;
    }

    /** The offsets with which a copy was made. */
    static Map<TopicPartition, Long> of(MirrorTopic copy) {
        Map<TopicPartition, Long> offsets = new TreeMap<>();
        for (int index = 0; index < copy.fromOffsets().size(); index++) {
            if (copy.fromOffsets().get(index) >= 0) {
                offsets.put(
                        new TopicPartition(copy.name(), index),
                        copy.fromOffsets().get(index));
            }
        }
        return offsets;
    }

    /** Refuses offsets that the source does not have, and warns of the records that the others leave out. */
    static void check(Client source, Map<TopicPartition, Long> offsets, Set<String> topics, SyncReport report) {
        var named = offsets.keySet().stream()
                .map(TopicPartition::topic)
                .distinct()
                .sorted()
                .toList();
        for (var topic : named) {
            if (!topics.contains(topic)) {
                throw SyncPhrases.refusal(
                        "--from-offset names " + topic + ", which this command does not begin to copy. For a topic"
                                + " that has a copy, give it to \"barnabas mirror recopy\".");
            }
        }
        var starts = source.partitions().bounds(named, LogBound.START);
        var ends = source.partitions().bounds(named, LogBound.HIGH_WATERMARK);
        new TreeMap<>(offsets).forEach((place, offset) -> {
            if (!starts.containsKey(place)) {
                throw SyncPhrases.refusal(
                        "--from-offset names the partition " + place + ", which the source does not have.");
            } else if (offset > ends.get(place)) {
                throw SyncPhrases.refusal("The copy of " + place + " cannot begin at " + offset
                        + ": the source ends at " + ends.get(place) + ".");
            } else if (offset > starts.get(place)) {
                report.warnings()
                        .add("The offsets " + starts.get(place) + " to " + (offset - 1) + " of " + place
                                + " are left out.");
            }
        });
    }
}
