package io.barnabas.broker.client.balance;

import java.util.Arrays;
import java.util.BitSet;

/**
 * The first place among the replicas of a {@link Partition}. It goes from one of them to another without a copy.
 *
 * <p>It notes what searches ask, to spare them cache misses. So it is valid only until a replica moves.
 */
final class Leadership extends Movable {
    private final Partition partition;
    private final Broker[] brokers;
    private final Broker oldLeader;
    private final boolean isLoose;
    private Broker leader;

    Leadership(Partition partition) {
        super(0);
        this.partition = partition;
        brokers = new Broker[partition.factor()];
        Arrays.setAll(brokers, partition::broker);
        oldLeader = partition.oldLeader();
        isLoose = partition.isBalanced() || !partition.isOn(oldLeader);
        leader = partition.leader();
    }

    @Override
    Broker broker() {
        return leader;
    }

    @Override
    boolean canGo(Broker to) {
        return isLoose && to != leader && to.open && Arrays.asList(brokers).contains(to);
    }

    @Override
    void narrow(BitSet candidates, BitSet result) {
        result.clear();
        for (Broker broker : brokers) {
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
    void go(Broker to) {
        leader = to;
        partition.leadFrom(to);
    }

    @Override
    int price(Broker at) {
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
