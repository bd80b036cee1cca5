package io.barnabas.broker.planner;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.barnabas.broker.planner.RandomLayouts.GIB;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Single cases of sizes, disks and bad input, and clusters that are too large for the exact solver. */
class ReassignmentPlannerTest {
    private final List<PartitionState> partitions = new ArrayList<>();

    @Test
    void theChoiceOfReplicasEvensOutBytesWithoutASwap() {
        add(0, 10, 10, 1, 1);
        ReassignmentPlan plan = ReassignmentPlanner.balance(on(2));

        assertEquals(2, Layouts.copies(plan.moves()));
        assertEquals(List.of(11 * GIB, 11 * GIB), bytesAfter(plan));
    }

    @Test
    void swapsEvenOutBytesAndKeepTheCounts() {
        add(0, 10, 10);
        add(1, 1, 1);
        ReassignmentPlan plan = ReassignmentPlanner.balance(on(2));

        assertEquals(
                List.of(new ReassignmentPlan.Load(0, 2, 2, 11 * GIB), new ReassignmentPlan.Load(1, 2, 2, 11 * GIB)),
                plan.after());
        assertEquals("Evens out the bytes.", plan.moves().get(0).reason());
    }

    @Test
    void aDifferenceWithinTheToleranceMovesNothing() {
        add(0, 92, 8);
        add(1, 88, 4);
        assertTrue(ReassignmentPlanner.balance(on(2)).isEmpty());
    }

    @Test
    void aTieredPartitionNeedsRoomAndTimeOnlyForWhatIsNotUploaded() {
        var brokers = List.of(
                BrokerState.of(0, null).asLeaving(), BrokerState.of(1, null).withDisk(10 * GIB, 10 * GIB));
        var whole = new PartitionState("t", 0, List.of(0), List.of(0), 100 * GIB);
        assertEquals(
                List.of(),
                ReassignmentPlanner.repair(new ClusterLayout(brokers, List.of(whole)))
                        .moves());

        for (int index = 0; index < 3; index++) {
            partitions.add(new PartitionState("t", index, List.of(0), List.of(0), 100 * GIB, 3 * GIB));
        }
        var plan = ReassignmentPlanner.repair(new ClusterLayout(brokers, partitions));
        assertEquals(2, plan.moves().size());
        assertEquals(6 * GIB, plan.bytesToCopy());
    }

    @Test
    void aHugePartitionStaysWhereItIs() {
        add(0, 1000, 1);
        add(1, 1, 1);
        assertTrue(ReassignmentPlanner.balance(on(2)).isEmpty());
    }

    @Test
    void unknownSizesAreNotTakenForSmall() {
        add(0, 10, 10);
        for (int index = 0; index < 2; index++) {
            partitions.add(new PartitionState("t", 2 + index, List.of(1), List.of(1), ClusterLayout.UNKNOWN));
        }
        assertTrue(ReassignmentPlanner.balance(on(2)).isEmpty());
    }

    @Test
    void aFillingDiskLosesEnoughAndNoMore() {
        add(0, 60, 20, 7, 3);
        ClusterLayout layout = Layouts.with(on(2), 0, broker -> broker.withDisk(10 * GIB, 100 * GIB));

        assertEquals(List.of(80 * GIB, 10 * GIB), bytesAfter(ReassignmentPlanner.repair(layout)));
    }

    @Test
    void aBrokerWithoutRoomIsAnObstacleAndTheOthersGetEven() {
        add(0, 1, 1, 1, 1, 1, 1);
        ReassignmentPlan plan =
                ReassignmentPlanner.balance(Layouts.with(on(3), 2, broker -> broker.withDisk(20 * GIB, 100 * GIB)));

        assertEquals(List.of(3 * GIB, 3 * GIB, 0L), bytesAfter(plan));
        assertEquals("broker 2", plan.obstacles().get(0).subject());
    }

    @Test
    void badInputIsRefused() {
        assertThrows(IllegalArgumentException.class, () -> ReassignmentPlanner.replicate(on(1), Map.of("t", 0)));
        assertThrows(IllegalArgumentException.class, () -> new PartitionState("t", 0, List.of(1, 1), List.of(), 0));
        assertThrows(IllegalArgumentException.class, () -> new DiskLimits(90, 80));
        List<BrokerState> twice = List.of(BrokerState.of(1, null), BrokerState.of(1, "a"));
        assertThrows(IllegalArgumentException.class, () -> new ClusterLayout(twice, List.of()));
    }

    @Test
    @Tag("slow")
    void aHundredBrokersTakeAtMostATenthMoreCopiesThanALowerBound() {
        ClusterLayout layout = LargeLayouts.TOPICS_OF_100.with(2_000);
        ReassignmentPlan plan = ReassignmentPlanner.balance(layout);
        ClusterLayout after = Rules.check(layout, plan);

        // Each broker must end with three replicas of each topic, and needs a copy for each that it lacks.
        int bound = 0;
        for (String topic : Layouts.topics(layout)) {
            for (BrokerState broker : layout.brokers()) {
                bound += Math.max(0, 3 - Layouts.replicas(layout, topic, broker.id()));
                assertEquals(3, Layouts.replicas(after, topic, broker.id()));
            }
        }
        assertTrue(Layouts.copies(plan.moves()) <= 1.1 * bound);
        assertEquals(0, Layouts.spread(after.brokers(), id -> Layouts.leaders(after, id)));
        assertTrue(ReassignmentPlanner.balance(after).isEmpty());
    }

    @Test
    void aHundredBrokersInUnequalRacksAreEvenAfterOnePlan() {
        ClusterLayout layout = LargeLayouts.UNEQUAL_RACKS.with(3_000);
        ClusterLayout after = Rules.check(layout, ReassignmentPlanner.balance(layout));

        assertEquals(0, Layouts.spread(after.brokers(), id -> Layouts.replicas(after, id)));
        assertEquals(0, Layouts.spread(after.brokers(), id -> Layouts.leaders(after, id)));
        assertTrue(ReassignmentPlanner.balance(after).isEmpty());
    }

    private void add(int broker, long... gibs) {
        for (long gib : gibs) {
            partitions.add(new PartitionState("t", partitions.size(), List.of(broker), List.of(broker), gib * GIB));
        }
    }

    private ClusterLayout on(int brokers) {
        return new ClusterLayout(
                IntStream.range(0, brokers)
                        .mapToObj(id -> BrokerState.of(id, null))
                        .toList(),
                partitions);
    }

    private static List<Long> bytesAfter(ReassignmentPlan plan) {
        return plan.after().stream().map(ReassignmentPlan.Load::bytes).toList();
    }
}
