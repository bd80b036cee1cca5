package io.barnabas.broker.tool.balance;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.Reassignments;
import io.barnabas.broker.client.balance.BrokerState;
import io.barnabas.broker.client.balance.Layout;
import io.barnabas.broker.client.balance.Move;
import io.barnabas.broker.client.balance.PartitionState;
import io.barnabas.broker.client.balance.Plan;
import io.barnabas.protocol.TopicPartition;

/**
 * The reassignments that can never end, because they wait for a leaving broker that is down. A command replaces them,
 * whoever began them. Those that wait for another broker that is down are only stalled: it may come back, so they stay.
 */
record DeadEnds(Client client, Set<Integer> leaving) {
    /** Whether a move that is under way is one of them. */
    boolean includes(Move move, Look look) {
        return look.awaited(move).stream()
                .anyMatch(id -> leaving.contains(id) && !look.brokers().containsKey(id));
    }

    /** Whether a removal goes on beside a move. If it waited, the removals of two dead brokers could block each other. */
    boolean passes(Move move, Look look) {
        return !leaving.isEmpty() && !look.brokers().keySet().containsAll(look.awaited(move));
    }

    /** The moves under way that a removal passes, but does not replace. */
    List<Move> stalled(List<Move> underWay) {
        if (leaving.isEmpty() || underWay.isEmpty()) {
            return List.of();
        }
        var look = Look.at(client, underWay);
        return underWay.stream()
                .filter(move -> passes(move, look) && !includes(move, look))
                .toList();
    }

    /** Whether a leaving broker has a replica for as long as a move is under way. */
    boolean holdsLeaving(Move move) {
        return !Collections.disjoint(move.before(), leaving) || !Collections.disjoint(move.after(), leaving);
    }

    Map<TopicPartition, Move> find() {
        if (leaving.isEmpty()) {
            return Map.of();
        }
        var underWay = Moves.of(new Reassignments(client).list());
        if (underWay.isEmpty()) {
            return Map.of();
        }
        var look = Look.at(client, underWay);
        return underWay.stream().filter(move -> includes(move, look)).collect(Collectors.toMap(Look::id, move -> move));
    }

    /** The plan of a job, in which the moves of the found partitions begin at their old replicas. */
    Plan plan(Job job, Layout layout, Map<TopicPartition, Move> found) {
        var partitions = layout.partitions().stream()
                .map(partition -> found.containsKey(id(partition)) ? withSource(partition, layout) : partition)
                .toList();
        var plan = job.planner().apply(new Layout(layout.brokers(), partitions));
        Map<TopicPartition, Move> moves = new LinkedHashMap<>();
        plan.moves().forEach(move -> moves.put(Look.id(move), move));
        for (var partition : partitions) {
            var id = id(partition);
            var target = moves.containsKey(id) ? moves.get(id).after() : partition.replicas();
            if (found.containsKey(id) && Collections.disjoint(target, leaving)) {
                moves.put(id, replacement(found.get(id), target, partition.bytes()));
            }
        }
        return new Plan(List.copyOf(moves.values()), plan.obstacles(), plan.before(), plan.after());
    }

    private static TopicPartition id(PartitionState partition) {
        return new TopicPartition(partition.topic(), partition.index());
    }

    /**
     * The planner sees only the targets of a reassignment. If none of them has the records, an old replica that does
     * stays in place of the dead one.
     */
    private PartitionState withSource(PartitionState partition, Layout layout) {
        var sources = layout.brokers().stream()
                .filter(broker -> broker.up() && partition.inSync().contains(broker.id()))
                .map(BrokerState::id)
                .toList();
        if (sources.isEmpty() || !Collections.disjoint(sources, partition.replicas())) {
            return partition;
        }
        var replicas = partition.replicas().stream()
                .map(id -> leaving.contains(id) ? sources.get(0) : id)
                .distinct()
                .toList();
        return new PartitionState(
                partition.topic(), partition.index(), replicas, partition.inSync(), partition.bytes());
    }

    private Move replacement(Move stuck, List<Integer> target, long size) {
        long copies = target.stream().filter(id -> !stuck.before().contains(id)).count();
        var dead = stuck.after().stream()
                .filter(leaving::contains)
                .map(String::valueOf)
                .collect(Collectors.joining(", "));
        return new Move(
                stuck.topic(),
                stuck.index(),
                stuck.before(),
                target,
                Math.max(0, size) * copies,
                "Replaces a move that waits for broker " + dead + ".");
    }
}
