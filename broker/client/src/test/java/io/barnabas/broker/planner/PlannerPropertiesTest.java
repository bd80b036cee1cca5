package io.barnabas.broker.planner;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

import io.barnabas.broker.planner.RandomLayouts.Racks;
import io.barnabas.harness.SeedRange;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Properties of plans for random clusters. {@code -Dseeds=N} tries more of them. */
@Tag("slow")
class PlannerPropertiesTest {
    private static final SeedRange SEEDS = SeedRange.of(0, 200);

    @Test
    void countsDifferByAtMostOneWithEqualRacksOrNone() {
        forEachSeed(random -> {
            ClusterLayout layout = random.sized(random.random.nextBoolean() ? Racks.NONE : Racks.EQUAL);
            ClusterLayout after = Rules.check(layout, ReassignmentPlanner.balance(layout));

            assertReplicasEven(after, after.brokers());
            assertTrue(Layouts.spread(after.brokers(), id -> Layouts.leaders(after, id)) <= 1, "leaders");
        });
    }

    @Test
    void unequalRacksAreAsEvenAsTheExactSolverGetsThem() {
        forEachSeed(random -> {
            ClusterLayout layout = random.sized(Racks.UNEQUAL);
            ClusterLayout after = Rules.check(layout, ReassignmentPlanner.balance(layout));

            assertEquals(unevenness(Layouts.after(layout, ExactSolver.solve(layout))), unevenness(after));
            after.brokers().stream()
                    .collect(Collectors.groupingBy(broker -> String.valueOf(broker.rack())))
                    .values()
                    .forEach(rack -> assertReplicasEven(after, rack));
        });
    }

    /** Large clusters depend on this search, and in small ones {@link FewerMoves} would hide what it misses. */
    @Test
    void theSearchAmongBrokersAloneIsAsEvenAsTheExactSolver() {
        forEachSeed(random -> {
            ClusterLayout layout = random.healthy(Racks.UNEQUAL, true);
            PlannedCluster cluster = spreadOverRacks(layout);
            BrokerCycles.cancel(cluster.replicas, cluster.newBudget());

            assertEquals(
                    unevenness(Layouts.after(layout, ExactSolver.solve(layout))),
                    unevenness(Rules.check(layout, cluster.plan())));
        });
    }

    @Test
    void aSearchThatUsesUpItsBudgetBreaksNoRuleAndMakesNothingWorse() {
        forEachSeed(random -> {
            ClusterLayout layout = random.troubled();
            PlannedCluster cluster = spreadOverRacks(layout);
            MovableCounts.Cost before = cluster.replicas.cost();
            EvenCounts.run(cluster.replicas, cluster.newBudget().part(random.random.nextInt(2_000)));

            Rules.check(layout, cluster.plan());
            assertFalse(before.isBelow(cluster.replicas.cost()));
        });
    }

    @Test
    void leadersDifferByAtMostOneInUnequalRacksToo() {
        forEachSeed(random -> {
            ClusterLayout layout = random.healthy(Racks.UNEQUAL, false);
            ClusterLayout after = Rules.check(layout, ReassignmentPlanner.balance(layout));

            assertTrue(Layouts.spread(after.brokers(), id -> Layouts.leaders(after, id)) <= 1);
        });
    }

    /**
     * The solver ignores leaders, so its minimum is a lower bound. For about one seed in a thousand, such as 1153, even
     * leaders cost a copy more, and no plan can pass. {@link FewerTradesTest} has that layout.
     */
    @Test
    void equalSizesTakeAtMostATenthMoreCopiesThanTheMinimum() {
        forEachSeed(random -> {
            ClusterLayout healthy = random.healthy(random.anyRacks(), random.random.nextBoolean());
            ClusterLayout layout = random.random.nextBoolean() ? healthy : random.shrinking(healthy);
            ReassignmentPlan plan = ReassignmentPlanner.balance(layout);
            List<PartitionMove> best = ExactSolver.solve(layout);

            assertEquals(unevenness(Layouts.after(layout, best)), unevenness(Rules.check(layout, plan)));
            int copies = Layouts.copies(plan.moves());
            assertTrue(copies <= 1.1 * Layouts.copies(best), copies + " copies, not " + Layouts.copies(best));
        });
    }

    @Test
    void noPlanBreaksARule() {
        forEachSeed(random -> {
            ClusterLayout layout = random.troubled();
            planners(random, layout).forEach(planner -> Rules.check(layout, planner.apply(layout)));
        });
    }

    @Test
    void theOrderOfTheInputDoesNotMatter() {
        forEachSeed(random -> {
            ClusterLayout layout = random.troubled();
            List<PartitionState> partitions = random.shuffled(layout.partitions());
            partitions.replaceAll(p ->
                    new PartitionState(p.topic(), p.index(), p.replicas(), random.shuffled(p.inSync()), p.bytes()));
            ClusterLayout shuffled = new ClusterLayout(random.shuffled(layout.brokers()), partitions);

            planners(random, layout).forEach(planner -> assertEquals(planner.apply(layout), planner.apply(shuffled)));
        });
    }

    @Test
    void thePlanAfterAPlanIsEmpty() {
        forEachSeed(random -> {
            ClusterLayout sized = random.sized(random.anyRacks());
            ClusterLayout layout = random.random.nextBoolean() ? sized : random.shrinking(sized);
            for (Function<ClusterLayout, ReassignmentPlan> planner : planners(random, layout)) {
                ClusterLayout after = Rules.check(layout, planner.apply(layout));
                assertEquals(List.of(), planner.apply(after).moves());
            }
        });
    }

    @Test
    void partlyAppliedPlansComeToRest() {
        forEachSeed(random -> {
            ClusterLayout layout = random.troubled();
            planners(random, layout).forEach(planner -> applyInParts(random, layout, planner));
        });
    }

    @Test
    void partlyAppliedPlansCopyNoMoreInAll() {
        forEachSeed(random -> {
            ClusterLayout layout = random.shrinking(random.healthy(random.anyRacks(), false));
            for (Function<ClusterLayout, ReassignmentPlan> planner : planners(random, layout)) {
                int planned = Layouts.copies(planner.apply(layout).moves());
                int copied = Layouts.copies(applyInParts(random, layout, planner));
                assertTrue(copied <= planned, copied + " copies, not " + planned);
            }
        });
    }

    @Test
    void aRepairMovesOnlyTheReplicasOfTheLeavingBroker() {
        forEachSeed(random -> {
            ClusterLayout layout = random.shrinking(random.sized(random.anyRacks()));
            int leaving = layout.brokers().stream()
                    .filter(BrokerState::leaving)
                    .findFirst()
                    .orElseThrow()
                    .id();
            ReassignmentPlan plan = ReassignmentPlanner.repair(layout);

            assertEquals(0, Layouts.replicas(Rules.check(layout, plan), leaving));
            plan.moves().forEach(move -> assertEquals(List.of(leaving), move.removed()));
        });
    }

    @Test
    void whatStaysUndoneIsAnObstacle() {
        forEachSeed(random -> {
            ClusterLayout layout = random.troubled();
            List<Integer> staying = layout.brokers().stream()
                    .filter(broker -> !broker.leaving())
                    .map(BrokerState::id)
                    .toList();
            ReassignmentPlan repair = ReassignmentPlanner.repair(layout);
            for (PartitionState partition : Rules.check(layout, repair).partitions()) {
                assertEquals(!staying.containsAll(partition.replicas()), isObstacle(repair, partition));
            }
            Map<String, Integer> factors = factors(random, layout);
            ReassignmentPlan replicate = ReassignmentPlanner.replicate(layout, factors);
            for (PartitionState partition : Rules.check(layout, replicate).partitions()) {
                assertEquals(
                        partition.replicas().size() != factors.get(partition.topic()),
                        isObstacle(replicate, partition));
            }
        });
    }

    private static PlannedCluster spreadOverRacks(ClusterLayout layout) {
        PlannedCluster cluster = new PlannedCluster(layout, DiskLimits.DEFAULT);
        cluster.partitions.forEach(PlannedPartition::takePartInBalance);
        RackSpread.run(cluster);
        return cluster;
    }

    private static boolean isObstacle(ReassignmentPlan plan, PartitionState partition) {
        return plan.obstacles().stream().anyMatch(obstacle -> obstacle.subject().equals(Layouts.name(partition)));
    }

    private static List<PartitionMove> applyInParts(
            RandomLayouts random, ClusterLayout start, Function<ClusterLayout, ReassignmentPlan> planner) {
        List<PartitionMove> done = new ArrayList<>();
        ClusterLayout layout = start;
        for (ReassignmentPlan plan = planner.apply(layout); !plan.isEmpty(); plan = planner.apply(layout)) {
            assertFalse(done.size() > 4 * start.partitions().size(), "the moves do not end");
            List<PartitionMove> part = random.someOf(plan.moves());
            done.addAll(part);
            layout = Layouts.after(layout, part);
        }
        return done;
    }

    private static List<Function<ClusterLayout, ReassignmentPlan>> planners(
            RandomLayouts random, ClusterLayout layout) {
        Map<String, Integer> factors = factors(random, layout);
        return List.of(
                ReassignmentPlanner::balance,
                ReassignmentPlanner::repair,
                each -> ReassignmentPlanner.replicate(each, factors));
    }

    private static Map<String, Integer> factors(RandomLayouts random, ClusterLayout layout) {
        Map<String, Integer> factors = new HashMap<>();
        Layouts.topics(layout).forEach(topic -> factors.put(topic, 1 + random.random.nextInt(4)));
        return factors;
    }

    private static void assertReplicasEven(ClusterLayout layout, List<BrokerState> among) {
        assertTrue(Layouts.spread(among, id -> Layouts.replicas(layout, id)) <= 1, "replicas");
        for (String topic : Layouts.topics(layout)) {
            assertTrue(Layouts.spread(among, id -> Layouts.replicas(layout, topic, id)) <= 1, topic);
        }
    }

    /** Returns the sums of the squared counts: of each partition in a rack, of brokers, of each topic on a broker. */
    private static List<Long> unevenness(ClusterLayout layout) {
        long racks = 0;
        long brokers = 0;
        long topics = 0;
        for (PartitionState partition : layout.partitions()) {
            Map<String, Long> perRack = new HashMap<>();
            partition
                    .replicas()
                    .forEach(id -> perRack.merge(layout.brokers().get(id).rack(), 1L, Long::sum));
            racks += perRack.values().stream().mapToLong(count -> count * count).sum();
        }
        for (BrokerState broker : layout.brokers()) {
            brokers += square(Layouts.replicas(layout, broker.id()));
            for (String topic : Layouts.topics(layout)) {
                topics += square(Layouts.replicas(layout, topic, broker.id()));
            }
        }
        return List.of(racks, brokers, topics);
    }

    private static long square(long count) {
        return count * count;
    }

    private static void forEachSeed(Consumer<RandomLayouts> property) {
        List<String> failures = new ArrayList<>();
        for (long seed : SEEDS.stream().toArray()) {
            try {
                property.accept(new RandomLayouts(seed));
            } catch (AssertionError e) {
                failures.add("seed " + seed + ": " + e.getMessage());
            }
        }
        assertEquals(0, failures.size(), () -> failures.subList(0, Math.min(5, failures.size()))
                .toString());
    }
}
