package io.barnabas.broker.pool;

import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

class PoolSharesTest {
    private final PoolShares pool = new PoolShares(1_000, 200);

    private void takeAll(String principal) {
        while (pool.tryTake(principal, 1)) {
            assertTrue(pool.used() <= 1_200);
        }
    }

    @Test
    void aLonePrincipalGetsTheCapacityAndNoMore() {
        takeAll("a");
        assertEquals(1_000, pool.heldBy("a"));
        assertTrue(pool.admits("a", 0));
        pool.add("a", -10);
        assertTrue(pool.admits("a", 10));
        assertFalse(pool.admits("a", 11));
    }

    @Test
    void onlyThePrincipalThatHoldsMostIsRefused() {
        pool.add("busy", 300);
        takeAll("greedy");
        assertEquals("greedy", pool.largestHolder());
        assertTrue(pool.admits("busy", 100));
        assertTrue(pool.admits("new", 100));
    }

    @Test
    void severalGreedyPrincipalsLeaveRoomForAModestOne() {
        for (var greedy : new String[] {"a", "b", "c", "d", "e"}) {
            takeAll(greedy);
        }
        assertTrue(pool.tryTake("modest", 10));
    }

    @Test
    void storedStateCountsBeyondTheLimit() {
        pool.add("a", 5_000);
        assertFalse(pool.admits("b", 1));
        pool.add("a", -5_000);
        assertEquals(0, pool.used());
        assertNull(pool.largestHolder());
    }
}
