package io.barnabas.metadata.controller.limits;

import java.util.function.Consumer;
import java.util.function.Function;

import io.barnabas.metadata.controller.decision.Refusal;

/**
 * Keeps a user whose permissions are confined to some names within its share of one kind, so that it cannot take the room of
 * all others. An object counts what one request adds.
 */
final class UserShare {
    private final long index;
    private final OwnedAmount ofAllUsers;
    private final OwnedAmount remembered;
    private final Consumer<OwnedAmount> counter;
    private final Function<OwnedAmount, Refusal> excess;
    private final OwnedAmount ofRequest = new OwnedAmount();
    private boolean hasCounted;

    /**
     * @param index that of the image
     * @param counter adds what the user has in the image
     * @param excess returns null if so much fits into one share
     */
    UserShare(
            long index,
            OwnedAmount ofAllUsers,
            OwnedAmount remembered,
            Consumer<OwnedAmount> counter,
            Function<OwnedAmount, Refusal> excess) {
        this.index = index;
        this.ofAllUsers = ofAllUsers;
        this.remembered = remembered;
        this.counter = counter;
        this.excess = excess;
    }

    /** Returns null if the user may add this. */
    Refusal refusal(OwnedAmount more) {
        if (excess(ofAllUsers, more) == null || (remembered.isKnown() && excess(remembered, more) == null)) {
            return null;
        }
        if (!hasCounted && !remembered.isExactAt(index)) {
            hasCounted = true;
            remembered.restart(index);
            counter.accept(remembered);
            remembered.add(ofRequest);
        }
        return excess(remembered, more);
    }

    void add(OwnedAmount more) {
        ofAllUsers.add(more);
        remembered.add(more);
        ofRequest.add(more);
    }

    private Refusal excess(OwnedAmount amount, OwnedAmount more) {
        var sum = new OwnedAmount();
        sum.add(amount);
        sum.add(more);
        return excess.apply(sum);
    }
}
