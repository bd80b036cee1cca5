package io.barnabas.broker.client.balance;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** The copy of a {@link Layout} that the stages of the planner change. At the end, the difference is the plan. */
final class Cluster {
    final List<Broker> brokers = new ArrayList<>();
    final List<Partition> partitions = new ArrayList<>();
    /** The replicas, grouped by topic. */
    final Tally replicas;

    private final List<Plan.Load> before;
    private final List<Plan.Obstacle> obstacles = new ArrayList<>();

    Cluster(Layout layout, DiskLimits limits) {
        Map<Integer, Broker> brokersById = addBrokers(layout, limits);
        int topics = 0;
        String topic = null;
        for (PartitionState state : layout.partitions()) {
            // A layout is sorted by topic.
            if (!state.topic().equals(topic)) {
                topic = state.topic();
                topics++;
            }
            Broker[] own = new Broker[state.replicas().size()];
            Arrays.setAll(own, i -> brokersById.get(state.replicas().get(i)));
            partitions.add(new Partition(state, topics - 1, own));
        }
        replicas = new Tally(brokers, topics);
        partitions.forEach(partition -> partition.replicas().forEach(replicas::add));
        before = loads();
    }

    private Map<Integer, Broker> addBrokers(Layout layout, DiskLimits limits) {
        Map<Integer, BrokerState> registered = new HashMap<>();
        layout.brokers().forEach(state -> registered.put(state.id(), state));
        SortedMap<Integer, BrokerState> all = new TreeMap<>(registered);
        for (PartitionState state : layout.partitions()) {
            for (Integer id : state.replicas()) {
                if (!registered.containsKey(id)) {
                    all.put(id, BrokerState.of(id, null).asDown().asLeaving());
                }
            }
        }
        Map<String, Integer> racks = new HashMap<>();
        List<BitSet> rackMates = new ArrayList<>();
        Map<Integer, Broker> brokersById = new HashMap<>();
        for (BrokerState state : all.values()) {
            if (racks.putIfAbsent(state.rack(), racks.size()) == null) {
                rackMates.add(new BitSet());
            }
            int rack = racks.get(state.rack());
            rackMates.get(rack).set(brokers.size());
            Broker broker =
                    new Broker(brokers.size(), rack, rackMates, state, registered.containsKey(state.id()), limits);
            brokers.add(broker);
            brokersById.put(state.id(), broker);
        }
        return brokersById;
    }

    /** Each goal gets its own, so that a hard one does not starve the next. */
    Budget newBudget() {
        return Budget.forCluster(brokers.stream().mapToInt(replicas::total).sum(), brokers.size());
    }

    List<Replica> replicasOn(Broker broker) {
        return replicas.movables(broker).stream().map(Replica.class::cast).toList();
    }

    /** Returns the number of preferred leaders, by the index of the broker. */
    int[] leaders() {
        int[] leaders = new int[brokers.size()];
        partitions.forEach(partition -> leaders[partition.leader().index]++);
        return leaders;
    }

    void cannot(Partition partition, String reason) {
        obstacles.add(new Plan.Obstacle(partition.name(), reason));
    }

    void cannot(Broker broker, String reason) {
        obstacles.add(new Plan.Obstacle("broker " + broker.id(), reason));
    }

    Plan plan() {
        List<Move> moves = new ArrayList<>();
        partitions.forEach(partition -> partition.move().ifPresent(moves::add));
        return new Plan(moves, obstacles, before, loads());
    }

    private List<Plan.Load> loads() {
        int[] leaders = leaders();
        return brokers.stream()
                .map(broker ->
                        new Plan.Load(broker.id(), replicas.total(broker), leaders[broker.index], broker.bytes()))
                .toList();
    }
}
