package io.barnabas.metadata.controller;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;

import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.protocol.ErrorCode;

/**
 * Keeps a client whose permissions are confined to some topics within its share of each heap, so that it cannot take the room of
 * all other users. An object counts what one request adds.
 */
final class UserPartitions {
    private final MetadataImage image;
    private final PartitionHeap ofController;
    private final Predicate<String> isOwn;
    private final Map<Integer, Integer> replicas = new HashMap<>();
    private long topics;
    private long partitions;
    private boolean hasCountedImage;

    UserPartitions(MetadataImage image, PartitionHeap ofController, Predicate<String> isOwn) {
        this.image = image;
        this.ofController = ofController;
        this.isOwn = isOwn;
    }

    /**
     * Returns null if the client may add these.
     *
     * @param gains the new replicas of each broker of the cluster
     */
    Refusal refusal(int newTopics, int newPartitions, Map<Integer, Integer> gains) {
        // Counting asks the authorizer about each topic. That is not necessary while all topics together fit.
        if (!hasCountedImage && excess(newTopics, newPartitions, gains) != null) {
            countImage();
        }
        return excess(newTopics, newPartitions, gains);
    }

    void add(int newTopics, int newPartitions, Map<Integer, Integer> gains) {
        topics += newTopics;
        partitions += newPartitions;
        gains.forEach((broker, gain) -> replicas.merge(broker, gain, Integer::sum));
    }

    private Refusal excess(int newTopics, int newPartitions, Map<Integer, Integer> gains) {
        var all = image.topics();
        long nextTopics = topics + newTopics + (hasCountedImage ? 0 : all.size());
        long nextPartitions = partitions + newPartitions + (hasCountedImage ? 0 : all.partitionCount());
        if (ofController.maxReplicasOfUser(nextTopics, nextPartitions) < 0) {
            return beyondShare(nextPartitions + " partitions", "the active controller", ofController);
        }
        for (var gain : gains.entrySet()) {
            int id = gain.getKey();
            var heap = PartitionHeap.of(image.cluster().broker(id));
            long next =
                    (long) replicas.getOrDefault(id, 0) + gain.getValue() + (hasCountedImage ? 0 : all.replicasOn(id));
            if (heap != null && next > heap.maxReplicasOfUser(nextTopics, nextPartitions)) {
                return beyondShare(
                        nextPartitions + " partitions, with " + next + " replicas on broker " + id,
                        "that broker",
                        heap);
            }
        }
        return null;
    }

    private void countImage() {
        hasCountedImage = true;
        for (var topic : image.topics().all()) {
            if (isOwn.test(topic.name())) {
                topics++;
                partitions += topic.partitionCount();
                topic.partitions()
                        .forEach(partition -> partition.replicas().forEach(id -> replicas.merge(id, 1, Integer::sum)));
            }
        }
    }

    private static Refusal beyondShare(String amount, String node, PartitionHeap heap) {
        return new Refusal(
                ErrorCode.POLICY_VIOLATION,
                "The topics that this user may change would have " + amount + ". That is more than one user's share of"
                        + " the heap of " + heap.mib() + " MiB of " + node + ". Delete topics, ask a user who has this"
                        + " permission for all topics, or restart that node with a larger -Xmx in KAFKA_HEAP_OPTS.");
    }
}
