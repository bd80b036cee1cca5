package io.barnabas.broker.coordinator.group.streams.topology;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import io.barnabas.broker.coordinator.group.streams.tasks.StreamsTask;
import io.barnabas.broker.coordinator.group.topics.Topics;
import io.barnabas.protocol.message.CreateTopicsRequest.CreatableTopic;

/**
 * What follows from a topology and the cluster's topics.
 *
 * @param taskCounts by subtopology; empty unless the layout is ready
 * @param partitionCounts of the internal topics; empty unless the layout is ready
 * @param missing the internal topics that have to be created
 * @param trouble why no task can be assigned; null if the layout is ready or invalid
 * @param detail the trouble in words, or why the topology is invalid; null if the layout is ready
 */
public record ConfiguredTopology(
        Map<String, Integer> taskCounts,
        Map<String, Integer> partitionCounts,
        List<CreatableTopic> missing,
        HeartbeatStatus trouble,
        String detail) {
    public static ConfiguredTopology of(StreamsTopology topology, Topics topics) {
        return new PartitionCounts(topology, topics).layout();
    }

    public boolean isReady() {
        return detail == null;
    }

    /** Whether no change of the topics can make the topology work. */
    public boolean isInvalid() {
        return detail != null && trouble == null;
    }

    public long taskCount() {
        return taskCounts.values().stream().mapToLong(Integer::longValue).sum();
    }

    public List<StreamsTask> tasks() {
        var tasks = new ArrayList<StreamsTask>();
        taskCounts.forEach((subtopology, count) -> {
            for (int partition = 0; partition < count; partition++) {
                tasks.add(new StreamsTask(subtopology, partition));
            }
        });
        return tasks;
    }

    public boolean has(StreamsTask task) {
        return task.partition() >= 0 && task.partition() < taskCounts.getOrDefault(task.subtopology(), 0);
    }
}
