package io.barnabas.broker.client.balance;

import java.util.BitSet;

/** One replica of a {@link Partition}, with the rules for where it may go. */
final class Replica extends Movable {
    final Partition partition;
    private Broker broker;
    /** Whether its broker has no replica of the partition yet. */
    private boolean isCopy;

    private long closedRacks;

    Replica(Partition partition, Broker broker, boolean isCopy) {
        super(partition.topic);
        this.partition = partition;
        this.broker = broker;
        this.isCopy = isCopy;
    }

    @Override
    Broker broker() {
        return broker;
    }

    boolean leads() {
        return partition.leader() == broker;
    }

    @Override
    boolean canGo(Broker to) {
        return isLoose() && keepsRacksApart(to) && partition.fitsOn(to);
    }

    @Override
    void narrow(BitSet candidates, BitSet result) {
        result.clear();
        if (isLoose()) {
            result.or(candidates);
            for (int i = 0; i < partition.factor(); i++) {
                if (!keepsRacksApart(partition.broker(i))) {
                    result.andNot(partition.broker(i).rackMates);
                }
            }
        }
    }

    @Override
    long closedRacks() {
        return closedRacks;
    }

    /** Must be called when a replica of the partition has come, gone or moved. */
    void updateClosedRacks() {
        closedRacks = 0;
        for (int i = 0; i < partition.factor(); i++) {
            Broker other = partition.broker(i);
            if (other.rack < Long.SIZE && !keepsRacksApart(other)) {
                closedRacks |= 1L << other.rack;
            }
        }
    }

    boolean lacksOnlyRoomOn(Broker to) {
        return !to.hasRoomFor(size()) && isLoose() && keepsRacksApart(to) && !partition.isOn(to);
    }

    /** Tells whether it may move just to even things out. A copy that is only planned can always go elsewhere. */
    boolean isLoose() {
        return broker.open
                && !partition.isPinnedTo(broker)
                && ((partition.isBalanced() && !partition.dependsOn(broker)) || isCopy);
    }

    boolean keepsRacksApart(Broker to) {
        if (to.rack == broker.rack) {
            return true;
        }
        int there = partition.replicasInRackOf(to);
        return there == 0 || there < partition.replicasInRackOf(broker);
    }

    @Override
    void go(Broker to) {
        Broker from = broker;
        broker = to;
        isCopy = !partition.wasOn(to);
        partition.moved(from, to);
    }

    @Override
    int price(Broker at) {
        boolean copy = at == broker ? isCopy : !partition.wasOn(at);
        return copy ? 1 : 0;
    }

    @Override
    boolean mayGoForFree() {
        return partition.hasCopies();
    }

    @Override
    long size() {
        return partition.size;
    }
}
