package io.barnabas.broker.network;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;

import io.barnabas.broker.job.IoJob;
import io.barnabas.storage.testing.Wait;
import io.netty.channel.EventLoop;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Which thread runs a job, and which one runs the loop meanwhile. */
class IoThreadsTest {
    private static final String ELSEWHERE = "elsewhere";

    private final IoThreads threads = new IoThreads("io", 1);
    private final EventLoop loop = threads.group().next();

    @AfterEach
    void close() {
        threads.close();
    }

    @Test
    void aShortJobNeedsNoOtherThread() {
        assertEquals("io-0", post(new Noted(0, () -> {})).place.join());
    }

    @Test
    void aLongJobRunsElsewhere() {
        assertEquals(ELSEWHERE, post(new Noted(Long.MAX_VALUE, () -> {})).place.join());
    }

    @Test
    void theThreadOfAnotherGroupRunsNoJob() {
        try (var ofController = new IoThreads("controller-io", 1)) {
            var job = new Noted(0, () -> {});
            ofController.group().execute(() -> threads.execute(job));
            assertEquals(ELSEWHERE, job.place.join());
        }
    }

    @Test
    void aJobCannotTouchConnections() {
        var isInLoop = new CompletableFuture<Boolean>();
        post(new Noted(0, () -> isInLoop.complete(loop.inEventLoop())));
        assertFalse(isInLoop.join());
    }

    @Test
    void aStandInRunsTheLoopUntilAStalledJobEnds() throws Exception {
        var disk = new Semaphore(0);
        var stalled = new Noted(0, disk::acquireUninterruptibly);
        var behind = new Noted(0, () -> {});
        loop.execute(() -> {
            threads.execute(stalled);
            threads.execute(behind);
        });
        assertEquals(ELSEWHERE, behind.place.join());
        assertEquals(
                "stand-in-io-0",
                loop.submit(() -> Thread.currentThread().getName()).get());
        assertTrue(loop.submit(() -> loop.inEventLoop()).get());
        assertEquals(ELSEWHERE, post(new Noted(0, () -> {})).place.join());

        disk.release();
        stalled.stallEnded.await();
        // The stalled job has used up the time of its turn.
        Wait.until(() -> post(new Noted(0, () -> {})).place.join().equals("io-0"));
    }

    @Test
    void aJobOfAStalledJobDoesNotWaitForIt() {
        var disk = new Semaphore(0);
        var caused = new Noted(0, () -> {});
        var stalled = post(new Noted(0, () -> {
            disk.acquireUninterruptibly();
            threads.execute(caused);
            disk.acquireUninterruptibly();
        }));
        var nextTurn = new Semaphore(0);
        try {
            Wait.until(() -> stalled.isStalled);
            // As if the stand-in were asleep.
            loop.execute(nextTurn::acquireUninterruptibly);
            Wait.until(nextTurn::hasQueuedThreads);
            disk.release();
            Wait.until(caused.place::isDone);
            assertEquals(ELSEWHERE, caused.place.join());
        } finally {
            nextTurn.release();
            disk.release(2);
        }
    }

    @Test
    void tasksKeepTheirOrderAcrossHandOvers() throws Exception {
        int[] unguarded = new int[1];
        var outOfOrder = new AtomicInteger();
        int posted = 0;
        for (int stall = 0; stall < 5; stall++) {
            var disk = new Semaphore(0);
            var job = post(new Noted(0, disk::acquireUninterruptibly));
            while (!job.place.getNow("").equals(ELSEWHERE) && job.stallEnded.getCount() > 0) {
                int number = posted++;
                loop.submit(() -> outOfOrder.addAndGet(unguarded[0]++ == number ? 0 : 1))
                        .get();
                if (job.isStalled) {
                    disk.release();
                }
            }
        }
        assertEquals(posted, loop.submit(() -> unguarded[0]).get());
        assertEquals(0, outOfOrder.get());
    }

    private Noted post(Noted job) {
        loop.execute(() -> threads.execute(job));
        return job;
    }

    private static final class Noted implements IoJob {
        private final long expectedNanos;
        private final Runnable work;
        private final CompletableFuture<String> place = new CompletableFuture<>();
        private final CountDownLatch stallEnded = new CountDownLatch(1);
        private volatile boolean isStalled;

        private Noted(long expectedNanos, Runnable work) {
            this.expectedNanos = expectedNanos;
            this.work = work;
        }

        @Override
        public long expectedNanos() {
            return expectedNanos;
        }

        @Override
        public void run() {
            place.complete(Thread.currentThread().getName());
            work.run();
        }

        @Override
        public void runElsewhere() {
            place.complete(ELSEWHERE);
        }

        @Override
        public Runnable stalls() {
            isStalled = true;
            return stallEnded::countDown;
        }
    }
}
