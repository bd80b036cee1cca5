package io.barnabas.broker.client.balance;

import java.util.BitSet;

/** One replica of a {@link Draft}, with the rules for where it may go. */
final class Replica extends Piece {
    final Draft draft;
    private Host host;
    /** Whether its host has no replica of the partition yet. */
    private boolean isCopy;

    private long closedRacks;

    Replica(Draft draft, Host host, boolean isCopy) {
        super(draft.topic);
        this.draft = draft;
        this.host = host;
        this.isCopy = isCopy;
    }

    @Override
    Host host() {
        return host;
    }

    boolean leads() {
        return draft.leader() == host;
    }

    @Override
    boolean canGo(Host to) {
        return isLoose() && keepsRacksApart(to) && draft.fitsOn(to);
    }

    @Override
    void narrow(BitSet candidates, BitSet result) {
        result.clear();
        if (isLoose()) {
            result.or(candidates);
            for (int i = 0; i < draft.factor(); i++) {
                if (!keepsRacksApart(draft.host(i))) {
                    result.andNot(draft.host(i).rackMates);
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
        for (int i = 0; i < draft.factor(); i++) {
            Host other = draft.host(i);
            if (other.rack < Long.SIZE && !keepsRacksApart(other)) {
                closedRacks |= 1L << other.rack;
            }
        }
    }

    boolean lacksOnlyRoomOn(Host to) {
        return !to.hasRoomFor(size()) && isLoose() && keepsRacksApart(to) && !draft.isOn(to);
    }

    /** Tells whether it may move just to even things out. A copy that is only planned can always go elsewhere. */
    boolean isLoose() {
        return host.open && ((draft.isBalanced() && !draft.dependsOn(host)) || isCopy);
    }

    boolean keepsRacksApart(Host to) {
        if (to.rack == host.rack) {
            return true;
        }
        int there = draft.replicasInRackOf(to);
        return there == 0 || there < draft.replicasInRackOf(host);
    }

    @Override
    void go(Host to) {
        Host from = host;
        host = to;
        isCopy = !draft.wasOn(to);
        draft.moved(from, to);
    }

    @Override
    int price(Host at) {
        boolean copy = at == host ? isCopy : !draft.wasOn(at);
        return copy ? 1 : 0;
    }

    @Override
    boolean mayGoForFree() {
        return draft.hasCopies();
    }

    @Override
    long size() {
        return draft.size;
    }
}
