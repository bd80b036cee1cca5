package io.barnabas.broker.planner;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashSet;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Finds the placement with the fewest moves among those whose leaders can be even. {@link EvenCounts} does not see
 * leaders, so {@link LeaderBalancer#trade} may pay with copies for what another choice of replicas would have had for free.
 *
 * <p>Replicas and leaders together are no flow, so this is a branch and bound. If no order evens out the leaders, some
 * brokers have too many partitions all to themselves, and one of these must be led from elsewhere. Each branch pins a
 * replica of one such partition to one other broker, and solves the flow again. Pins only make the flow dearer, so its
 * cost is the bound. The result is exact unless the budget ends, and never worse than that of the trades.
 */
final class FewerTrades {
    private static final long LOOKS = 20_000_000;

    private final PlannedCluster cluster;
    private final MovableCounts tally;
    private final SearchBudget budget;
    /** Pins that cannot beat the best placement, given the pins that are set. */
    private final Set<Pin> ruledOut = new HashSet<>();

    private Placement best;

    /** The guess that the broker leads the partition in the end. */
    private record Pin(PlannedPartition partition, PlannedBroker broker) {}

    private record Placement(List<PlannedPartition.Saved> partitions, MovableCounts.Cost cost) {}

    private record Branch(Pin pin, Placement placement, long leaderSquares) {
        static final Comparator<Branch> BEST_FIRST = Comparator.comparingLong(
                        (Branch branch) -> branch.placement.cost.moves())
                .thenComparingLong(Branch::leaderSquares);
    }

    private FewerTrades(PlannedCluster cluster) {
        this.cluster = cluster;
        tally = cluster.replicas;
        budget = cluster.newBudget().part(LOOKS);
    }

    /** Does what {@link LeaderBalancer#trade} does, with fewer moves if the cluster is small enough for a search. */
    static void trade(PlannedCluster cluster, SearchBudget forLeaders) {
        if (!FewerMoves.canSearch(cluster.replicas) || leadersAreEven(cluster)) {
            LeaderBalancer.trade(cluster, forLeaders);
            return;
        }
        FewerTrades search = new FewerTrades(cluster);
        Placement start = search.save();
        LeaderBalancer.trade(cluster, forLeaders);
        if (leadersAreEven(cluster)) {
            search.best = search.save();
            search.branchFrom(start);
            search.restore(search.best);
        }
    }

    private void branchFrom(Placement start) {
        if (!isWorthSearching(start)) {
            return;
        }
        restore(start);
        List<Pin> tried = new ArrayList<>();
        List<Branch> branches = new ArrayList<>();
        for (Pin pin : waysOut()) {
            if (!isWorthSearching(start)) {
                break;
            }
            tried.add(pin);
            restore(start);
            follow(pin).ifPresentOrElse(branches::add, () -> ruledOut.add(pin));
        }
        branches.sort(Branch.BEST_FIRST);
        for (Branch branch : branches) {
            branch.pin.partition.pinTo(branch.pin.broker);
            branchFrom(branch.placement);
            branch.pin.partition.unpin();
            ruledOut.add(branch.pin);
        }
        tried.forEach(ruledOut::remove);
    }

    private boolean isWorthSearching(Placement placement) {
        return placement.cost.isBelow(best.cost) && budget.lasts();
    }

    /** Finds the best flow with the pin, and returns it if it needs further pins and could still be the best. */
    private Optional<Branch> follow(Pin pin) {
        Optional<PlannedReplica> replica = pin.partition.replicas().stream()
                .filter(each -> each.canGo(pin.broker))
                .findFirst();
        if (replica.isEmpty()) {
            return Optional.empty();
        }
        pin.partition.because(LeaderBalancer.REASON);
        tally.move(replica.get(), pin.broker);
        pin.partition.pinTo(pin.broker);
        BrokerCycles.cancel(tally, budget);
        if (tally.cost().withoutMoves().isBelow(best.cost)) {
            FewerMoves.take(tally, budget);
        }
        pin.partition.unpin();
        if (!tally.cost().isBelow(best.cost)) {
            return Optional.empty();
        }
        LeaderBalancer.restore(cluster);
        LeaderBalancer.reorder(cluster, budget);
        if (leadersAreEven(cluster)) {
            best = save();
            return Optional.empty();
        }
        long squares = 0;
        for (long count : cluster.leaders()) {
            squares += count * count;
        }
        return Optional.of(new Branch(pin, save(), squares));
    }

    /** Returns pins of which each placement with even leaders has at least one. */
    private List<Pin> waysOut() {
        BitSet crowded = crowdedBrokers();
        List<Pin> pins = new ArrayList<>();
        for (PlannedPartition partition : cluster.partitions) {
            if (crowded.get(partition.leader().index) && !partition.isPinned()) {
                budget.spend(tally.brokers());
                tally.open.stream()
                        .filter(broker -> !crowded.get(broker.index))
                        .map(broker -> new Pin(partition, broker))
                        .filter(pin -> !ruledOut.contains(pin))
                        .forEach(pins::add);
            }
        }
        return pins;
    }

    /**
     * Returns brokers that lead too many partitions and can pass none to the others: those that a broker above its
     * share reaches, or else those that do not reach a broker below its share.
     */
    private BitSet crowdedBrokers() {
        int[] leaders = cluster.leaders();
        Comparator<PlannedBroker> byLeaders = Comparator.comparingInt(broker -> leaders[broker.index]);
        PlannedBroker fullest = tally.open.stream().max(byLeaders).orElseThrow();
        if (leaders[fullest.index] >= leaderCounts(cluster).getAverage() + 1) {
            return linkedWith(fullest, true);
        }
        BitSet crowded = (BitSet) tally.openIndexes().clone();
        crowded.andNot(linkedWith(tally.open.stream().min(byLeaders).orElseThrow(), false));
        return crowded;
    }

    /** Returns the brokers to which the start can pass a lead by reordering, or those from which it can get one. */
    private BitSet linkedWith(PlannedBroker start, boolean giving) {
        BitSet linked = new BitSet();
        linked.set(start.index);
        for (int known = 0; known < linked.cardinality(); ) {
            known = linked.cardinality();
            budget.spend(cluster.partitions.size());
            for (PlannedPartition partition : cluster.partitions) {
                for (int i = 0; i < partition.factor() && partition.isBalanced(); i++) {
                    PlannedBroker near = giving ? partition.leader() : partition.broker(i);
                    PlannedBroker far = giving ? partition.broker(i) : partition.leader();
                    if (linked.get(near.index) && far.open) {
                        linked.set(far.index);
                    }
                }
            }
        }
        return linked;
    }

    private static boolean leadersAreEven(PlannedCluster cluster) {
        IntSummaryStatistics counts = leaderCounts(cluster);
        return counts.getCount() == 0 || counts.getMax() - counts.getMin() <= 1;
    }

    private static IntSummaryStatistics leaderCounts(PlannedCluster cluster) {
        int[] leaders = cluster.leaders();
        return cluster.replicas.open.stream()
                .mapToInt(broker -> leaders[broker.index])
                .summaryStatistics();
    }

    private Placement save() {
        budget.spend(cluster.partitions.size());
        return new Placement(
                cluster.partitions.stream().map(PlannedPartition::save).toList(), tally.cost());
    }

    private void restore(Placement placement) {
        budget.spend(cluster.partitions.size());
        for (int i = 0; i < cluster.partitions.size(); i++) {
            cluster.partitions.get(i).restore(placement.partitions.get(i), tally);
        }
    }
}
