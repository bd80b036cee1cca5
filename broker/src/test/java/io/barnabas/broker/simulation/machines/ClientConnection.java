package io.barnabas.broker.simulation.machines;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

import io.barnabas.broker.network.SimulatedListener;
import io.barnabas.broker.request.ClientPrincipal;
import io.barnabas.broker.testing.RawClient;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.ResponseHeader;
import io.barnabas.protocol.wire.ApiMessage;
import io.barnabas.protocol.wire.WireReader;

/**
 * A connection from a client, which may be another broker, to a broker. It behaves like TCP: bytes arrive in order, in
 * pieces of any size, and bytes in transit are lost when the connection ends. Requests and responses pass through the
 * real codecs.
 */
public final class ClientConnection {
    private static final long MIN_LATENCY_NS = 20_000;
    private static final long MAX_LATENCY_NS = 1_000_000;
    /** The longest time until TCP sends lost data again. */
    private static final long MAX_REPEAT_NS = 200_000_000;
    /** The test fails if a request waits longer than this. */
    private static final long MAX_ANSWER_NS = 60_000_000_000L;
    /** The longest time until the other side notices that a machine has lost power. */
    private static final long MAX_SILENCE_NS = 5_000_000_000L;

    private static final long MAX_PATIENCE_MS = 100;

    private final SimulatedNetwork network;
    private final EventQueue events;
    private final SimulatedProcess client;
    private final SimulatedProcess server;
    private final SimulatedListener listener;
    private final Direction toServer;
    private final Direction toClient;
    private final ArrayDeque<Pending> unanswered = new ArrayDeque<>();
    private SimulatedListener.Socket socket;
    private byte[] received = new byte[0];
    private int correlationId;
    private boolean open = true;
    /** Whether the client has given up, while its last requests are still on their way. */
    private boolean lingers;

    private record Pending(
            ApiKey api, short version, int correlationId, long sentNs, BiConsumer<ApiMessage, IOException> whenDone) {}

    /** @param client null for a client outside of the cluster */
    ClientConnection(
            SimulatedNetwork network, SimulatedProcess client, SimulatedProcess server, SimulatedListener listener) {
        this.network = network;
        this.events = network.events();
        this.client = client;
        this.server = server;
        this.listener = listener;
        int from = client == null ? SimulatedNetwork.OUTSIDE : network.idOf(client);
        toServer = new Direction(from, server.nodeId());
        toClient = new Direction(server.nodeId(), from);
        server.run(() -> socket = listener.connect(server.newThread()));
    }

    /** Makes this the connection of a user. Call it before the first request. */
    public void logIn(String user) {
        server.run(() -> socket.authenticateAs(new ClientPrincipal("User:" + user, ClientPrincipal.ANONYMOUS.proof())));
    }

    /** One direction of the connection. Delivers all bytes in order. */
    private final class Direction {
        private final int from;
        private final int to;
        private final ArrayDeque<Runnable> underWay = new ArrayDeque<>();
        private long lastNs;

        private Direction(int from, int to) {
            this.from = from;
            this.to = to;
        }

        private void carry(Runnable delivery) {
            underWay.add(delivery);
            long latencyNs = events.between(MIN_LATENCY_NS, MAX_LATENCY_NS) + network.drawDelayNs(from, to);
            lastNs = Math.max(lastNs + 1, events.nanoTime() + latencyNs);
            events.afterNs(lastNs - events.nanoTime(), this::deliver);
        }

        private void deliver() {
            if (network.isCut(from, to)) {
                if (isOpenAtServer()) {
                    events.afterNs(events.between(0, MAX_REPEAT_NS), this::deliver);
                }
            } else {
                underWay.poll().run();
            }
        }
    }

    /** The process that opened the connection; null if it was a client outside of the cluster. */
    public SimulatedProcess client() {
        return client;
    }

    public SimulatedProcess server() {
        return server;
    }

    SimulatedListener listener() {
        return listener;
    }

    public boolean isOpen() {
        return open;
    }

    boolean isOpenAtServer() {
        return open || (lingers && server.isAlive());
    }

    /** Whether no request waits for its response. */
    public boolean isIdle() {
        return unanswered.isEmpty();
    }

    /** Holds the next request back in the network. Its client gives up and tries again, long before it arrives. */
    public void arriveLate(long delayMs) {
        toServer.lastNs = Math.max(toServer.lastNs, events.nanoTime() + delayMs * 1_000_000);
        events.afterMs(events.between(1, Math.min(delayMs, MAX_PATIENCE_MS)), () -> {
            if (open) {
                open = false;
                lingers = true;
                toServer.carry(() -> events.afterMs(MAX_PATIENCE_MS, () -> {
                    lingers = false;
                    server.run(() -> socket.close());
                }));
                failUnanswered();
            }
        });
    }

    /** Whether the broker has not closed the connection either, which the client would learn a little later. */
    public boolean isOpenAtBothEnds() {
        return open && socket != null && socket.isOpen();
    }

    /** @param whenDone receives the response, or an exception if the connection ends before it arrives */
    @SuppressWarnings("unchecked")
    public <R extends ApiMessage> void send(ApiMessage request, int version, BiConsumer<R, IOException> whenDone) {
        var api = ApiKey.of(request.apiKey()).orElseThrow();
        unanswered.add(new Pending(
                api, (short) version, ++correlationId, events.nanoTime(), (BiConsumer<ApiMessage, IOException>)
                        (BiConsumer<?, IOException>) whenDone));
        transmit(request, version);
    }

    /** Sends a request that gets no response. */
    public void sendWithoutAnswer(ApiMessage request, int version) {
        correlationId++;
        transmit(request, version);
    }

    private void transmit(ApiMessage request, int version) {
        var frame = RawClient.frame(
                request, version, correlationId, client == null ? "client" : "broker-" + client.nodeId());
        var api = ApiKey.of(request.apiKey()).orElseThrow();
        network.traffic().sent(api, frame.length);
        network.watcher().request(this, request, version);
        var bytes = ByteBuffer.allocate(Integer.BYTES + frame.length)
                .putInt(frame.length)
                .put(frame)
                .array();
        int cut = events.chance(0.1) ? (int) events.between(1, bytes.length - 1) : bytes.length;
        toServer(Arrays.copyOf(bytes, cut));
        if (cut < bytes.length) {
            toServer(Arrays.copyOfRange(bytes, cut, bytes.length));
        }
    }

    private void toServer(byte[] bytes) {
        toServer.carry(() -> server.run(() -> {
            if (isOpenAtServer()) {
                socket.receive(bytes);
            }
        }));
    }

    private void toClient(Runnable delivery) {
        toClient.carry(() -> inClient(delivery));
    }

    private void inClient(Runnable task) {
        if (client == null) {
            task.run();
        } else {
            client.run(task);
        }
    }

    /** Sends what the broker has written. Called after each event of the broker. */
    void pump() {
        if (!isOpenAtServer() || socket == null) {
            return;
        }
        for (var bytes = socket.send(); bytes != null; bytes = socket.send()) {
            var piece = bytes;
            toClient(() -> receive(piece));
        }
        if (!socket.isOpen()) {
            toClient(this::end);
        }
        var oldest = unanswered.peek();
        if (oldest != null && client == null && events.nanoTime() - oldest.sentNs > MAX_ANSWER_NS) {
            throw new AssertionError("The broker does not answer " + oldest.api + " v" + oldest.version);
        }
    }

    private void receive(byte[] bytes) {
        if (!open) {
            return;
        }
        int before = received.length;
        received = Arrays.copyOf(received, before + bytes.length);
        System.arraycopy(bytes, 0, received, before, bytes.length);
        for (var frame = nextFrame(); frame != null && open; frame = nextFrame()) {
            answer(frame);
        }
    }

    private ByteBuffer nextFrame() {
        var buffer = ByteBuffer.wrap(received);
        if (received.length < Integer.BYTES || received.length < Integer.BYTES + buffer.getInt(0)) {
            return null;
        }
        int end = Integer.BYTES + buffer.getInt(0);
        var frame = ByteBuffer.wrap(Arrays.copyOfRange(received, Integer.BYTES, end));
        received = Arrays.copyOfRange(received, end, received.length);
        return frame;
    }

    private void answer(ByteBuffer frame) {
        var request = unanswered.poll();
        if (request == null) {
            throw new AssertionError("A response arrived without a request");
        }
        network.traffic().answered(request.api, frame.remaining());
        var reader = new WireReader(frame);
        var header = ResponseHeader.read(reader, request.api.responseHeaderVersion(request.version));
        if (header.correlationId() != request.correlationId) {
            throw new AssertionError("The responses are not in the order of the requests");
        }
        var response = request.api.readResponse(reader, request.version);
        if (client == null && network.isRejectedByClients(server.nodeId(), response)) {
            unanswered.addFirst(request);
            end();
        } else {
            request.whenDone.accept(response, null);
        }
    }

    /** Makes the network between client and broker fail. */
    void cut() {
        events.afterNs(events.between(0, MAX_LATENCY_NS), this::end);
    }

    /** Called when the client's process has ended. */
    void clientDied(boolean silently) {
        events.afterNs(events.between(0, silently ? MAX_SILENCE_NS : MAX_LATENCY_NS), this::end);
    }

    /**
     * Called when the broker's process has ended. The client may still receive bytes in transit, unless the machine has
     * lost power: a late response could acknowledge records that are already lost.
     */
    void serverDied(boolean silently) {
        if (!silently) {
            long delayNs = events.chance(0.5) ? 0 : events.between(0, 2 * MAX_LATENCY_NS);
            events.afterNs(delayNs, this::end);
        } else if (client == null) {
            end();
        } else {
            events.afterNs(events.between(0, MAX_SILENCE_NS), this::end);
        }
    }

    /** Ends the connection now. Bytes in transit are lost. */
    public void end() {
        end(SimulatedListener.Socket::close);
    }

    /** The same for a client that will not come back. */
    public void endAtExit() {
        end(SimulatedListener.Socket::closeAtExit);
    }

    private void end(Consumer<SimulatedListener.Socket> close) {
        if (!open) {
            return;
        }
        open = false;
        server.run(() -> close.accept(socket));
        failUnanswered();
    }

    private void failUnanswered() {
        inClient(() -> {
            for (var request = unanswered.poll(); request != null; request = unanswered.poll()) {
                request.whenDone.accept(null, new IOException("The connection ended"));
            }
        });
    }
}
