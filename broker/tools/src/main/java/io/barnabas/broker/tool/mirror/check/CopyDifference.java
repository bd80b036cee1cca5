package io.barnabas.broker.tool.mirror.check;

import java.util.Comparator;

import io.barnabas.protocol.TopicPartition;

/**
 * Something in which the copy differs from the source.
 *
 * @param partition -1 if it concerns the whole topic
 * @param offset -1 if it concerns no record
 * @param what a sentence without the place
 */
public record CopyDifference(String topic, int partition, long offset, String what) {
    static final Comparator<CopyDifference> ORDER = Comparator.comparing(CopyDifference::topic)
            .thenComparingInt(CopyDifference::partition)
            .thenComparingLong(CopyDifference::offset);

    static CopyDifference of(String topic, String what) {
        return new CopyDifference(topic, -1, -1, what);
    }

    static CopyDifference at(TopicPartition place, long offset, String what) {
        return new CopyDifference(place.topic(), place.partition(), offset, what);
    }

    /** Says where the difference is, and what it is. It has no key or value of a record. */
    public String sentence() {
        var where = partition < 0 ? "Topic " + topic : "Partition " + topic + "-" + partition;
        return where + " differs" + (offset < 0 ? "" : " at offset " + offset) + ": " + what;
    }
}
