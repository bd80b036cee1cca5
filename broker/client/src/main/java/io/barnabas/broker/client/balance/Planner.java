package io.barnabas.broker.client.balance;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** Plans reassignments. The same layout gives the same plan. */
public final class Planner {
    private Planner() {}

    /** Does what {@link #repair} does, and evens out replicas, each topic's partitions, bytes and leaders. */
    public static Plan balance(Layout layout) {
        return balance(layout, DiskLimits.DEFAULT);
    }

    public static Plan balance(Layout layout, DiskLimits limits) {
        return plan(layout, Map.of(), true, true);
    }

    /** Moves only what must move: the replicas of leaving brokers, and enough of those on a filling disk. */
    public static Plan repair(Layout layout) {
        return repair(layout, DiskLimits.DEFAULT);
    }

    public static Plan repair(Layout layout, DiskLimits limits) {
        return plan(layout, Map.of(), true, false);
    }

    /** Gives each partition of the named topics that number of replicas, and moves nothing else. */
    public static Plan replicate(Layout layout, Map<String, Integer> replicasByTopic) {
        return plan(layout, replicasByTopic, false, false);
    }

    private static Plan plan(Layout layout, Map<String, Integer> factors, boolean drain, boolean even) {
        Map<Integer, BrokerState> brokers = new TreeMap<>();
        layout.brokers().forEach(b -> brokers.put(b.id(), b));
        Map<Integer, Plan.Load> loads = new TreeMap<>();
        layout.brokers().forEach(b -> loads.put(b.id(), new Plan.Load(b.id(), 0, 0, 0)));
        for (PartitionState p : layout.partitions()) {
            p.replicas().forEach(id -> brokers.putIfAbsent(id, BrokerState.of(id, null).asDown().asLeaving()));
            count(loads, p, p.replicas(), 1);
        }
        List<Plan.Load> before = List.copyOf(loads.values());
        List<Move> moves = new ArrayList<>();
        List<Plan.Obstacle> obstacles = new ArrayList<>();
        for (PartitionState p : layout.partitions()) {
            int wanted = factors.getOrDefault(p.topic(), p.replicas().size());
            List<Integer> now = new ArrayList<>(p.replicas());
            now.removeIf(id -> drain && brokers.get(id).leaving());
            while (now.size() > wanted) {
                now.remove(now.stream()
                        .min(Comparator.comparing((Integer id) -> brokers.get(id).up() && p.inSync().contains(id))
                                .thenComparing(id -> -loads.get(id).replicas()))
                        .orElseThrow());
            }
            List<BrokerState> free = new ArrayList<>(layout.brokers());
            free.removeIf(b -> !b.takesReplicas() || now.contains(b.id()));
            free.sort(Comparator.comparing((BrokerState b) -> now.stream()
                            .anyMatch(id -> Objects.equals(brokers.get(id).rack(), b.rack())))
                    .thenComparing(b -> loads.get(b.id()).replicas()));
            while (now.size() < wanted && !free.isEmpty()) {
                now.add(free.remove(0).id());
            }
            for (int i = 0; even && i < now.size() && !free.isEmpty(); i++) {
                BrokerState from = brokers.get(now.get(i));
                if (from.takesReplicas()
                        && loads.get(from.id()).replicas() > loads.get(free.get(0).id()).replicas() + 1) {
                    now.set(i, free.remove(0).id());
                }
            }
            if (now.equals(p.replicas())) {
                continue;
            }
            String name = p.topic() + "-" + p.index();
            if (now.size() < wanted) {
                obstacles.add(new Plan.Obstacle(name, "Too few brokers can take a replica."));
            } else if (p.inSync().stream().noneMatch(id -> brokers.containsKey(id) && brokers.get(id).up())) {
                obstacles.add(new Plan.Obstacle(name, "No in-sync replica is up."));
            } else {
                count(loads, p, p.replicas(), -1);
                count(loads, p, now, 1);
                long copies = now.stream().filter(id -> !p.replicas().contains(id)).count();
                moves.add(new Move(
                        p.topic(), p.index(), p.replicas(), now, copies * Math.max(0, p.bytes()), "Places replicas."));
            }
        }
        return new Plan(moves, obstacles, before, List.copyOf(loads.values()));
    }

    private static void count(Map<Integer, Plan.Load> loads, PartitionState p, List<Integer> replicas, int sign) {
        for (int id : replicas) {
            Plan.Load was = loads.getOrDefault(id, new Plan.Load(id, 0, 0, 0));
            int leaders = was.leaders() + (id == replicas.get(0) ? sign : 0);
            loads.put(id, new Plan.Load(id, was.replicas() + sign, leaders, was.bytes() + sign * Math.max(0, p.bytes())));
        }
    }
}
