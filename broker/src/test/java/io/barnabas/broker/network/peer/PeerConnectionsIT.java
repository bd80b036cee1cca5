package io.barnabas.broker.network.peer;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

import io.barnabas.broker.client.connection.HostPort;
import io.barnabas.broker.network.ConnectionLimits;
import io.barnabas.broker.network.IoThreads;
import io.barnabas.broker.peer.Lane;
import io.barnabas.broker.peer.PeerException;
import io.barnabas.broker.testing.TestBroker;
import io.barnabas.protocol.message.CreateTopicsRequest;
import io.barnabas.protocol.message.CreateTopicsRequest.CreatableTopic;
import io.barnabas.protocol.message.CreateTopicsResponse;
import io.barnabas.protocol.message.HeartbeatRequest;
import io.barnabas.protocol.message.HeartbeatResponse;
import io.barnabas.protocol.message.MetadataRequest;
import io.barnabas.protocol.message.MetadataResponse;
import io.barnabas.protocol.wire.ApiMessage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests connections to a real broker, and to nodes that violate the protocol. */
@Timeout(60)
@Tag("slow")
class PeerConnectionsIT {
    private static final int NODE = 2;
    private static final long LONG_MS = 20_000;
    private static final int MAX_RESPONSE_BYTES = 1 << 20;
    private static final int MAX_IN_FLIGHT_BYTES = 1_000;

    private final IoThreads threads = new IoThreads("io", 1);
    private final ConnectionLimits limits = new ConnectionLimits(Integer.MAX_VALUE, System::nanoTime);
    private volatile HostPort address;
    private final PeerConnections peers = new PeerConnections(
            threads,
            limits,
            new PeerSettings("node 1", "1.0", MAX_RESPONSE_BYTES, MAX_IN_FLIGHT_BYTES, 60_000),
            node -> node == NODE ? address : null,
            Runnable::run);

    @AfterEach
    void stop() {
        peers.close();
        threads.close();
    }

    private FakePeer fake() throws Exception {
        var peer = new FakePeer();
        address = new HostPort("127.0.0.1", peer.port());
        return peer;
    }

    private <R extends ApiMessage> CompletableFuture<R> send(ApiMessage request, long timeoutMs) {
        CompletionStage<R> sent = peers.send(NODE, Lane.CONTROL, request, timeoutMs);
        return sent.toCompletableFuture();
    }

    private static HeartbeatRequest heartbeat(int generation) {
        return new HeartbeatRequest().groupId("g").memberId("m").generationId(generation);
    }

    private static PeerException failure(CompletableFuture<?> sent) {
        var failure = assertThrows(ExecutionException.class, () -> sent.get(LONG_MS, TimeUnit.MILLISECONDS));
        return (PeerException) failure.getCause();
    }

    private FakePeer.Received next(FakePeer peer) throws Exception {
        var received = peer.requests.poll(LONG_MS, TimeUnit.MILLISECONDS);
        assertTrue(received != null, "no request arrived");
        return received;
    }

    @Test
    void aBrokerAnswers(@TempDir Path dir) throws Exception {
        try (var broker = TestBroker.start(dir)) {
            address = new HostPort("localhost", broker.port());
            var create = new CreateTopicsRequest().timeoutMs(10_000);
            create.topics().add(new CreatableTopic().name("t").numPartitions(2).replicationFactor((short) 1));
            CreateTopicsResponse created =
                    this.<CreateTopicsResponse>send(create, LONG_MS).get();
            assertEquals(0, created.topics().get(0).errorCode());

            var answers = new ArrayList<CompletableFuture<MetadataResponse>>();
            for (int i = 0; i < 200; i++) {
                answers.add(send(new MetadataRequest().topics(null), LONG_MS));
            }
            for (var answer : answers) {
                assertEquals("t", answer.get().topics().get(0).name());
            }
        }
    }

    @Test
    void requestsArePipelinedInOrder() throws Exception {
        try (var peer = fake()) {
            var first = this.<HeartbeatResponse>send(heartbeat(1), LONG_MS);
            var second = this.<HeartbeatResponse>send(heartbeat(2), LONG_MS);
            var one = next(peer);
            var two = next(peer);
            assertEquals(1, ((HeartbeatRequest) one.request()).generationId());
            assertEquals(2, ((HeartbeatRequest) two.request()).generationId());
            one.answer(new HeartbeatResponse().errorCode((short) 11));
            two.answer(new HeartbeatResponse().errorCode((short) 12));
            assertEquals(11, first.get().errorCode());
            assertEquals(12, second.get().errorCode());
            assertEquals(1, peer.connections());
        }
    }

    @Test
    void anOlderNodeGetsVersionsThatItSupports() throws Exception {
        try (var peer = fake()) {
            peer.apiVersionsVersion = 1;
            peer.newestVersion = 2;
            var sent = this.<HeartbeatResponse>send(heartbeat(1), LONG_MS);
            var received = next(peer);
            assertEquals(2, received.version());
            received.answer(new HeartbeatResponse());
            sent.get();
        }
    }

    @Test
    void anUnsupportedRequestIsNotSent() throws Exception {
        try (var peer = fake()) {
            peer.newestVersion = -1;
            var failure = failure(send(heartbeat(1), LONG_MS));
            assertEquals(
                    "Heartbeat to node 2 (127.0.0.1:" + peer.port()
                            + ") failed: it offers no version of this API that this node knows",
                    failure.getMessage());
            assertFalse(failure.mayHaveArrived());
        }
    }

    @Test
    void otherLanesDoNotWait() throws Exception {
        try (var peer = fake()) {
            CompletionStage<MetadataResponse> slow =
                    peers.send(NODE, Lane.BULK, new MetadataRequest().topics(null), LONG_MS);
            var unanswered = next(peer);
            var quick = this.<HeartbeatResponse>send(heartbeat(1), LONG_MS);
            next(peer).answer(new HeartbeatResponse());
            quick.get();
            unanswered.answer(new MetadataResponse());
            slow.toCompletableFuture().get();
        }
    }

    @Test
    void tooManyBytesWithoutResponseMakeTheNextRequestsWait() throws Exception {
        try (var peer = fake()) {
            var large = new HeartbeatRequest()
                    .groupId("g".repeat(MAX_IN_FLIGHT_BYTES))
                    .memberId("m");
            var first = this.<HeartbeatResponse>send(large, LONG_MS);
            var second = this.<HeartbeatResponse>send(heartbeat(2), LONG_MS);
            var begun = next(peer);
            assertNull(peer.requests.poll(100, TimeUnit.MILLISECONDS), "sent before the first one was answered");
            begun.answer(new HeartbeatResponse());
            next(peer).answer(new HeartbeatResponse());
            CompletableFuture.allOf(first, second).get();
        }
    }

    /** Producers with acks=all keep their memory until their records are replicated. */
    @Test
    void responsesArriveAlthoughClientsUseAllMemoryForRequests() throws Exception {
        try (var peer = fake()) {
            while (!limits.memory().isScarce()) {
                limits.memory().whole("User:alice", 20_000, () -> {});
            }
            var sent = this.<MetadataResponse>send(new MetadataRequest().topics(null), LONG_MS);
            var response = new MetadataResponse();
            for (int id = 0; id < 5_000; id++) {
                response.brokers()
                        .add(new MetadataResponse.MetadataResponseBroker()
                                .nodeId(id)
                                .host("a broker with a long name ".repeat(5))
                                .port(1));
            }
            next(peer).answer(response);
            assertEquals(5_000, sent.get().brokers().size());
        }
    }

    @Test
    void aNodeThatNeverAnswersIsDisconnected() throws Exception {
        try (var peer = fake()) {
            var first = send(heartbeat(1), 200);
            var second = send(heartbeat(2), LONG_MS);
            var failure = failure(first);
            assertTrue(
                    failure.getMessage().endsWith("failed: no response to Heartbeat within 200 ms"),
                    failure.getMessage());
            assertTrue(failure.mayHaveArrived());
            assertTrue(failure(second).mayHaveArrived());

            peer.requests.clear();
            var later = this.<HeartbeatResponse>send(heartbeat(3), LONG_MS);
            next(peer).answer(new HeartbeatResponse());
            later.get();
            assertEquals(2, peer.connections());
        }
    }

    @Test
    void connectingToASilentNodeIsRetried() throws Exception {
        try (var peer = fake()) {
            peer.isSilent = true;
            var failure = failure(send(heartbeat(1), 200));
            assertTrue(
                    failure.getMessage().endsWith("failed: it did not answer ApiVersions within 200 ms"),
                    failure.getMessage());
            assertFalse(failure.mayHaveArrived());

            peer.isSilent = false;
            var sent = this.<HeartbeatResponse>send(heartbeat(2), LONG_MS);
            next(peer).answer(new HeartbeatResponse());
            sent.get();
        }
    }

    @Test
    void aConnectionLostDuringAResponseFailsTheRequest() throws Exception {
        try (var peer = fake()) {
            var sent = send(heartbeat(1), LONG_MS);
            var received = next(peer);
            received.sendRaw(ByteBuffer.allocate(10).putInt(100).array());
            received.socket().close();
            var failure = failure(sent);
            assertTrue(failure.mayHaveArrived());
            assertTrue(failure.getMessage().contains("closed")
                    || failure.getMessage().contains("broke"));
        }
    }

    @Test
    void anInvalidResponseClosesTheConnection() throws Exception {
        try (var peer = fake()) {
            var oversize = send(heartbeat(1), LONG_MS);
            next(peer)
                    .sendRaw(ByteBuffer.allocate(4)
                            .putInt(MAX_RESPONSE_BYTES + 1)
                            .array());
            assertTrue(failure(oversize)
                    .getMessage()
                    .endsWith("it sent a response of " + (MAX_RESPONSE_BYTES + 1)
                            + " bytes, which is not between 0 and " + MAX_RESPONSE_BYTES));

            var stranger = send(heartbeat(1), LONG_MS);
            var received = next(peer);
            peer.answer(received, received.correlationId() + 7, new HeartbeatResponse(), received.version());
            assertTrue(failure(stranger).getMessage().contains("correlation id"));

            var cut = send(heartbeat(1), LONG_MS);
            received = next(peer);
            received.sendRaw(ByteBuffer.allocate(9)
                    .putInt(5)
                    .putInt(received.correlationId())
                    .array());
            assertTrue(failure(cut).getMessage().contains("malformed"));
        }
    }

    /** Batches may be as large as {@code socket.request.max.bytes} allows, and followers must copy them. */
    @Test
    void theResponseMayBeLargerThanAnyBatch() throws Exception {
        var settings = PeerSettings.of("node 1", "1.0");
        try (var peer = fake();
                var connections = new PeerConnections(threads, limits, settings, node -> address, Runnable::run)) {
            CompletionStage<HeartbeatResponse> sent = connections.send(NODE, Lane.BULK, heartbeat(1), LONG_MS);
            var received = next(peer);
            received.sendRaw(ByteBuffer.allocate(10).putInt(500 << 20).array());
            received.socket().close();
            var failure = failure(sent.toCompletableFuture());
            assertFalse(failure.getMessage().contains("it sent a response of"), failure.getMessage());
        }
    }

    @Test
    void connectingToAnUnreachableNodeIsLoggedAndRetried() throws Exception {
        int port;
        try (var peer = fake()) {
            port = peer.port();
        }
        var failure = failure(send(heartbeat(1), LONG_MS));
        assertEquals(
                "Heartbeat to node 2 (127.0.0.1:" + port + ") failed: the connection was refused",
                failure.getMessage());
        assertFalse(failure.mayHaveArrived());

        try (var peer = new FakePeer(port)) {
            var sent = this.<HeartbeatResponse>send(heartbeat(1), LONG_MS);
            next(peer).answer(new HeartbeatResponse());
            sent.get();
        }
    }

    @Test
    void aRequestToAnUnknownNodeFails() {
        CompletionStage<HeartbeatResponse> sent = peers.send(9, Lane.CONTROL, heartbeat(1), LONG_MS);
        assertEquals(
                "Heartbeat to node 9 failed: its address is unknown",
                failure(sent.toCompletableFuture()).getMessage());
    }

    @Test
    void requestsInFlightFailWhenThisNodeStops() throws Exception {
        try (var peer = fake()) {
            var sent = send(heartbeat(1), LONG_MS);
            next(peer);
            peers.close();
            for (var call : List.of(sent, send(heartbeat(2), LONG_MS))) {
                assertTrue(failure(call).getMessage().endsWith("this node is shutting down"));
            }
        }
    }
}
