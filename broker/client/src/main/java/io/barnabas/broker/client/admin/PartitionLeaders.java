package io.barnabas.broker.client.admin;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.barnabas.broker.client.Topics;
import io.barnabas.protocol.TopicPartition;

/** Which partitions exist and have a leader at one moment, so that a command need not wait for the others. */
public final class PartitionLeaders {
    private final Map<TopicPartition, Integer> leaders = new HashMap<>();

    private PartitionLeaders() {}

    public static PartitionLeaders of(Topics topics) {
        var found = new PartitionLeaders();
        topics.all().forEach((name, topic) -> topic.partitions()
                .forEach(partition ->
                        found.leaders.put(new TopicPartition(name, partition.partitionIndex()), partition.leaderId())));
        return found;
    }

    public boolean exists(TopicPartition partition) {
        return leaders.containsKey(partition);
    }

    public boolean isLed(TopicPartition partition) {
        return leader(partition) >= 0;
    }

    /** Negative if there is none. */
    public int leader(TopicPartition partition) {
        return leaders.getOrDefault(partition, -1);
    }

    /** Returns those of the partitions that have a leader. */
    public List<TopicPartition> led(Collection<TopicPartition> partitions) {
        return partitions.stream().filter(this::isLed).toList();
    }
}
