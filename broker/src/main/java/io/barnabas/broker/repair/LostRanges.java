package io.barnabas.broker.repair;

import java.util.List;

import io.barnabas.broker.repair.DamagedReplica.GiveUpOrder;
import io.barnabas.storage.damage.DamagedRange;

/**
 * What an attempt knows about the records that no replica has.
 *
 * @param found by the attempt before
 */
record LostRanges(List<GiveUpOrder> orders, List<DamagedRange> found) {
    boolean isGivenUp(DamagedRange range) {
        return orders.stream().anyMatch(order -> order.includes(range));
    }

    /** If a source now has a gap there, an operator has given the records up on that one. */
    boolean wasLost(DamagedRange range) {
        return found.stream().anyMatch(lost -> lost.overlaps(range.fromOffset(), range.endOffset()));
    }
}
