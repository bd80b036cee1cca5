package io.barnabas.broker.tool.mirror.check;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

import io.barnabas.protocol.TopicPartition;

/**
 * Keeps the first differences by topic, partition and offset. Of the records of a partition it keeps only one, because
 * the others usually follow from it, and have the same remedy.
 */
final class FirstDifferences {
    static final int MOST = 100;

    private final TreeSet<CopyDifference> kept =
            new TreeSet<>(CopyDifference.ORDER.thenComparing(CopyDifference::what));

    void add(CopyDifference difference) {
        if (difference.offset() >= 0) {
            var place = new TopicPartition(difference.topic(), difference.partition());
            if (!wouldBeFirst(place, difference.offset())) {
                return;
            }
            from(place, 0, Long.MAX_VALUE).clear();
        }
        kept.add(difference);
        if (kept.size() > MOST) {
            kept.pollLast();
        }
    }

    /** Whether a difference at this offset would be kept. If not, nobody needs to look. */
    boolean wouldBeFirst(TopicPartition place, long offset) {
        return from(place, 0, offset + 1).isEmpty()
                && (kept.size() < MOST || kept.higher(CopyDifference.at(place, offset, "")) != null);
    }

    private Set<CopyDifference> from(TopicPartition place, long offset, long end) {
        return kept.subSet(CopyDifference.at(place, offset, ""), CopyDifference.at(place, end, ""));
    }

    Optional<CopyDifference> first() {
        return kept.stream().findFirst();
    }

    List<CopyDifference> all() {
        return List.copyOf(kept);
    }
}
