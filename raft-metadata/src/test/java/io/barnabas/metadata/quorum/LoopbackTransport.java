package io.barnabas.metadata.quorum;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * A network inside the JVM that can lose connections and messages, and delay them. One thread per direction keeps
 * requests in order.
 */
final class LoopbackTransport implements RaftTransport {
    private record Way(int from, int to) {}

    /** Sees each request that is not urgent, and its answer, before the network decides what becomes of it. */
    interface Tap {
        void sees(int from, int to, byte[] frame);
    }

    /** The nodes of one network and the broken connections between them. */
    static final class Network implements AutoCloseable {
        private final Map<Integer, LoopbackTransport> nodes = new ConcurrentHashMap<>();
        private final Set<Way> cut = ConcurrentHashMap.newKeySet();
        private final Map<Way, ExecutorService> lanes = new ConcurrentHashMap<>();
        private final SplittableRandom random;
        private final Set<Integer> paused = new HashSet<>();
        private final List<Runnable> held = new ArrayList<>();
        private volatile Tap tap = (from, to, frame) -> {};
        private int lossPercent;
        private int maxDelayMs;

        Network(long seed) {
            random = new SplittableRandom(seed);
        }

        LoopbackTransport transportOf(int nodeId) {
            return new LoopbackTransport(this, nodeId);
        }

        void isolate(int nodeId) {
            for (int other : nodes.keySet()) {
                cut.add(new Way(nodeId, other));
                cut.add(new Way(other, nodeId));
            }
        }

        void tap(Tap newTap) {
            tap = newTap;
        }

        /** Holds back the messages from and to a node until {@link #heal}. */
        synchronized void pause(int nodeId) {
            paused.add(nodeId);
        }

        void cutOneWay(int from, int to) {
            cut.add(new Way(from, to));
        }

        synchronized void lose(int percent) {
            lossPercent = percent;
        }

        synchronized void delay(int upToMs) {
            maxDelayMs = upToMs;
        }

        /** Delivers a request on the calling thread. Nobody receives the answer. */
        void deliver(int from, int to, byte[] request) {
            nodes.get(to).receiver.receive(from, request, answer -> {});
        }

        /** Simulates a crash: no message of the node arrives any more. */
        void kill(int nodeId) {
            var node = nodes.remove(nodeId);
            if (node != null) {
                node.dead = true;
            }
        }

        synchronized void heal() {
            cut.clear();
            lossPercent = 0;
            maxDelayMs = 0;
            paused.clear();
            held.forEach(Runnable::run);
            held.clear();
        }

        private synchronized boolean loses(Way way) {
            return cut.contains(way) || random.nextInt(100) < lossPercent;
        }

        private synchronized int delayMs() {
            return maxDelayMs == 0 ? 0 : random.nextInt(maxDelayMs);
        }

        private synchronized void carry(Way way, Runnable arrival) {
            if (paused.contains(way.from()) || paused.contains(way.to())) {
                held.add(() -> carry(way, arrival));
                return;
            }
            if (loses(way)) {
                return;
            }
            long due = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(delayMs());
            lane(way).execute(() -> {
                for (long left = due - System.nanoTime(); left > 0; left = due - System.nanoTime()) {
                    LockSupport.parkNanos(left);
                }
                arrival.run();
            });
        }

        private ExecutorService lane(Way way) {
            return lanes.computeIfAbsent(
                    way,
                    key -> Executors.newSingleThreadExecutor(task -> {
                        var thread = new Thread(task, "loopback-" + key);
                        thread.setDaemon(true);
                        return thread;
                    }));
        }

        @Override
        public void close() {
            lanes.values().forEach(ExecutorService::shutdown);
        }
    }

    private final Network network;
    private final int nodeId;
    private volatile Receiver receiver;
    private volatile boolean dead;

    private LoopbackTransport(Network network, int nodeId) {
        this.network = network;
        this.nodeId = nodeId;
    }

    @Override
    public CompletionStage<byte[]> send(int to, byte[] request, boolean isUrgent, long timeoutMs) {
        var reply = new CompletableFuture<byte[]>();
        if (!isUrgent && !dead) {
            network.tap.sees(nodeId, to, request);
        }
        var target = network.nodes.get(to);
        if (dead || target == null) {
            reply.completeExceptionally(new IOException("node " + to + " is not running"));
            return reply;
        }
        reply.orTimeout(timeoutMs, TimeUnit.MILLISECONDS);
        Consumer<byte[]> answer = bytes -> {
            if (!isUrgent && !target.dead) {
                network.tap.sees(to, nodeId, bytes);
            }
            if (!target.dead) {
                network.carry(new Way(to, nodeId), () -> reply.complete(bytes));
            }
        };
        network.carry(new Way(nodeId, to), () -> {
            if (!target.dead) {
                try {
                    target.receiver.receive(nodeId, request, answer);
                } catch (ForeignQuorumException refused) {
                    reply.completeExceptionally(new IOException(refused));
                }
            }
        });
        return reply;
    }

    @Override
    public void listen(Receiver newReceiver) {
        receiver = newReceiver;
        network.nodes.put(nodeId, this);
    }

    @Override
    public void close() {
        dead = true;
        network.nodes.remove(nodeId, this);
    }
}
