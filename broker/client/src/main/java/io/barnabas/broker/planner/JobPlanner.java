package io.barnabas.broker.planner;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;

import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.move.MoveTask;

/**
 * Plans a job beside the reassignments that are under way. A command shows this plan, and the controller carries it out.
 *
 * <p>A job waits for those reassignments. Only a removal does not wait for one that needs a dead broker, or the removals
 * of two dead brokers could block each other. If that is the leaving broker, the reassignment is replaced, whoever began
 * it. Another broker may come back, so its reassignments stay.
 */
public final class JobPlanner {
    private final MoveTask task;
    private final List<PartitionMove> awaited = new ArrayList<>();
    private final Map<TopicPartition, PartitionMove> passed = new TreeMap<>();
    private final Map<TopicPartition, PartitionMove> replaced = new TreeMap<>();

    public JobPlanner(
            MoveTask task,
            List<PartitionMove> underWay,
            Function<PartitionMove, List<Integer>> isr,
            IntPredicate isUp) {
        this.task = task;
        for (var move : underWay) {
            var down = move.awaited(isr.apply(move)).stream()
                    .filter(id -> !isUp.test(id))
                    .toList();
            if (down.isEmpty() || task.kind() != MoveTask.Kind.REMOVE) {
                awaited.add(move);
            } else {
                (down.contains(task.brokerId()) ? replaced : passed).put(move.partition(), move);
            }
        }
    }

    /** The reassignments that must end before a move begins. */
    public List<PartitionMove> awaitedFirst() {
        return awaited;
    }

    /** Those that must end before the job does, because they keep a replica on the leaving broker. */
    public List<PartitionMove> awaitedLast() {
        return passed.values().stream()
                .filter(move ->
                        move.before().contains(task.brokerId()) || move.after().contains(task.brokerId()))
                .toList();
    }

    public boolean replaces(TopicPartition partition) {
        return replaced.containsKey(partition);
    }

    /** The moves that replace a reassignment begin at its old replicas. */
    public ReassignmentPlan plan(ClusterLayout layout) {
        var partitions = layout.partitions().stream()
                .map(partition -> replaces(partition.id()) ? withSource(partition, layout) : partition)
                .toList();
        var plan =
                switch (task.kind()) {
                    case BALANCE -> ReassignmentPlanner.balance(layout);
                    case REMOVE -> ReassignmentPlanner.repair(new ClusterLayout(layout.brokers(), partitions));
                    case REPLICATE ->
                        ReassignmentPlanner.replicate(
                                layout,
                                partitions.stream()
                                        .map(PartitionState::topic)
                                        .distinct()
                                        .filter(task::includes)
                                        .collect(Collectors.toMap(topic -> topic, topic -> task.replicationFactor())));
                };
        Map<TopicPartition, PartitionMove> moves = new TreeMap<>();
        plan.moves().forEach(move -> moves.put(move.partition(), move));
        moves.keySet().removeAll(passed.keySet());
        for (var partition : partitions) {
            var id = partition.id();
            var target = moves.containsKey(id) ? moves.get(id).after() : partition.replicas();
            if (replaces(id) && !target.contains(task.brokerId())) {
                var before = replaced.get(id).before();
                long copies = target.stream()
                        .filter(broker -> !before.contains(broker))
                        .count();
                moves.put(
                        id,
                        new PartitionMove(
                                id.topic(),
                                id.partition(),
                                before,
                                target,
                                Math.max(0, partition.copyBytes()) * copies,
                                "Replaces a move that waits for broker " + task.brokerId() + "."));
            }
        }
        return new ReassignmentPlan(List.copyOf(moves.values()), plan.obstacles(), plan.before(), plan.after());
    }

    /**
     * The planner sees only the targets of a reassignment. If none of them has the records, an old replica that does
     * stays in place of the dead one.
     */
    private PartitionState withSource(PartitionState partition, ClusterLayout layout) {
        var sources = layout.brokers().stream()
                .filter(broker -> broker.up() && partition.inSync().contains(broker.id()))
                .map(BrokerState::id)
                .toList();
        if (sources.isEmpty() || !Collections.disjoint(sources, partition.replicas())) {
            return partition;
        }
        var replicas = partition.replicas().stream()
                .map(id -> id == task.brokerId() ? sources.get(0) : id)
                .toList();
        return partition.on(replicas);
    }
}
