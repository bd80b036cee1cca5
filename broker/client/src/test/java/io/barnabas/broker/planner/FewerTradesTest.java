package io.barnabas.broker.planner;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Clusters in which some of the cheapest even placements of replicas allow no even leaders. */
class FewerTradesTest {
    @Test
    void aBrokerGetsAPartitionThatItCanLead() {
        assertCopies(
                9,
                layout("----------", "8,2 2,8 2,7", "3 9 7 9 8 5 0 8 5 8 7 0 7 6 5 8", "3 1 0 1 0 9", "7 9 3 5 8 1 6"));
    }

    @Test
    void anEmptyBrokerLeavesUnequalRacks() {
        ClusterLayout layout = layout("dbdadaab-aa", "2,8 2,3 0,7 7,6 6,3", "5 6 1 0 8 3");
        assertCopies(4, Layouts.with(layout, 10, BrokerState::asLeaving));
    }

    @Test
    void aSingleReplicaGoesWhereALeadIsFree() {
        assertCopies(2, layout("-----", "0,3", "1 2 0 0", "3 2 2 0 3 4 4 1", "4,1 0,1"));
    }

    @Test
    void twoBrokersDoNotDependOnOnePartitionForTheirLeads() {
        assertCopies(3, layout("cb-abbb-", "3,0 1,5 5,7 2,0 2,3 3,4", "5 5"));
    }

    @Test
    void aBrokerHasMoreSingleReplicasThanItMayLead() {
        ClusterLayout layout = layout("-baaba", "0", "1,0,2", "3,1,0", "3,2", "2", "1,0", "2", "2", "2,0,1");
        assertCopies(4, Layouts.with(layout, 5, BrokerState::asLeaving));
    }

    /**
     * No broker may keep more than two replicas, so brokers 0 and 1 lose two each. The partition on 2, 0 and 6 has two
     * replicas in one rack, which makes five. No broker may lead two partitions, so 2 also loses a single replica.
     */
    @Test
    void evenLeadersCanTakeACopyMoreThanEvenReplicas() {
        ClusterLayout layout = layout("abcdabcdabcd", "3,0", "3", "1", "0,5,1", "2", "1", "2,0,6", "0,1", "4", "2");

        assertEquals(5, Layouts.copies(ExactSolver.solve(layout)));
        assertCopies(6, layout);
    }

    /** Broker 0 would lead half of all partitions. There are far more ways to relieve it than a search can try. */
    @Test
    @Tag("slow")
    void aSearchThatUsesUpItsBudgetLeavesTheLeadersEven() {
        List<String> topics = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            topics.add("0");
            topics.add(i % 2 == 0 ? "1,2,3" : "4,5,6");
        }
        ClusterLayout layout = layout("-------", topics.toArray(new String[0]));
        ClusterLayout after = Rules.check(layout, ReassignmentPlanner.balance(layout));

        assertEquals(1, Layouts.spread(after.brokers(), id -> Layouts.replicas(after, id)));
        assertEquals(1, Layouts.spread(after.brokers(), id -> Layouts.leaders(after, id)));
        assertTrue(ReassignmentPlanner.balance(after).isEmpty());
    }

    private static void assertCopies(int expected, ClusterLayout layout) {
        ReassignmentPlan plan = ReassignmentPlanner.balance(layout);
        ClusterLayout after = Rules.check(layout, plan);

        assertEquals(expected, Layouts.copies(plan.moves()));
        assertEquals(0, Layouts.copies(ExactSolver.solve(after)), "replicas");
        assertTrue(Layouts.spread(after.brokers(), id -> Layouts.leaders(after, id)) <= 1, "leaders");
        assertTrue(ReassignmentPlanner.balance(after).isEmpty());
    }

    /** Takes a letter for the rack of each broker, or a dash for none, and the replicas of each topic's partitions. */
    private static ClusterLayout layout(String racks, String... topics) {
        List<BrokerState> brokers = new ArrayList<>();
        for (int id = 0; id < racks.length(); id++) {
            char rack = racks.charAt(id);
            brokers.add(BrokerState.of(id, rack == '-' ? null : String.valueOf(rack)));
        }
        List<PartitionState> partitions = new ArrayList<>();
        for (int topic = 0; topic < topics.length; topic++) {
            int index = 0;
            for (String ids : List.of(topics[topic].split(" "))) {
                List<Integer> replicas =
                        Stream.of(ids.split(",")).map(Integer::valueOf).toList();
                partitions.add(new PartitionState("t" + topic, index++, replicas, replicas, RandomLayouts.GIB));
            }
        }
        return new ClusterLayout(brokers, partitions);
    }
}
