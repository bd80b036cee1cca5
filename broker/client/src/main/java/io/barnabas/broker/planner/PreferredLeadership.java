package io.barnabas.broker.planner;

import java.util.Arrays;
import java.util.BitSet;

/**
 * The first place among the replicas of a {@link PlannedPartition}. It goes from one of them to another without a copy.
 *
 * <p>It notes what searches ask, to spare them cache misses. So it is valid only until a replica moves.
 */
final class PreferredLeadership extends MovableUnit {
    private final PlannedPartition partition;
    private final PlannedBroker[] brokers;
    private final PlannedBroker oldLeader;
    private final boolean isLoose;
    private PlannedBroker leader;

    PreferredLeadership(PlannedPartition partition) {
        super(0);
        this.partition = partition;
        brokers = new PlannedBroker[partition.factor()];
        Arrays.setAll(brokers, partition::broker);
        oldLeader = partition.oldLeader();
        isLoose = partition.isBalanced() || !partition.isOn(oldLeader);
        leader = partition.leader();
    }

    @Override
    PlannedBroker broker() {
        return leader;
    }

    @Override
    boolean canGo(PlannedBroker to) {
        return isLoose && to != leader && to.open && Arrays.asList(brokers).contains(to);
    }

    @Override
    void narrow(BitSet candidates, BitSet result) {
        result.clear();
        for (PlannedBroker broker : brokers) {
            if (candidates.get(broker.index)) {
                result.set(broker.index);
            }
        }
    }

    @Override
    long closedRacks() {
        return 0;
    }

    @Override
    void go(PlannedBroker to) {
        leader = to;
        partition.leadFrom(to);
    }

    @Override
    int price(PlannedBroker at) {
        return at == oldLeader ? 0 : 1;
    }

    @Override
    boolean mayGoForFree() {
        return broker() != oldLeader;
    }

    @Override
    long size() {
        return 0;
    }
}
