package io.barnabas.broker.client.balance;

import java.util.BitSet;

/** The first place among the replicas of a {@link Partition}. It goes from one of them to another without a copy. */
final class Leadership extends Movable {
    private final Partition partition;

    Leadership(Partition partition) {
        super(0);
        this.partition = partition;
    }

    @Override
    Broker broker() {
        return partition.leader();
    }

    @Override
    boolean canGo(Broker to) {
        return partition.isOn(to) && to != broker() && to.open && isLoose();
    }

    @Override
    void narrow(BitSet candidates, BitSet result) {
        result.clear();
        for (int i = 0; i < partition.factor(); i++) {
            if (candidates.get(partition.broker(i).index)) {
                result.set(partition.broker(i).index);
            }
        }
    }

    @Override
    long closedRacks() {
        return 0;
    }

    private boolean isLoose() {
        return partition.isBalanced() || !partition.isOn(partition.oldLeader());
    }

    @Override
    void go(Broker to) {
        partition.leadFrom(to);
    }

    @Override
    int price(Broker at) {
        return at == partition.oldLeader() ? 0 : 1;
    }

    @Override
    boolean mayGoForFree() {
        return broker() != partition.oldLeader();
    }

    @Override
    long size() {
        return 0;
    }
}
