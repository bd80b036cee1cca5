package io.barnabas.storage.runtime;

import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class StatePoolTest {
    private static final long SIZE = 300_000;

    private double usablePart = 1;
    private final StatePool pool = new StatePool(
            new StatePool.Kind("things", "things", "Delete some."), () -> SIZE, () -> usablePart, () -> 0);

    /** Returns how many bytes the owner got. */
    private long fill(int owner, boolean isNew) {
        long before = pool.usedBytes();
        while (pool.admits(owner, 10, isNew)) {
            pool.add(owner, 10);
        }
        return pool.usedBytes() - before;
    }

    @Test
    void whatExistsCanGrowAfterNewThingsAreRefused() {
        assertEquals(SIZE * 0.8, (double) fill(1, true), 20);
        assertEquals(SIZE * 0.1, (double) fill(1, false), 20);
        assertTrue(pool.admits(1, 0, false));
        assertEquals("The broker has no memory for further things of Ann. Delete some.", pool.refuse(1, "Ann"));
        assertEquals(1, pool.refusals());
    }

    @Test
    void greedyOwnersLeaveRoomForTheNextOne() {
        for (int owner = 1; owner <= 8; owner++) {
            assertTrue(fill(owner, false) > 100, "owner " + owner);
        }
        assertTrue(pool.usedBytes() <= SIZE);
    }

    @Test
    void aLargeOwnerGoesOnIfAnotherHoldsMore() {
        pool.add(1, SIZE / 3);
        fill(2, false);
        assertTrue(pool.admits(1, 1_000, true));
        assertFalse(pool.admits(2, 10, false));
    }

    @Test
    void roomIsKeptForAFailover() {
        usablePart = 0.5;
        assertEquals(SIZE * 0.45, (double) fill(1, false), 20);
        usablePart = 0.01;
        assertEquals(SIZE / 3, pool.limitBytes());
    }

    @Test
    void stateBeyondTheLimitIsCountedAndRefusesOnlyGrowth() {
        pool.add(1, 2 * SIZE);
        assertFalse(pool.admits(2, 10, false));
        assertTrue(pool.admits(1, -10, false));
        pool.add(1, -2 * SIZE);
        assertTrue(pool.admits(1, SIZE / 4, true));
    }
}
