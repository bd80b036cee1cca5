package io.barnabas.protocol;

/** A partition as messages name it that have the id of its topic, but not the name. It need not exist. */
public record PartitionId(Uuid topicId, int partition) {
    public static PartitionId of(TopicIdPartition named) {
        return new PartitionId(named.topicId(), named.partition());
    }
}
