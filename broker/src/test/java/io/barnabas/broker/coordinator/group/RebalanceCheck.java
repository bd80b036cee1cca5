package io.barnabas.broker.coordinator.group;

import java.util.HashSet;
import java.util.List;
import java.util.Set;

import io.barnabas.broker.coordinator.Decision;
import io.barnabas.broker.coordinator.group.state.Notice;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Checks that a shard's notices about rebalances match the states of its groups: each rebalance has a beginning and an
 * end.
 */
final class RebalanceCheck {
    private static final Set<String> AT_REST = Set.of("Stable", "Empty");

    private final Set<String> underWay = new HashSet<>();

    void check(Decision decision) {
        for (var effect : decision.effects()) {
            if (!(effect instanceof Notice notice)) {
                continue;
            }
            switch (notice.kind()) {
                case REBALANCE_BEGUN -> {
                    assertNotNull(notice.cause(), notice::toString);
                    underWay.add(notice.groupId());
                }
                case EMPTIED -> {
                    assertNotNull(notice.cause(), notice::toString);
                    underWay.remove(notice.groupId());
                }
                case STABILIZED -> assertTrue(underWay.remove(notice.groupId()), () -> "Never begun: " + notice);
                default -> {}
            }
        }
    }

    void failOver() {
        underWay.clear();
    }

    void check(GroupShard shard) {
        for (var group : shard.list(List.of(), List.of())) {
            boolean rebalancing = underWay.contains(group.groupId());
            if (AT_REST.contains(group.groupState())) {
                assertFalse(rebalancing, () -> "No notice of the end of the rebalance: " + group);
            } else if (!group.groupState().equals("Reconciling")) {
                // If static members leave temporarily, the group may be reconciling without a rebalance.
                assertTrue(rebalancing, () -> "No notice of the beginning of the rebalance: " + group);
            }
        }
    }
}
