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
public record Difference(String topic, int partition, long offset, String what) {
    static final Comparator<Difference> ORDER = Comparator.comparing(Difference::topic)
            .thenComparingInt(Difference::partition)
            .thenComparingLong(Difference::offset);

    static Difference of(String topic, String what) {
        return new Difference(topic, -1, -1, what);
    }

    static Difference at(TopicPartition place, long offset, String what) {
        return new Difference(place.topic(), place.partition(), offset, what);
    }

    /** Says where the difference is, and what it is. It has no key or value of a record. */
    public String sentence() {
        var where = partition < 0 ? "Topic " + topic : "Partition " + topic + "-" + partition;
        return where + " differs" + (offset < 0 ? "" : " at offset " + offset) + ": " + what;
    }
}
