package io.barnabas.metadata.controller.limits;

import java.util.function.Predicate;

import io.barnabas.metadata.controller.decision.Refusal;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.protocol.ErrorCode;

/** One user's share of the partitions: a part of the heap of each node. */
final class UserPartitions {
    private UserPartitions() {}

    static UserShare share(MetadataImage image, PartitionHeap ofController, RequesterScope scope) {
        var all = new OwnedAmount();
        all.topics = image.topics().size();
        all.partitions = image.topics().partitionCount();
        image.cluster()
                .brokers()
                .forEach(broker -> all.replicas.put(broker.id(), image.topics().replicasOn(broker.id())));
        return new UserShare(
                image.index(),
                all,
                scope.holdings().partitions,
                own -> count(image, scope.topics(), own),
                own -> excess(image, ofController, own));
    }

    private static void count(MetadataImage image, Predicate<String> isOwn, OwnedAmount own) {
        for (var topic : image.topics().all()) {
            if (isOwn.test(topic.name())) {
                own.topics++;
                own.partitions += topic.partitionCount();
                for (var partition : topic.partitions()) {
                    partition.replicas().forEach(broker -> own.replicas.merge(broker, 1, Integer::sum));
                }
            }
        }
    }

    private static Refusal excess(MetadataImage image, PartitionHeap ofController, OwnedAmount own) {
        if (ofController.maxReplicasOfUser(own.topics, own.partitions) < 0) {
            return beyondShare(own.partitions + " partitions", "the active controller", ofController);
        }
        for (var broker : image.cluster().brokers()) {
            var heap = PartitionHeap.of(broker);
            int replicas = own.replicas.getOrDefault(broker.id(), 0);
            if (heap != null && replicas > heap.maxReplicasOfUser(own.topics, own.partitions)) {
                return beyondShare(
                        own.partitions + " partitions, with " + replicas + " replicas on broker " + broker.id(),
                        "that broker",
                        heap);
            }
        }
        return null;
    }

    private static Refusal beyondShare(String amount, String node, PartitionHeap heap) {
        return new Refusal(
                ErrorCode.POLICY_VIOLATION,
                "The topics that this user may change would have " + amount + ". That is more than one user's share of"
                        + " the heap of " + heap.mib() + " MiB of " + node + ". Delete topics, ask a user who has this"
                        + " permission for all topics, or restart that node with a larger -Xmx in KAFKA_HEAP_OPTS.");
    }
}
