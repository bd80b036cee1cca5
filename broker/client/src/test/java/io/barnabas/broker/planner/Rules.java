package io.barnabas.broker.planner;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** What no plan may do, whatever the cluster is like. */
final class Rules {
    private final Map<Integer, BrokerState> brokers = new HashMap<>();
    private final Map<Integer, Long> incoming = new HashMap<>();

    private Rules(ClusterLayout layout) {
        layout.brokers().forEach(broker -> brokers.put(broker.id(), broker));
    }

    /** Checks the plan, and returns the layout after it. */
    static ClusterLayout check(ClusterLayout layout, ReassignmentPlan plan) {
        Rules rules = new Rules(layout);
        Map<String, PartitionState> unmoved = new HashMap<>();
        layout.partitions().forEach(partition -> unmoved.put(Layouts.name(partition), partition));
        for (PartitionMove move : plan.moves()) {
            PartitionState partition = unmoved.remove(move.topic() + "-" + move.index());
            assertNotNull(partition, "one move for a partition");
            rules.checkShape(partition, move);
            rules.checkTargets(partition, move);
            rules.checkCopiesSurvive(partition, move);
            rules.checkRacks(move);
        }
        ClusterLayout after = Layouts.after(layout, plan.moves());
        checkLoads(layout, plan.before());
        checkLoads(after, plan.after());
        return after;
    }

    private void checkShape(PartitionState partition, PartitionMove move) {
        assertEquals(partition.replicas(), move.before());
        assertNotEquals(move.before(), move.after());
        assertEquals(move.after().size(), new HashSet<>(move.after()).size(), "no broker twice");
        assertTrue(brokers.keySet().containsAll(move.after()), "only registered brokers");
        assertEquals(move.added().size() * Layouts.size(partition), move.bytes());
        assertFalse(move.reason().isBlank());
    }

    private void checkTargets(PartitionState partition, PartitionMove move) {
        for (int id : move.added()) {
            BrokerState broker = brokers.get(id);
            assertTrue(broker.up() && !broker.cordoned() && !broker.leaving(), () -> move + " adds " + broker);
            // No space that another move frees is counted, because that move may come last.
            long used =
                    broker.totalBytes() - broker.freeBytes() + incoming.merge(id, Layouts.size(partition), Long::sum);
            assertTrue(
                    !broker.diskIsKnown() || used * 100 <= broker.totalBytes() * 80, () -> move + " fills " + broker);
        }
    }

    private void checkCopiesSurvive(PartitionState partition, PartitionMove move) {
        List<Integer> good = partition.inSync().stream()
                .filter(id -> brokers.containsKey(id) && brokers.get(id).up())
                .toList();
        assertFalse(good.isEmpty(), () -> move + " has nothing to copy from");
        long kept = good.stream().filter(move.after()::contains).count();
        assertTrue(
                kept + move.added().size() >= Math.min(good.size(), move.after().size()),
                () -> move + " loses a good copy");
        if (good.size() == 1 && move.before().size() > 1 && !isLeaving(good.get(0))) {
            assertEquals(1, kept, () -> move + " drops the only good copy");
        }
    }

    private void checkRacks(PartitionMove move) {
        if (move.before().size() == move.after().size()
                && move.before().stream().noneMatch(this::isLeaving)) {
            assertTrue(racks(move.after()) >= racks(move.before()), () -> move + " gives up a rack");
        }
    }

    private long racks(List<Integer> ids) {
        return ids.stream().map(id -> brokers.get(id).rack()).distinct().count();
    }

    private boolean isLeaving(int id) {
        return !brokers.containsKey(id) || brokers.get(id).leaving();
    }

    private static void checkLoads(ClusterLayout layout, List<ReassignmentPlan.Load> loads) {
        for (ReassignmentPlan.Load load : loads) {
            int id = load.broker();
            assertEquals(
                    new ReassignmentPlan.Load(
                            id, Layouts.replicas(layout, id), Layouts.leaders(layout, id), Layouts.bytes(layout, id)),
                    load);
        }
    }
}
