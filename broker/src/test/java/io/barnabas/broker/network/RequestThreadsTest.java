package io.barnabas.broker.network;

import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

class RequestThreadsTest {
    private final AtomicLong nanos = new AtomicLong();
    private final RequestThreads threads = new RequestThreads(nanos::get);
    private final Semaphore started = new Semaphore(0);
    private final Semaphore mayEnd = new Semaphore(0);

    @AfterEach
    void close() {
        threads.close();
        mayEnd.release(100);
    }

    @Test
    void theyAreStalledOnlyWhenAllOfThemHang() throws Exception {
        assertEquals(Optional.empty(), stallAfter(100));
        occupy(threads.executor(), 1);
        started.acquire();
        assertEquals(Optional.empty(), stallAfter(100));
        occupy(threads.executor(), 2);
        started.acquire();
        assertEquals(Optional.empty(), stallAfter(30));
        assertEquals(Optional.of("The request threads have finished no request for 30 s."), stallAfter(1));
        mayEnd.release();
        started.acquire();
        assertEquals(Optional.empty(), stallAfter(0));
    }

    @Test
    void aLongQueueThatMovesIsNoStall() throws Exception {
        occupy(threads.executor(), 20);
        started.acquire(2);
        for (int i = 0; i < 10; i++) {
            assertEquals(Optional.empty(), stallAfter(20));
            mayEnd.release();
            started.acquire();
        }
    }

    @Test
    void aLoginThatHangsIsAStall() throws Exception {
        occupy(threads.ofLogins(), 1);
        started.acquire();
        assertEquals(Optional.of("The login thread has finished no step of a login for 30 s."), stallAfter(31));
    }

    private void occupy(Executor pool, int tasks) {
        for (int i = 0; i < tasks; i++) {
            pool.execute(() -> {
                started.release();
                mayEnd.acquireUninterruptibly();
            });
        }
    }

    private Optional<String> stallAfter(int seconds) {
        nanos.addAndGet(TimeUnit.SECONDS.toNanos(seconds));
        return threads.stall();
    }
}
