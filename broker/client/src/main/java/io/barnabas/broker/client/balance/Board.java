package io.barnabas.broker.client.balance;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** The copy of a {@link Layout} that the stages of the planner change. At the end, the difference is the plan. */
final class Board {
    final List<Host> hosts = new ArrayList<>();
    final List<Draft> drafts = new ArrayList<>();
    /** The replicas, grouped by topic. */
    final Tally replicas;

    private final List<Plan.Load> before;
    private final List<Plan.Obstacle> obstacles = new ArrayList<>();

    Board(Layout layout, DiskLimits limits) {
        Map<Integer, Host> hostsById = addHosts(layout, limits);
        Map<String, Integer> topics = new HashMap<>();
        for (PartitionState partition : layout.partitions()) {
            topics.putIfAbsent(partition.topic(), topics.size());
            List<Host> own = partition.replicas().stream().map(hostsById::get).toList();
            drafts.add(new Draft(partition, topics.get(partition.topic()), own));
        }
        replicas = new Tally(hosts, topics.size());
        drafts.forEach(draft -> draft.replicas().forEach(replicas::add));
        before = loads();
    }

    private Map<Integer, Host> addHosts(Layout layout, DiskLimits limits) {
        Map<Integer, BrokerState> registered = new HashMap<>();
        layout.brokers().forEach(broker -> registered.put(broker.id(), broker));
        SortedMap<Integer, BrokerState> all = new TreeMap<>(registered);
        for (PartitionState partition : layout.partitions()) {
            for (Integer id : partition.replicas()) {
                if (!registered.containsKey(id)) {
                    all.put(id, BrokerState.of(id, null).asDown().asLeaving());
                }
            }
        }
        Map<String, Integer> racks = new HashMap<>();
        Map<String, BitSet> rackMates = new HashMap<>();
        Map<Integer, Host> hostsById = new HashMap<>();
        for (BrokerState broker : all.values()) {
            racks.putIfAbsent(broker.rack(), racks.size());
            BitSet mates = rackMates.computeIfAbsent(broker.rack(), unused -> new BitSet());
            mates.set(hosts.size());
            Host host = new Host(
                    hosts.size(), racks.get(broker.rack()), mates, broker, registered.containsKey(broker.id()), limits);
            hosts.add(host);
            hostsById.put(broker.id(), host);
        }
        return hostsById;
    }

    /** Each goal gets its own, so that a hard one does not starve the next. */
    Budget newBudget() {
        return Budget.forCluster(hosts.stream().mapToInt(replicas::total).sum(), hosts.size());
    }

    List<Replica> replicasOn(Host host) {
        return replicas.pieces(host).stream().map(Replica.class::cast).toList();
    }

    /** Returns the number of preferred leaders, by the index of the host. */
    int[] leaders() {
        int[] leaders = new int[hosts.size()];
        drafts.forEach(draft -> leaders[draft.leader().index]++);
        return leaders;
    }

    void cannot(Draft draft, String reason) {
        obstacles.add(new Plan.Obstacle(draft.name(), reason));
    }

    void cannot(Host host, String reason) {
        obstacles.add(new Plan.Obstacle("broker " + host.id(), reason));
    }

    Plan plan() {
        return new Plan(drafts.stream().flatMap(draft -> draft.move().stream()).toList(), obstacles, before, loads());
    }

    private List<Plan.Load> loads() {
        int[] leaders = leaders();
        return hosts.stream()
                .map(host -> new Plan.Load(host.id(), replicas.total(host), leaders[host.index], host.bytes()))
                .toList();
    }
}
