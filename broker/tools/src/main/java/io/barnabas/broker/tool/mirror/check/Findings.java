package io.barnabas.broker.tool.mirror.check;

import java.util.Optional;

import io.barnabas.protocol.TopicPartition;

/** Keeps the first of the differences that are found, by topic, partition and offset. */
final class Findings {
    private Difference first;

    void add(Difference difference) {
        if (first == null || Difference.ORDER.compare(difference, first) < 0) {
            first = difference;
        }
    }

    /** Whether a difference at this offset would be the first. If not, nobody needs to look. */
    boolean wouldBeFirst(TopicPartition place, long offset) {
        return first == null || Difference.ORDER.compare(Difference.at(place, offset, ""), first) < 0;
    }

    Optional<Difference> first() {
        return Optional.ofNullable(first);
    }
}
