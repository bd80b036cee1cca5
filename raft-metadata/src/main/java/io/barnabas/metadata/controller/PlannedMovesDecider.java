package io.barnabas.metadata.controller;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

import io.barnabas.metadata.controller.decision.Decision;
import io.barnabas.metadata.image.ClusterImage;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.metadata.image.MoveCause;
import io.barnabas.metadata.image.MovesImage;
import io.barnabas.metadata.image.PartitionImage;
import io.barnabas.metadata.image.ReplicaMove;
import io.barnabas.protocol.wire.ApiMessage;

/**
 * Starts and cancels the controller's own reassignments. Nobody needs to watch these, so the rules are stricter than
 * for an administrator: a partition needs a leader, and none of them leads to an unclean election.
 */
final class PlannedMovesDecider {
    private final EffectiveConfigs configs;

    PlannedMovesDecider(EffectiveConfigs configs) {
        this.configs = configs;
    }

    /** Writes records of {@link MovesImage}, unless a command has changed it meanwhile. Responds whether it did. */
    static Decision<Boolean> store(MetadataImage image, List<ApiMessage> records, MovesImage seen) {
        return image.moves().equals(seen)
                ? Decision.of(
                        records.stream()
                                .flatMap(record -> MovesImage.write(image, record).stream())
                                .toList(),
                        true)
                : Decision.nothing(false);
    }

    /** Precondition: each move is about another partition. */
    Decision<PlannedMove.Outcomes> apply(MetadataImage image, List<PlannedMove> moves, MetadataImage plannedOn) {
        var outcomes = new PlannedMove.Outcomes(new HashSet<>(), new HashMap<>());
        var cluster = image.cluster();
        if (!image.moves().equals(plannedOn.moves())
                || plannedOn.cluster().brokers().stream()
                        .anyMatch(broker -> broker.isActive() && !cluster.isActive(broker.id()))) {
            // The job may be cancelled, or too many brokers may be away now.
            return Decision.nothing(outcomes);
        }
        var records = new ArrayList<ApiMessage>();
        var room = configs.heapRoom(image);
        var elections = Elections.among(image, configs);
        for (var move : moves) {
            var topic = image.topics().byId(move.topicId());
            var partition = topic == null ? null : topic.partition(move.partition());
            if (partition == null
                    || partition.partitionEpoch() != move.partitionEpoch()
                    || !cluster.isActive(partition.leader())
                    || !(move.cancels()
                            ? mayCancel(cluster, partition)
                            : mayBegin(cluster, partition, move.begins()))) {
                continue;
            }
            var known = image.moves().of(topic.id(), move.partition());
            var next = move.cancels()
                    ? cancellation(partition, known)
                    : towards(partition, move.begins().after());
            var tooMany = move.cancels() ? null : room.addReplicas(without(next.adding(), partition.replicas()));
            if (tooMany == null) {
                if (!move.cancels() || known != null) {
                    records.addAll(MovesImage.write(
                            image,
                            move.cancels() ? known.removal() : move.begins().toRecord()));
                }
                records.add(elections.reassign(topic, partition, next));
                outcomes.accepted().add(move);
            } else {
                outcomes.lackingHeap().put(move, tooMany.message());
            }
        }
        return Decision.of(records, outcomes);
    }

    /** Otherwise a cancellation would take away all complete copies that are at hand. */
    static boolean mayCancel(ClusterImage cluster, PartitionImage partition) {
        return partition.isReassigning()
                && partition.oldReplicas().stream()
                        .anyMatch(id -> partition.isr().contains(id) && cluster.isActive(id));
    }

    /** Gives a partition its old replicas, and their order too if the move is not null. */
    static Reassignment cancellation(PartitionImage partition, ReplicaMove move) {
        return move != null && Set.copyOf(move.before()).equals(Set.copyOf(partition.oldReplicas()))
                ? new Reassignment(move.before(), List.of(), List.of())
                : Reassignment.cancel(partition);
    }

    /**
     * Unlike Kafka's replacement of a reassignment, this one waits for all new replicas, and drops at once the incomplete
     * ones that it does not need. Otherwise its cancellation would leave a dead broker among the replicas.
     */
    private static Reassignment towards(PartitionImage partition, List<Integer> target) {
        var incomplete = without(partition.addingReplicas(), partition.isr());
        var removing = without(without(partition.replicas(), incomplete), target);
        return new Reassignment(
                Stream.concat(target.stream(), removing.stream()).toList(),
                without(target, partition.oldReplicas()).stream().sorted().toList(),
                removing.stream().sorted().toList());
    }

    /** Only the new brokers are checked, so that a cordoned broker that keeps its replica does not prevent a repair. */
    private static boolean mayBegin(ClusterImage cluster, PartitionImage partition, ReplicaMove move) {
        var target = move.after();
        boolean onlyExchanges = !partition.isReassigning()
                && target.size() == partition.replicas().size();
        return (onlyExchanges || move.cause() == MoveCause.JOB)
                && Set.copyOf(target).size() == target.size()
                && without(target, partition.replicas()).stream()
                        .allMatch(
                                id -> cluster.isActive(id) && cluster.broker(id).takesReplicas());
    }

    private static List<Integer> without(List<Integer> replicas, List<Integer> others) {
        return replicas.stream().filter(id -> !others.contains(id)).toList();
    }
}
