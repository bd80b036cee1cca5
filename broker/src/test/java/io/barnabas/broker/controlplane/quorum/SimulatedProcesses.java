package io.barnabas.broker.controlplane.quorum;

import java.io.IOException;
import java.net.ConnectException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

import io.barnabas.broker.client.connection.HostPort;
import io.barnabas.broker.peer.Lifelines;
import io.barnabas.broker.time.Timer;

/** Simulates processes that listen on different ports, and that a test can kill or disconnect. Uses simulated time. */
final class SimulatedProcesses implements Lifelines, Timer {
    enum State {
        LISTENING,
        ENDED,
        CUT_OFF
    }

    private record Task(long atMs, long number, Runnable action) {}

    private final PriorityQueue<Task> tasks =
            new PriorityQueue<>(Comparator.comparingLong(Task::atMs).thenComparingLong(Task::number));
    private final Map<Integer, State> states = new HashMap<>();
    private final Map<Integer, List<CompletableFuture<Void>>> open = new HashMap<>();
    private long number;
    long nowMs = 10_000;
    int attempts;

    @Override
    public CompletionStage<Lifeline> connect(int nodeId, HostPort address) {
        attempts++;
        return switch (states.getOrDefault(address.port(), State.LISTENING)) {
            case LISTENING -> {
                var ended = new CompletableFuture<Void>();
                open.computeIfAbsent(address.port(), port -> new ArrayList<>()).add(ended);
                yield CompletableFuture.completedFuture(new Line(ended));
            }
            case ENDED -> CompletableFuture.failedFuture(new ConnectException("refused"));
            case CUT_OFF -> CompletableFuture.failedFuture(new IOException("timed out"));
        };
    }

    private record Line(CompletableFuture<Void> ended) implements Lifeline {
        @Override
        public void close() {
            ended.complete(null);
        }
    }

    @Override
    public Deadline schedule(long delayMs, Runnable task) {
        var next = new Task(nowMs + delayMs, number++, task);
        tasks.add(next);
        return () -> tasks.remove(next);
    }

    /** Lets time pass and runs the tasks that are due. */
    void pass(long ms) {
        long untilMs = nowMs + ms;
        while (!tasks.isEmpty() && tasks.peek().atMs() <= untilMs) {
            var task = tasks.poll();
            nowMs = task.atMs();
            task.action().run();
        }
        nowMs = untilMs;
    }

    /** Closes the open connections to a port, and sets what happens to new ones. */
    void become(int port, State next) {
        states.put(port, next);
        var closing = open.remove(port);
        if (closing != null) {
            closing.forEach(ended -> ended.complete(null));
        }
    }

    @Override
    public void close() {}
}
