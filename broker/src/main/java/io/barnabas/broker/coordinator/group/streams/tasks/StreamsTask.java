package io.barnabas.broker.coordinator.group.streams.tasks;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import java.util.function.BiFunction;

/** The unit of work of a streams group: one subtopology for one partition of its input topics. */
public record StreamsTask(String subtopology, int partition) implements Comparable<StreamsTask> {
    @Override
    public int compareTo(StreamsTask other) {
        int order = subtopology.compareTo(other.subtopology);
        return order != 0 ? order : Integer.compare(partition, other.partition);
    }

    /** Turns tasks into the form of messages and records: one entry for each subtopology, all in ascending order. */
    public static <T> List<T> bySubtopology(Collection<StreamsTask> tasks, BiFunction<String, List<Integer>, T> entry) {
        var partitions = new TreeMap<String, List<Integer>>();
        tasks.stream().sorted().forEach(task -> partitions
                .computeIfAbsent(task.subtopology(), id -> new ArrayList<>())
                .add(task.partition()));
        var entries = new ArrayList<T>();
        partitions.forEach((id, numbers) -> entries.add(entry.apply(id, numbers)));
        return entries;
    }
}
