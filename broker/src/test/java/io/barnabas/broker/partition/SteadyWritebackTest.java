package io.barnabas.broker.partition;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;

import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

class SteadyWritebackTest {
    private final Queue<Runnable> due = new ArrayDeque<>();
    private final Queue<Runnable> afterPause = new ArrayDeque<>();
    private final List<String> written = new ArrayList<>();
    private final SteadyWriteback writeback = new SteadyWriteback(due, Runnable::run, (delayMs, task) -> {
        afterPause.add(task);
        return () -> false;
    });

    private void becomesDue(String log) {
        due.add(() -> written.add(log));
        writeback.ensureRunning();
    }

    @Test
    void pausesAfterEachLogAndHasNoTimerWhileNoneIsDue() {
        becomesDue("a");
        becomesDue("b");
        assertEquals(List.of("a"), written);

        afterPause.remove().run();
        assertEquals(List.of("a", "b"), written);

        afterPause.remove().run();
        writeback.ensureRunning();
        assertEquals(0, afterPause.size());

        becomesDue("c");
        assertEquals(List.of("a", "b", "c"), written);
    }

    @Test
    void beginsAgainIfNoThreadCouldBeStarted() {
        var attempts = new AtomicInteger();
        Executor failsOnce = task -> {
            if (attempts.incrementAndGet() == 1) {
                throw new RejectedExecutionException();
            }
            task.run();
        };
        var starved = new SteadyWriteback(due, failsOnce, (delayMs, task) -> () -> false);
        due.add(() -> written.add("a"));

        assertThrows(RejectedExecutionException.class, starved::ensureRunning);
        starved.ensureRunning();
        assertEquals(List.of("a"), written);
    }

    @Test
    void goesOnAfterAnUnexpectedFailure() {
        due.add(() -> {
            throw new IllegalStateException();
        });
        assertThrows(IllegalStateException.class, () -> becomesDue("a"));

        afterPause.remove().run();
        assertEquals(List.of("a"), written);
    }
}
