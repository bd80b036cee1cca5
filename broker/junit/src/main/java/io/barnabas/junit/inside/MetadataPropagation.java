package io.barnabas.junit.inside;

import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

import io.barnabas.broker.controlplane.Cluster;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.metadata.image.PartitionImage;

/** Waits until all running brokers tell their clients about a change. Each learns of it at another moment. */
final class MetadataPropagation {
    private static final long PATIENCE_S = 60;

    private final List<EmbeddedNode> brokers;

    MetadataPropagation(List<EmbeddedNode> brokers) {
        this.brokers = brokers;
    }

    /** The newest metadata that a broker has, once all have it. */
    MetadataImage agreed() {
        var newest = running().stream()
                .map(Cluster::image)
                .max(Comparator.comparingLong(MetadataImage::index))
                .orElseThrow(() -> new IllegalStateException("All nodes are stopped, so no partition has a leader."));
        await("the newest metadata", image -> image.index() >= newest.index());
        return newest;
    }

    void awaitGone(int id) {
        await("that node " + id + " has stopped", image -> {
            var broker = image.cluster().broker(id);
            return (broker == null || broker.fenced()) && image.topics().ledBy(id) == 0;
        });
    }

    void awaitInSync(int id) {
        if (running().isEmpty()) {
            return;
        }
        // Metadata from before the node's start may also say that it is in sync.
        agreed();
        await("that node " + id + " is in sync", image -> image.cluster().isActive(id) && isInSync(id, image));
    }

    private static boolean isInSync(int id, MetadataImage image) {
        return image.topics().all().stream()
                .flatMap(topic -> topic.partitions().stream())
                .filter(partition -> partition.leader() != PartitionImage.NO_LEADER)
                .filter(partition -> partition.replicas().contains(id))
                .allMatch(partition -> partition.isr().contains(id));
    }

    private List<Cluster> running() {
        return brokers.stream().flatMap(node -> node.view().stream()).toList();
    }

    private void await(String what, Predicate<MetadataImage> condition) {
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_S);
        for (var view : running()) {
            for (var image = view.image(); !condition.test(image); image = view.image()) {
                try {
                    view.applied(image.index() + 1)
                            .toCompletableFuture()
                            .orTimeout(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS)
                            .join();
                } catch (CompletionException e) {
                    throw new IllegalStateException(
                            "After " + PATIENCE_S + " s, node " + view.brokerId() + " does not know " + what
                                    + ". Set the logger io.barnabas to INFO to see why.",
                            e.getCause());
                }
            }
        }
    }
}
