package io.barnabas.metadata.controller.limits;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import io.barnabas.metadata.controller.decision.Refusal;
import io.barnabas.metadata.controller.decision.TopicNames;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.metadata.PartitionRecord;

/**
 * Refuses partitions and replicas that would not fit into the heap of a node. Once they were committed, the node would
 * run out of memory at each start, and could not even delete them. An object counts what one request adds.
 */
public final class HeapRoom {
    private final MetadataImage image;
    private final PartitionHeap ofController;
    private final Map<Integer, Integer> added = new HashMap<>();
    private final SettingsRoom settings;
    /** Null if the requester has the right to all topics. */
    private final UserShare ofUser;

    private long topics;
    private long partitions;

    public HeapRoom(MetadataImage image, PartitionHeap ofController) {
        this(image, ofController, RequesterScope.EVERYTHING);
    }

    public HeapRoom(MetadataImage image, PartitionHeap ofController, RequesterScope scope) {
        this.image = image;
        this.ofController = ofController;
        topics = image.topics().size();
        partitions = image.topics().partitionCount();
        settings = new SettingsRoom(image, ofController, scope);
        ofUser = scope.topics() == null ? null : UserPartitions.share(image, ofController, scope);
    }

    /** The room for the configs of new topics. */
    public SettingsRoom settings() {
        return settings;
    }

    /** Counts new partitions of a topic, which may be new too. Returns null if they fit; otherwise nothing is counted. */
    public Refusal addPartitions(String topic, List<PartitionRecord> records) {
        int newTopics = image.topics().byName(topic) == null ? 1 : 0;
        long nextTopics = topics + newTopics;
        long nextPartitions = partitions + records.size();
        var gains = new TreeMap<Integer, Integer>();
        records.forEach(record -> record.replicas().forEach(broker -> gains.merge(broker, 1, Integer::sum)));
        // Brokers without a new replica still get the metadata.
        image.cluster().brokers().forEach(broker -> gains.putIfAbsent(broker.id(), 0));
        long displaced = ofController.replicasDisplacedBy(settings.bytes());
        if (ofController.maxReplicasIfNecessary(nextTopics, nextPartitions) < displaced) {
            return new Refusal(
                    ErrorCode.POLICY_VIOLATION,
                    "The cluster would have " + nextPartitions + " partitions, which do not fit into the heap of "
                            + ofController.mib() + " MiB of the active controller. Restart the controllers with"
                            + " KAFKA_HEAP_OPTS=" + PartitionHeap.optionFor(displaced, nextTopics, nextPartitions)
                            + " or more, or delete topics.");
        }
        // Without the internal topics, groups and transactions would not work at all.
        boolean isNecessary = TopicNames.isInternal(topic);
        if (isNecessary || ofUser == null) {
            return add(gains, nextTopics, nextPartitions, isNecessary);
        }
        var more = new OwnedAmount();
        more.topics = newTopics;
        more.partitions = records.size();
        more.replicas.putAll(gains);
        var refusal = ofUser.refusal(more);
        if (refusal == null) {
            refusal = add(gains, nextTopics, nextPartitions, false);
        }
        if (refusal == null) {
            ofUser.add(more);
        }
        return refusal;
    }

    /** Counts a further replica on each of these brokers. Returns null if they fit; otherwise nothing is counted. */
    public Refusal addReplicas(List<Integer> brokers) {
        var gains = new TreeMap<Integer, Integer>();
        brokers.forEach(broker -> gains.put(broker, 1));
        return add(gains, topics, partitions, false);
    }

    private Refusal add(Map<Integer, Integer> gains, long nextTopics, long nextPartitions, boolean isNecessary) {
        for (var gain : gains.entrySet()) {
            int id = gain.getKey();
            var heap = PartitionHeap.of(image.cluster().broker(id));
            if (heap == null) {
                continue;
            }
            long replicas = (long) image.topics().replicasOn(id) + added.getOrDefault(id, 0) + gain.getValue();
            long most = isNecessary || gain.getValue() == 0
                    ? heap.maxReplicasIfNecessary(nextTopics, nextPartitions)
                    : heap.maxReplicas(nextTopics, nextPartitions);
            long displaced = heap.replicasDisplacedBy(settings.bytes());
            most -= displaced;
            if (replicas > most) {
                return new Refusal(
                        ErrorCode.POLICY_VIOLATION,
                        "Broker " + id + " would have " + replicas + " replicas, but its heap of " + heap.mib()
                                + " MiB has room for " + Math.max(0, most) + " in a cluster with " + nextPartitions
                                + " partitions. Restart it with KAFKA_HEAP_OPTS="
                                + PartitionHeap.optionFor(replicas + displaced, nextTopics, nextPartitions)
                                + " or more, move replicas to other brokers, or delete topics.");
            }
        }
        gains.forEach((id, gain) -> added.merge(id, gain, Integer::sum));
        topics = nextTopics;
        partitions = nextPartitions;
        return null;
    }
}
