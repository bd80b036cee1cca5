package io.barnabas.broker.simulation.machines;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.IntUnaryOperator;
import java.util.function.Supplier;

import io.barnabas.broker.network.SimulatedListener;
import io.barnabas.broker.peer.Lane;
import io.barnabas.broker.peer.PeerException;
import io.barnabas.broker.peer.Peers;
import io.barnabas.broker.testing.ReusedBuffer;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.FetchRequest;
import io.barnabas.protocol.message.FetchResponse;
import io.barnabas.protocol.wire.ApiMessage;

/** The connections of one process to other nodes. They behave like those over sockets. */
final class SimulatedPeers implements Peers {
    private static final long MAX_CONNECT_NS = 2_000_000;
    private static final long MAX_CONNECT_MS = 10_000;

    private final Supplier<SimulatedNetwork> networks;
    private final SimulatedProcess process;
    private final IntUnaryOperator nodes;
    private final Function<SimulatedProcess, SimulatedListener> port;
    private final Map<Target, Link> links = new LinkedHashMap<>();
    private boolean closed;

    private record Target(int nodeId, Lane lane, int number) {}

    /**
     * @param networks where the addresses lead now
     * @param nodes the node at the address for an id; {@link SimulatedNetwork#NOWHERE} if there is none to accept
     * @param port which listener of the nodes to use
     */
    SimulatedPeers(
            Supplier<SimulatedNetwork> networks,
            SimulatedProcess process,
            IntUnaryOperator nodes,
            Function<SimulatedProcess, SimulatedListener> port) {
        this.networks = networks;
        this.process = process;
        this.nodes = nodes;
        this.port = port;
    }

    private static final class Call {
        private final ApiMessage request;
        private final CompletableFuture<ApiMessage> answer = new CompletableFuture<>();
        private boolean sent;

        private Call(ApiMessage request) {
            this.request = request;
        }

        private void fail(String why) {
            answer.completeExceptionally(
                    new PeerException(ApiKey.of(request.apiKey()).orElseThrow().title() + " failed: " + why, sent));
        }
    }

    @Override
    public <R extends ApiMessage> CompletionStage<R> send(int nodeId, Lane lane, ApiMessage request, long timeoutMs) {
        return send(nodeId, lane, 0, request, timeoutMs);
    }

    @Override
    public <R extends ApiMessage> CompletionStage<R> send(
            int nodeId, Lane lane, int connection, ApiMessage request, long timeoutMs) {
        return send(new Target(nodeId, lane, connection), request, timeoutMs);
    }

    @SuppressWarnings("unchecked")
    private <R extends ApiMessage> CompletionStage<R> send(Target target, ApiMessage request, long timeoutMs) {
        var call = new Call(request);
        var link = links.computeIfAbsent(target, Link::new);
        var deadline = process.timer().schedule(timeoutMs, () -> link.timeOut(call));
        call.answer.whenComplete((answer, failure) -> deadline.cancel());
        process.soon(() -> link.accept(call));
        return (CompletionStage<R>) call.answer;
    }

    @Override
    public CompletionStage<Void> fetch(
            int nodeId,
            int connection,
            FetchRequest request,
            long timeoutMs,
            Function<FetchResponse, CompletionStage<Void>> use) {
        return this.<FetchResponse>send(new Target(nodeId, Lane.BULK, connection), request, timeoutMs)
                .thenCompose(response -> ReusedBuffer.after(response, use));
    }

    @Override
    public void close() {
        closed = true;
        links.values().forEach(Link::close);
    }

    /** The connection to one node for one lane. */
    private final class Link {
        private final Target target;
        private final ArrayDeque<Call> waiting = new ArrayDeque<>();
        private ClientConnection connection;
        private boolean connecting;

        private Link(Target target) {
            this.target = target;
        }

        private void accept(Call call) {
            waiting.add(call);
            if (connection != null && connection.isOpen()) {
                sendWaiting();
            } else if (!connecting) {
                connecting = true;
                connect(process.network().events().nanoTime());
            }
        }

        private void connect(long sinceNs) {
            var events = process.network().events();
            events.afterNs(
                    events.between(0, MAX_CONNECT_NS),
                    () -> process.run(() -> {
                        var network = networks.get();
                        int node = nodes.applyAsInt(target.nodeId());
                        if (closed) {
                            refuse("this node is shutting down");
                        } else if (node == SimulatedNetwork.NOWHERE || !process.findsAddressOf(node)) {
                            refuse("its address is unknown");
                        } else if (network.isWhole(network.idOf(process), node)) {
                            connection = network.connect(process, node, port);
                            if (connection == null) {
                                refuse("the connection was refused");
                            } else {
                                connecting = false;
                                sendWaiting();
                            }
                        } else if (events.nanoTime() - sinceNs > MAX_CONNECT_MS * 1_000_000) {
                            refuse("it did not accept the connection");
                        } else {
                            events.afterMs(events.between(0, 500), () -> process.run(() -> connect(sinceNs)));
                        }
                    }));
        }

        private void refuse(String why) {
            connecting = false;
            var refused = new ArrayDeque<>(waiting);
            waiting.clear();
            refused.forEach(call -> call.fail(why));
        }

        private void sendWaiting() {
            for (var next = waiting.poll(); next != null; next = waiting.poll()) {
                var call = next;
                call.sent = true;
                int version = networks.get()
                        .versionFor(process, ApiKey.of(call.request.apiKey()).orElseThrow());
                connection.<ApiMessage>send(call.request, version, (ApiMessage response, IOException failure) -> {
                    if (failure == null) {
                        call.answer.complete(response);
                    } else {
                        call.fail(failure.getMessage());
                    }
                });
            }
        }

        private void timeOut(Call call) {
            if (call.answer.isDone()) {
                return;
            }
            if (call.sent) {
                // End the connection, because responses to later requests would also be late.
                connection.end();
            } else {
                waiting.remove(call);
                call.fail("no connection in time");
            }
        }

        private void close() {
            if (connection != null) {
                connection.end();
            }
            refuse("this node is shutting down");
        }
    }
}
