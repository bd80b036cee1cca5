package io.barnabas.broker.tool.mirror.check;

import java.util.Optional;

import io.barnabas.protocol.TopicPartition;

/** Keeps the first of the differences that are found, by topic, partition and offset. */
final class FirstDifferences {
    private CopyDifference first;

    void add(CopyDifference difference) {
        if (first == null || CopyDifference.ORDER.compare(difference, first) < 0) {
            first = difference;
        }
    }

    /** Whether a difference at this offset would be the first. If not, nobody needs to look. */
    boolean wouldBeFirst(TopicPartition place, long offset) {
        return first == null || CopyDifference.ORDER.compare(CopyDifference.at(place, offset, ""), first) < 0;
    }

    Optional<CopyDifference> first() {
        return Optional.ofNullable(first);
    }
}
