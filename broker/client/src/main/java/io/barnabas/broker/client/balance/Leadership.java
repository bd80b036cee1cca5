package io.barnabas.broker.client.balance;

import java.util.BitSet;

/** The first place among the replicas of a {@link Draft}. It goes from one of them to another without a copy. */
final class Leadership extends Piece {
    private final Draft draft;

    Leadership(Draft draft) {
        super(0);
        this.draft = draft;
    }

    @Override
    Host host() {
        return draft.leader();
    }

    @Override
    boolean canGo(Host to) {
        return draft.isOn(to) && to != host() && to.open && isLoose();
    }

    @Override
    void narrow(BitSet candidates, BitSet result) {
        result.clear();
        for (int i = 0; i < draft.factor(); i++) {
            if (candidates.get(draft.host(i).index)) {
                result.set(draft.host(i).index);
            }
        }
    }

    @Override
    long closedRacks() {
        return 0;
    }

    private boolean isLoose() {
        return draft.isBalanced() || !draft.isOn(draft.oldLeader());
    }

    @Override
    void go(Host to) {
        draft.leadFrom(to);
    }

    @Override
    int price(Host at) {
        return at == draft.oldLeader() ? 0 : 1;
    }

    @Override
    boolean mayGoForFree() {
        return host() != draft.oldLeader();
    }

    @Override
    long size() {
        return 0;
    }
}
