package io.barnabas.broker.shard;

import java.util.List;

import io.barnabas.protocol.heap.HeapShare;
import io.barnabas.storage.runtime.StateBudget;
import io.barnabas.storage.runtime.StatePool;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertTrue;

/** One user tries to take the room that the budget keeps for the others. */
class GreedyOwnerTest {
    private static final long HEAP = 1L << 30;
    private static final long PERCENT = (HEAP - HeapShare.BASE_BYTES) / 100;
    private static final long BEYOND_RESERVE = 5 * PERCENT;
    private static final int GREEDY = 1;
    private static final int MODEST = 2;
    private long metadata = 8 * PERCENT;
    private final StateBudget budget = new StateBudget(() -> HeapShare.CLIENT_STATE.bytes(HEAP, metadata, 0));
    private final StatePool groups = pool(HeapShare.GROUPS);

    private StatePool pool(HeapShare share) {
        return budget.newPool(
                new StatePool.Kind(share.name(), "", "", () -> share.bytes(HEAP, metadata, 0)), () -> 1, () -> 0);
    }

    @Test
    void partitionsAfterGroupsLeaveRoomForAnotherUser() {
        groups.add(MODEST, 6 << 20);
        while (groups.admits(GREEDY, 10_000, false)) {
            groups.add(GREEDY, 10_000);
        }
        assertTrue(groups.admits(MODEST, 100, false), "before the partitions");
        metadata += 5 * PERCENT;
        assertTrue(groups.admits(MODEST, 100, false), "ratio " + budget.usedRatio());
    }

    @Test
    @Tag("slow")
    void deletedStateStillCountsForItsOwner() {
        groups.add(MODEST, BEYOND_RESERVE);
        var room = new ShardMemory(HEAP / 10).roomIn(groups);
        long held = 0;
        for (; room.admits(GREEDY, 10_000, false); held += 10_000) {
            room.add(GREEDY, 10_000);
        }
        assertTrue(groups.admits(MODEST, 100, false), "before the deletion");
        room.add(GREEDY, -held);
        var next = new ShardMemory(HEAP / 10).roomIn(groups);
        while (next.admits(GREEDY, 100, false)) {
            next.add(GREEDY, 100);
        }
        assertTrue(groups.admits(MODEST, 100, false), "ratio " + budget.usedRatio());
    }

    @Test
    void oneUserWithTopicsAndGroupsLeavesRoomForAnother() {
        var producers = pool(HeapShare.PRODUCERS);
        groups.add(MODEST, 8 << 20);
        while (producers.admits("topic".hashCode(), 10_000, true)) {
            producers.add("topic".hashCode(), 10_000);
        }
        assertTrue(groups.admits(MODEST, 100, false), "before the groups");
        while (groups.admits(GREEDY, 100, false)) {
            groups.add(GREEDY, 100);
        }
        assertTrue(groups.admits(MODEST, 100, false), "ratio " + budget.usedRatio());
    }

    @Test
    void oneUserInThreePoolsLeavesRoomForAnother() {
        groups.add(MODEST, BEYOND_RESERVE);
        for (var pool : List.of(groups, pool(HeapShare.GROUP_MEMBERS), pool(HeapShare.TRANSACTIONAL_IDS))) {
            while (pool.admits(GREEDY, 1_000, true)) {
                pool.add(GREEDY, 1_000);
            }
        }
        assertTrue(groups.admits(MODEST, 100, false), "ratio " + budget.usedRatio());
    }

    @Test
    void oneUserWithOffsetsAndMembersLeavesRoomForAnother() {
        groups.add(MODEST, BEYOND_RESERVE);
        for (var pool : List.of(groups, pool(HeapShare.GROUP_MEMBERS))) {
            assertTrue(groups.admits(MODEST, 100, false), "before " + pool.label());
            while (pool.admits(GREEDY, 1_000, false)) {
                pool.add(GREEDY, 1_000);
            }
        }
        assertTrue(groups.admits(MODEST, 100, false), "ratio " + budget.usedRatio());
    }
}
