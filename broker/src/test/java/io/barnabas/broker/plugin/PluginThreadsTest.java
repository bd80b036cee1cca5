package io.barnabas.broker.plugin;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class PluginThreadsTest {
    private final CompletableFuture<String> gate = new CompletableFuture<>();

    @Test
    void anOwnerWhoseCallsHangLeavesThreadsAndRoomForOthers() {
        try (var threads = new PluginThreads("test", 4, 5)) {
            var hanging = Stream.generate(() -> threads.call("greedy", gate::join))
                    .limit(6)
                    .toList();
            assertTrue(threads.call("greedy", gate::join).isCompletedExceptionally());
            assertEquals("served", threads.call("other", () -> "served").join());
            gate.complete("late");
            hanging.forEach(call -> assertEquals("late", call.join()));
        }
    }

    @Test
    void ownersTakeTurnsAndAWithdrawnCallNeverRuns() {
        var order = new ArrayList<String>();
        try (var threads = new PluginThreads("test", 1, 5)) {
            var first = threads.call('x', gate::join);
            var calls = Stream.of("a1", "a2", "a3", "b1")
                    .map(name -> threads.call(name.charAt(0), () -> order.add(name)))
                    .toList();
            calls.get(1).cancel(false);
            gate.completeExceptionally(new StackOverflowError());
            calls.get(2).join();
            assertTrue(first.isCompletedExceptionally());
            assertEquals(List.of("a1", "b1", "a3"), order);
        }
    }

    @Test
    void closingFailsWhatWaitsAndReachesAPluginThatHangs() {
        var threads = new PluginThreads("test", 1, 5);
        var running = threads.call("a", gate::join);
        var waiting = threads.call("a", gate::join);
        threads.closeWith(() -> gate.complete("closed"));
        assertEquals("closed", running.join());
        assertTrue(waiting.isCompletedExceptionally());
        assertTrue(threads.call("a", gate::join).isCompletedExceptionally());
    }
}
