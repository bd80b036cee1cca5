package io.barnabas.broker.simulation.machines;

import java.io.IOException;
import java.net.ConnectException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

import io.barnabas.broker.client.connection.HostPort;
import io.barnabas.broker.peer.Lifelines;

/** The connections through which a process detects that others have ended. */
final class SimulatedLifelines implements Lifelines {
    private static final long MAX_LATENCY_NS = 2_000_000;
    private static final long CONNECT_TIMEOUT_MS = 1_000;
    private static final long REPEAT_MS = 200;

    private final SimulatedNetwork network;
    private final SimulatedProcess process;

    SimulatedLifelines(SimulatedNetwork network, SimulatedProcess process) {
        this.network = network;
        this.process = process;
    }

    @Override
    public CompletionStage<Lifeline> connect(int intendedId, HostPort address) {
        int nodeId = SimulatedProcess.nodeIdOf(address);
        var line = new CompletableFuture<Lifeline>();
        if (!network.isWhole(process.nodeId(), nodeId)) {
            process.timer().schedule(CONNECT_TIMEOUT_MS, () -> line.completeExceptionally(new IOException("timeout")));
            return line;
        }
        process.soon(() -> {
            var other = network.process(nodeId);
            int reached = network.reached(nodeId);
            if (reached == nodeId && other.isAlive()) {
                line.complete(new Line(other));
            } else if (reached != SimulatedNetwork.NOWHERE
                    && network.process(reached).isAlive()) {
                line.completeExceptionally(new IOException("another node answers"));
            } else {
                line.completeExceptionally(new ConnectException("refused"));
            }
        });
        return line;
    }

    @Override
    public void close() {}

    private final class Line implements Lifeline {
        private final CompletableFuture<Void> ended = new CompletableFuture<>();

        private Line(SimulatedProcess other) {
            other.whenClosed(() -> end(other));
        }

        private void end(SimulatedProcess other) {
            var events = network.events();
            events.afterNs(events.between(0, MAX_LATENCY_NS), () -> {
                if (network.isWhole(process.nodeId(), other.nodeId())) {
                    process.run(() -> ended.complete(null));
                } else {
                    events.afterMs(REPEAT_MS, () -> end(other));
                }
            });
        }

        @Override
        public CompletionStage<Void> ended() {
            return ended;
        }

        @Override
        public void close() {
            ended.complete(null);
        }
    }
}
