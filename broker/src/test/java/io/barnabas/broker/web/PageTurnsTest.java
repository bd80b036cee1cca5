package io.barnabas.broker.web;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;

import io.barnabas.storage.testing.Wait;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class PageTurnsTest {
    private final PageTurns turns = new PageTurns();
    private final Semaphore mayEnd = new Semaphore(0);
    private final List<String> begun = new CopyOnWriteArrayList<>();
    private final AtomicInteger refused = new AtomicInteger();

    private void visit(String address) {
        var result = turns.inTurn(address, () -> {
            begun.add(address);
            mayEnd.acquireUninterruptibly();
            return address;
        });
        if (result.isEmpty()) {
            refused.incrementAndGet();
        }
    }

    @Test
    void anAddressThatFillsTheLineDelaysAnotherByOneTurn() {
        var threads = Executors.newCachedThreadPool();
        try {
            for (int i = 0; i < PageTurns.AT_A_TIME; i++) {
                threads.execute(() -> visit("flood"));
            }
            Wait.until(() -> begun.size() == PageTurns.AT_A_TIME);
            for (int i = 0; i < PageTurns.MAX_WAITING; i++) {
                threads.execute(() -> visit("flood"));
            }
            Wait.until(() -> turns.waiting() == PageTurns.MAX_WAITING);
            assertEquals(Optional.empty(), turns.inTurn("flood", () -> "too many"));

            threads.execute(() -> visit("other"));
            Wait.until(() -> refused.get() == 1);
            mayEnd.release(2);
            Wait.until(() -> begun.size() == PageTurns.AT_A_TIME + 2);
            assertTrue(begun.contains("other"), begun::toString);
        } finally {
            mayEnd.release(100);
            threads.shutdown();
        }
        Wait.until(threads::isTerminated);
        assertEquals(0, turns.waiting());
        assertEquals(1, refused.get());
    }
}
