package io.barnabas.broker.groupview;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import io.barnabas.broker.coordinator.group.offsets.OffsetPage;
import io.barnabas.broker.coordinator.group.offsets.OffsetPage.Position;
import io.barnabas.broker.telemetry.Family;

/**
 * The series of kafka_exporter for whole groups, in one scrape. A sum is left out if one of its partitions is, because it
 * would show too little lag.
 */
final class GroupSums {
    private final int maxGroups;
    private final Map<String, Integer> members = new TreeMap<>();
    private final Map<String, Map<String, TopicSum>> byGroup = new TreeMap<>();

    private static final class TopicSum {
        int missing;
        int counted;
        double offsets;
        double lag;
    }

    GroupSums(int maxGroups) {
        this.maxGroups = maxGroups;
    }

    /** @param mayBeCut whether the page has reached the limit of series, perhaps within a topic */
    void expect(OffsetPage page, boolean mayBeCut) {
        page.members().forEach((group, count) -> {
            if (members.size() < maxGroups && group.length() <= Lags.MAX_NAME_CHARS) {
                members.put(group, count);
            }
        });
        var positions = page.positions();
        positions.forEach(position -> sumOf(position).missing++);
        if (mayBeCut) {
            byGroup.get(positions.get(positions.size() - 1).groupId()).values().forEach(sum -> sum.missing++);
        }
    }

    /** For a position that has no lag, such as one in a deleted topic. */
    void skip(Position position) {
        sumOf(position).missing--;
    }

    void add(Position position, long lag) {
        var sum = sumOf(position);
        sum.missing--;
        sum.counted++;
        sum.offsets += (double) position.offset();
        sum.lag += (double) lag;
    }

    private TopicSum sumOf(Position position) {
        return byGroup.computeIfAbsent(position.groupId(), group -> new TreeMap<>())
                .computeIfAbsent(position.partition().topic(), topic -> new TopicSum());
    }

    List<Family> families() {
        var sizes = Family.gauge("kafka_consumergroup_members", "Members of a group", "consumergroup");
        members.forEach((group, count) -> sizes.add(count, group));
        var offsets = Family.gauge(
                "kafka_consumergroup_current_offset_sum",
                "Sum of a group's committed offsets",
                "consumergroup",
                "topic");
        var lags = Family.gauge("kafka_consumergroup_lag_sum", "Lag of a group in a topic", "consumergroup", "topic");
        byGroup.forEach((group, topics) -> topics.forEach((topic, sum) -> {
            if (sum.missing == 0 && sum.counted > 0) {
                offsets.add(sum.offsets, group, topic);
                lags.add(sum.lag, group, topic);
            }
        }));
        return List.of(sizes, offsets, lags);
    }
}
