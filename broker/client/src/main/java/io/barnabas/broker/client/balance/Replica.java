package io.barnabas.broker.client.balance;

import java.util.BitSet;

/** One replica of a {@link Draft}, with the rules for where it may go. */
final class Replica extends Piece {
    final Draft draft;
    private Host host;

    Replica(Draft draft, Host host) {
        super(draft.topic);
        this.draft = draft;
        this.host = host;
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

    boolean lacksOnlyRoomOn(Host to) {
        return !to.hasRoomFor(size()) && isLoose() && keepsRacksApart(to) && !draft.isOn(to);
    }

    /** Tells whether it may move just to even things out. A copy that is only planned can always go elsewhere. */
    boolean isLoose() {
        return host.open && (!draft.wasOn(host) || (draft.isBalanced() && !draft.dependsOn(host)));
    }

    boolean keepsRacksApart(Host to) {
        return to.rack == host.rack || draft.replicasInRackOf(to) < draft.replicasInRackOf(host);
    }

    @Override
    void go(Host to) {
        Host from = host;
        host = to;
        draft.moved(from, to);
    }

    @Override
    int price(Host at) {
        return draft.wasOn(at) ? 0 : 1;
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
