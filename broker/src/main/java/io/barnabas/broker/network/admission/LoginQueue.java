package io.barnabas.broker.network.admission;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;

import io.barnabas.broker.pool.AddressGroups;
import io.barnabas.broker.pool.FairQueue;
import io.barnabas.broker.request.Connection;
import io.netty.channel.Channel;

/**
 * Runs the steps of TLS handshakes and logins, one at a time. Connections that have logged in before come first. Of the
 * strangers, the listeners take turns, and within a listener the addresses, so that a flood delays only its own
 * address. Any thread.
 */
public final class LoginQueue {
    private final Executor threads;
    private final Set<Turn> ofKnown = new LinkedHashSet<>();
    /** By listener and network. Whose turn is next comes first, and nothing in here is empty. */
    private final Map<String, FairQueue<Turn>> ofStrangers = new LinkedHashMap<>();

    private boolean running;

    public LoginQueue(Executor threads) {
        this.threads = threads;
    }

    /** Takes the steps of one connection. They are dropped when it closes, so the queue is as bounded as connections. */
    @SuppressWarnings("FutureReturnValueIgnored") // It is the same future.
    public Executor of(Channel channel, Connection connection) {
        var source = new Source(connection.listenerName(), AddressGroups.of(connection.clientAddress()));
        channel.closeFuture().addListener(closed -> drop(source));
        return step -> {
            boolean isStranger = channel.pipeline().get(PreAuthHandler.class) != null;
            if (add(new Turn(step, source, isStranger), channel)) {
                threads.execute(this::runNext);
            }
        };
    }

    /** Returns whether the caller must start a thread. */
    private synchronized boolean add(Turn turn, Channel channel) {
        if (!channel.isOpen()) {
            return false;
        }
        if (turn.isOfStranger) {
            ofStrangers
                    .computeIfAbsent(turn.source.listener, listener -> new FairQueue<>())
                    .add(turn.source.network, turn);
        } else {
            ofKnown.add(turn);
        }
        turn.source.waiting.add(turn);
        boolean wasRunning = running;
        running = true;
        return !wasRunning;
    }

    private synchronized void drop(Source source) {
        source.waiting.forEach(this::remove);
        source.waiting.clear();
    }

    private void remove(Turn turn) {
        if (!turn.isOfStranger) {
            ofKnown.remove(turn);
            return;
        }
        var networks = ofStrangers.get(turn.source.listener);
        networks.remove(turn.source.network, turn);
        if (networks.isEmpty()) {
            ofStrangers.remove(turn.source.listener);
        }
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
        var turn = ofKnown.isEmpty()
                ? rotate(ofStrangers).poll()
                : ofKnown.iterator().next();
        remove(turn);
        turn.source.waiting.remove(turn);
        return turn.step;
    }

    /** Moves the first entry to the end, and returns its value. */
    private static <K, V> V rotate(Map<K, V> inOrder) {
        var key = inOrder.keySet().iterator().next();
        var value = inOrder.remove(key);
        inOrder.put(key, value);
        return value;
    }

    private synchronized boolean goesOn() {
        running = !ofKnown.isEmpty() || !ofStrangers.isEmpty();
        return running;
    }

    /** One connection. */
    private static final class Source {
        final String listener;
        final String network;
        final Set<Turn> waiting = new LinkedHashSet<>(2);

        Source(String listener, String network) {
            this.listener = listener;
            this.network = network;
        }
    }

    /** No record, because two turns of the same step are different. */
    private static final class Turn {
        final Runnable step;
        final Source source;
        final boolean isOfStranger;

        Turn(Runnable step, Source source, boolean isOfStranger) {
            this.step = step;
            this.source = source;
            this.isOfStranger = isOfStranger;
        }
    }
}
