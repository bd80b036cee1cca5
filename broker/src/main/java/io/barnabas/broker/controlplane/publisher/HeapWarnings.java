package io.barnabas.broker.controlplane.publisher;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

import io.barnabas.metadata.controller.limits.PartitionHeap;
import io.barnabas.metadata.image.MetadataImage;

/**
 * Sentences for a broker that starts with more partitions than fit into its heap. It starts anyway, because the estimate
 * is cautious. If it then runs out of memory, the reason is in the log.
 */
public final class HeapWarnings {
    private static final Pattern PARTITION = Pattern.compile(".+-\\d+");

    private HeapWarnings() {}

    /** Counts the folders of partitions. The memory may run out while they are opened, before the metadata is known. */
    public static Optional<String> ofLogDirs(PartitionHeap heap, List<Path> logDirs) {
        long replicas = logDirs.stream().mapToLong(HeapWarnings::partitionsIn).sum();
        return warning(heap, replicas, 0, replicas);
    }

    public static Optional<String> ofMetadata(PartitionHeap heap, MetadataImage image, int brokerId) {
        var topics = image.topics();
        return warning(heap, topics.replicasOn(brokerId), topics.size(), topics.partitionCount());
    }

    private static long partitionsIn(Path logDir) {
        try (var entries = Files.list(logDir)) {
            return entries.filter(entry ->
                            PARTITION.matcher(entry.getFileName().toString()).matches())
                    .count();
        } catch (IOException | UncheckedIOException e) {
            // The directory is new, or its failure is reported when the logs are opened.
            return 0;
        }
    }

    private static Optional<String> warning(PartitionHeap heap, long replicas, long topics, long partitions) {
        long most = heap.maxReplicas(topics, partitions);
        if (replicas <= most) {
            return Optional.empty();
        }
        return Optional.of("This broker has " + replicas + " replicas, but its heap of " + heap.mib()
                + " MiB has room for " + Math.max(0, most) + ", so it may run out of memory. Start it with"
                + " KAFKA_HEAP_OPTS=" + PartitionHeap.optionFor(replicas, topics, partitions) + " or more.");
    }
}
