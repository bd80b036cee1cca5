package io.barnabas.broker.network;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.Executor;

import io.netty.channel.Channel;

/**
 * Runs the steps of TLS handshakes and logins on the request threads, one at a time. However many connections log in,
 * they take one thread, and a request waits for at most one step. Any thread.
 */
final class LoginQueue {
    private final Executor threads;
    private final Set<Turn> waiting = new LinkedHashSet<>();
    private boolean running;

    LoginQueue(Executor threads) {
        this.threads = threads;
    }

    /** Takes the steps of one connection. They are dropped when it closes, so the queue is as bounded as connections. */
    @SuppressWarnings("FutureReturnValueIgnored") // It is the same future.
    Executor of(Channel channel) {
        var own = new LinkedHashSet<Turn>(2);
        channel.closeFuture().addListener(closed -> drop(own));
        return step -> {
            if (add(new Turn(step, own), channel)) {
                threads.execute(this::runNext);
            }
        };
    }

    /** Returns whether the caller must start a thread. */
    private synchronized boolean add(Turn turn, Channel channel) {
        if (!channel.isOpen()) {
            return false;
        }
        waiting.add(turn);
        turn.ofConnection.add(turn);
        boolean wasRunning = running;
        running = true;
        return !wasRunning;
    }

    private synchronized void drop(Set<Turn> ofConnection) {
        ofConnection.forEach(waiting::remove);
        ofConnection.clear();
    }

    private void runNext() {
        var step = next();
        if (step == null) {
            return;
        }
        try {
            step.run();
        } finally {
            if (goesOn()) {
                threads.execute(this::runNext);
            }
        }
    }

    private synchronized Runnable next() {
        if (!goesOn()) {
            return null;
        }
        var turn = waiting.iterator().next();
        waiting.remove(turn);
        turn.ofConnection.remove(turn);
        return turn.step;
    }

    private synchronized boolean goesOn() {
        running = !waiting.isEmpty();
        return running;
    }

    /** No record, because two turns of the same step are different. */
    private static final class Turn {
        final Runnable step;
        final Set<Turn> ofConnection;

        Turn(Runnable step, Set<Turn> ofConnection) {
            this.step = step;
            this.ofConnection = ofConnection;
        }
    }
}
