package io.barnabas.metadata.controller;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

import io.barnabas.metadata.image.ClusterImage;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.metadata.image.PartitionImage;
import io.barnabas.protocol.wire.ApiMessage;

/**
 * Starts and cancels the reassignments of the automatic balance. Nobody watches these, so the rules are stricter than
 * for an administrator: a partition needs a leader, and none of them leads to an unclean election.
 */
final class PlannedMovesDecider {
    private final EffectiveConfigs configs;

    PlannedMovesDecider(EffectiveConfigs configs) {
        this.configs = configs;
    }

    /** Responds with the moves that were accepted. Precondition: each is about another partition. */
    Decision<Set<PlannedMove>> apply(MetadataImage image, List<PlannedMove> moves, ClusterImage plannedOn) {
        if (plannedOn.brokers().stream()
                .anyMatch(broker -> broker.isActive() && !image.cluster().isActive(broker.id()))) {
            // Too many brokers may be away now.
            return Decision.nothing(Set.of());
        }
        var accepted = new HashSet<PlannedMove>();
        var records = new ArrayList<ApiMessage>();
        var room = configs.heapRoom(image);
        var elections = Elections.among(image, configs);
        for (var move : moves) {
            var topic = image.topics().byId(move.topicId());
            var partition = topic == null ? null : topic.partition(move.partition());
            if (partition == null
                    || partition.partitionEpoch() != move.partitionEpoch()
                    || !image.cluster().isActive(partition.leader())) {
                continue;
            }
            var next = move.cancels() ? Reassignment.cancel(partition) : Reassignment.to(partition, move.target());
            boolean isAllowed = move.cancels()
                    ? mayCancel(image.cluster(), partition, next)
                    : mayBegin(image, partition, move.target(), next) && room.addReplicas(next.adding()) == null;
            if (isAllowed) {
                records.add(elections.reassign(topic, partition, next));
                accepted.add(move);
            }
        }
        return Decision.divisible(records, accepted, null);
    }

    private static boolean mayCancel(ClusterImage cluster, PartitionImage partition, Reassignment next) {
        return partition.isReassigning()
                && next.replicas().stream().anyMatch(id -> partition.isr().contains(id) && cluster.isActive(id));
    }

    /** Only the new brokers are checked, so that a cordoned broker that keeps its replica does not prevent a repair. */
    private static boolean mayBegin(
            MetadataImage image, PartitionImage partition, List<Integer> target, Reassignment next) {
        var cluster = image.cluster();
        return !partition.isReassigning()
                && target.size() == partition.replicas().size()
                && Set.copyOf(target).size() == target.size()
                && next.adding().stream()
                        .allMatch(
                                id -> cluster.isActive(id) && cluster.broker(id).takesReplicas());
    }
}
