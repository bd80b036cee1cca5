package io.barnabas.harness.migration;

/** A record as producers and consumers know it. No two records have the same value. */
public record ObservedRecord(String topic, int partition, String value) {
    boolean isBeside(ObservedRecord other) {
        return topic.equals(other.topic) && partition == other.partition;
    }

    @Override
    public String toString() {
        return value + " of " + topic + "-" + partition;
    }
}
