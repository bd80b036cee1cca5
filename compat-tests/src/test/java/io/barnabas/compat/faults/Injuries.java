package io.barnabas.compat.faults;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;

import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.TopicPartition;

/**
 * The damage of one {@link DiskDamage}. In each partition, also of internal topics, each replica gets it in another
 * segment, in the indexes of the next, and in its newest producer snapshot. Each log directory gets it in its checkpoints.
 */
final class Injuries {
    private static final List<Harm> HARMS = List.of(Harm.values());
    private static final List<String> INDEXES = List.of(".index", ".timeindex", ".txnindex");
    private static final List<String> CHECKPOINTS = List.of(
            "recovery-point-offset-checkpoint",
            "replication-offset-checkpoint",
            "log-start-offset-checkpoint",
            "cleaner-offset-checkpoint");
    /** The nodes get the first, third and fifth of so many parts of a log. The last parts may not be flushed yet. */
    private static final int PARTS = 8;

    private static final int LOOKUPS_A_SEGMENT = 8;

    private final Nodes nodes;
    private final List<TopicPartition> partitions = new ArrayList<>();
    /** Where the last damaged segment of each partition ends. */
    private final Map<TopicPartition, Long> ends = new LinkedHashMap<>();

    private final Map<ReplicaFiles, ReplicaFiles.Closed> withBadIndexes = new HashMap<>();
    /** Each kind of file gets the kinds of harm in turn. */
    private final Map<String, Integer> turns = new HashMap<>();

    Injuries(Nodes nodes) throws Exception {
        this.nodes = nodes;
        partitions.addAll(nodes.partitions().keySet());
        partitions.sort(Comparator.comparing(TopicPartition::toString));
    }

    private static boolean isOfClients(TopicPartition partition) {
        return partition.topic().startsWith(FaultMatrix.RUN);
    }

    /** Waits until the clients' logs have enough segments for each replica to lose another. */
    void awaitSegments() throws Exception {
        for (var partition : partitions.stream().filter(Injuries::isOfClients).toList()) {
            for (var node : nodes.all()) {
                Nodes.await("segments of " + partition + " on " + node, Scene.RECOVERY, () -> {
                    int count =
                            ReplicaFiles.of(node, partition).closedSegments().size();
                    return count >= PARTS ? Optional.empty() : Optional.of(count + " are closed");
                });
            }
        }
    }

    /** Precondition: all nodes are paused or stopped. Each node's log says what was done to it. */
    void inflict() throws IOException {
        for (var partition : partitions) {
            inflict(partition);
        }
        for (var topic : List.of("__consumer_offsets", "__transaction_state")) {
            if (ends.keySet().stream().noneMatch(partition -> partition.topic().equals(topic))) {
                throw new IOException(topic + " has no closed segment to damage");
            }
        }
        for (var node : nodes.all()) {
            for (var dir : node.logDirs()) {
                for (var checkpoint : CHECKPOINTS) {
                    hit(node, dir.resolve(checkpoint), checkpoint);
                }
            }
        }
    }

    private void inflict(TopicPartition partition) throws IOException {
        var segments = new LinkedHashMap<Node, ReplicaFiles.Closed>();
        long commonEnd = commonEnd(partition);
        for (var node : nodes.all()) {
            var files = ReplicaFiles.of(node, partition);
            var closed = new ArrayList<>(files.closedSegments());
            closed.removeIf(segment -> segment.endOffset() > commonEnd);
            if (closed.isEmpty()) {
                continue;
            }
            int place = closed.size() * (2 * node.id() - 1) / PARTS;
            segments.put(node, closed.get(place));
            var next = closed.get(Math.min(place + 1, closed.size() - 1));
            withBadIndexes.put(files, next);
            for (var index : INDEXES) {
                hit(node, next.file(index), index);
            }
            var snapshots = files.files(".snapshot");
            if (!snapshots.isEmpty()) {
                hit(node, snapshots.get(snapshots.size() - 1), ".snapshot");
            }
        }
        if (leaveNoCopy(List.copyOf(segments.values()))) {
            if (isOfClients(partition)) {
                throw new IOException("The chosen segments of " + partition + " overlap: " + segments);
            }
            // Compaction leaves an internal topic only one or two segments.
            segments.remove(nodes.node(partition.partition() % Nodes.COUNT + 1));
        }
        for (var segment : segments.entrySet()) {
            hit(segment.getKey(), segment.getValue().log(), ".log");
            ends.merge(partition, segment.getValue().endOffset(), Math::max);
        }
    }

    /** All replicas have the offsets before this. A node that has stopped first is no source for later ones. */
    private long commonEnd(TopicPartition partition) throws IOException {
        long end = Long.MAX_VALUE;
        for (var node : nodes.all()) {
            var closed = ReplicaFiles.of(node, partition).closedSegments();
            long ofNode = closed.isEmpty() ? 0 : closed.get(closed.size() - 1).endOffset();
            end = Math.min(end, ofNode);
        }
        return end;
    }

    private static boolean leaveNoCopy(List<ReplicaFiles.Closed> segments) {
        return segments.size() == Nodes.COUNT
                && segments.stream()
                        .allMatch(one -> segments.stream().allMatch(other -> one.baseOffset() < other.endOffset()));
    }

    private void hit(Node node, Path file, String kind) throws IOException {
        if (file.toFile().length() > 0) {
            var harm = HARMS.get(turns.merge(kind, 1, Integer::sum) % HARMS.size());
            harm.hit(file);
            Files.writeString(node.output(), "bin/faults: " + harm + " " + file + "\n", StandardOpenOption.APPEND);
        }
    }

    /** What is still wrong in the files; empty if all replicas are whole. */
    Optional<String> unhealed() {
        try {
            for (var end : ends.entrySet()) {
                var partition = end.getKey();
                var first = ReplicaFiles.of(nodes.node(1), partition).lastingOffsets(end.getValue());
                for (var node : nodes.node(1).others()) {
                    var offsets = ReplicaFiles.of(node, partition).lastingOffsets(end.getValue());
                    var differing = new TreeSet<>(first);
                    differing.addAll(offsets);
                    differing.removeIf(offset -> first.contains(offset) && offsets.contains(offset));
                    if (!differing.isEmpty()) {
                        var title = "offsets of " + partition + " that only one of node 1 and " + node + " has";
                        return History.shortened(title, List.copyOf(differing)).stream()
                                .findFirst();
                    }
                }
            }
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(e.toString());
        }
    }

    /** Asks each leader for offsets and times in the segment whose indexes were damaged there. */
    List<String> wrongLookups(Workload workload) throws IOException {
        var wrong = new ArrayList<String>();
        try (var consumer = workload.consumer(Map.of("max.poll.records", 1, "retry.backoff.ms", 5))) {
            for (var state : consumer.partitionsFor(workload.topic)) {
                var partition = new TopicPartition(workload.topic, state.partition());
                var segment = withBadIndexes.get(
                        ReplicaFiles.of(nodes.node(state.leader().id()), partition));
                consumer.assign(List.of(partition));
                long step = Math.max(1, (segment.endOffset() - segment.baseOffset()) / LOOKUPS_A_SEGMENT);
                for (long offset = segment.baseOffset(); offset < segment.endOffset(); offset += step) {
                    lookUp(consumer, partition, offset).ifPresent(wrong::add);
                }
            }
        }
        return wrong;
    }

    private static Optional<String> lookUp(Consumer<byte[], Long> consumer, TopicPartition partition, long offset) {
        consumer.seek(partition, offset);
        var records = consumer.poll(Scene.RECOVERY).records(partition);
        if (records.isEmpty() || records.get(0).offset() != offset) {
            return Optional.of("A read of " + partition + " at " + offset + " gets " + records);
        }
        long timeMs = records.get(0).timestamp();
        var found = consumer.offsetsForTimes(Map.of(partition, timeMs)).get(partition);
        return found != null && found.offset() <= offset && found.timestamp() == timeMs
                ? Optional.empty()
                : Optional.of("The time of offset " + offset + " of " + partition + " leads to " + found);
    }
}
