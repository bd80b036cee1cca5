package io.barnabas.protocol;

/** A partition by the name of its topic. Sorted by name, then number. */
public record TopicPartition(String topic, int partition) implements Comparable<TopicPartition> {
    @Override
    public int compareTo(TopicPartition other) {
        int byTopic = topic.compareTo(other.topic);
        return byTopic != 0 ? byTopic : Integer.compare(partition, other.partition);
    }

    // Written by hand, like hashCode() and equals() of other common keys. The JVM needs up to 15 ms to generate the
    // first such method of a record, which would delay a client's first request.
    @Override
    public boolean equals(Object other) {
        return other instanceof TopicPartition that && partition == that.partition && topic.equals(that.topic);
    }

    @Override
    public int hashCode() {
        // With the usual factor, t1-31 and t2-0 would collide, and so would most partitions of numbered topics.
        return 1_000_003 * topic.hashCode() + partition;
    }

    /** Also the name of the partition's directory. */
    @Override
    public String toString() {
        return topic + "-" + partition;
    }
}
