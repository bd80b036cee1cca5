package io.barnabas.broker.pool;

import java.util.HashMap;
import java.util.List;
import java.util.Random;

import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

class EvictingPoolTest {
    private final EvictingPool<Integer> pool = new EvictingPool<>(10);

    private void fill(String principal) {
        for (int item = 0; item < 10; item++) {
            assertEquals(List.of(), pool.take(principal, item, 1));
        }
    }

    @Test
    void aLonePrincipalGetsAllAndIsThenRefused() {
        fill("a");
        assertNull(pool.take("a", 10, 1));
        assertNull(pool.take("a", 0, 2));
        assertEquals(List.of(), pool.take("a", 0, 1));
        assertEquals(10, pool.used());
    }

    @Test
    void theLargestHolderMakesRoomUntilTheSharesAreEqual() {
        fill("a");
        pool.touch(0);
        assertEquals(List.of(1, 2), pool.take("b", 10, 2));
        assertEquals(List.of(3, 4, 5), pool.take("b", 10, 5));
        assertNull(pool.take("b", 11, 1));
        assertNull(pool.take("a", 12, 1));
        assertFalse(pool.remove(1));
    }

    @Test
    void aPrincipalCanReplaceItsOwnItems() {
        assertEquals(List.of(), pool.takeOrReplace("b", -1, 1));
        assertEquals(List.of(), pool.takeOrReplace("a", 0, 9));
        assertEquals(List.of(0), pool.takeOrReplace("a", 1, 9));
        assertEquals(List.of(2), pool.takeOrReplace("c", 2, 11));
        assertEquals(1, pool.heldBy("b"));
    }

    @Test
    void aNewPrincipalReplacesOneOfManyEqualOnes() {
        for (int item = 0; item < 10; item++) {
            pool.take("user" + item, item, 1);
        }
        assertEquals(List.of(0), pool.takeOrReplace("new", 10, 1));
    }

    @Test
    void theCountsAgreeWithWhatWasTakenAndEvicted() {
        var random = new Random(1);
        var amounts = new HashMap<Integer, Integer>();
        for (int step = 0; step < 20_000; step++) {
            int item = random.nextInt(30);
            int amount = random.nextInt(1 + random.nextInt(12));
            var principal = "user" + random.nextInt(4);
            if (random.nextInt(4) == 0) {
                assertEquals(amounts.remove(item) != null, pool.remove(item));
                continue;
            }
            var evicted = random.nextBoolean()
                    ? pool.take(principal, item, amount)
                    : pool.takeOrReplace(principal, item, amount);
            if (evicted != null) {
                amounts.put(item, amount);
                evicted.forEach(gone -> assertNotNull(amounts.remove(gone)));
            }
            assertEquals(amounts.values().stream().mapToInt(each -> each).sum(), pool.used());
            assertTrue(pool.used() <= 10);
        }
    }
}
