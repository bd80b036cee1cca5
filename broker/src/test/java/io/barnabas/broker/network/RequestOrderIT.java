package io.barnabas.broker.network;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

import io.barnabas.broker.request.Access;
import io.barnabas.broker.request.Authorizer;
import io.barnabas.broker.request.Cost;
import io.barnabas.broker.request.Declaration;
import io.barnabas.broker.request.FailureLog;
import io.barnabas.broker.request.Handler;
import io.barnabas.broker.request.HandlerRegistry;
import io.barnabas.broker.request.Ordering;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.broker.telemetry.Telemetry;
import io.barnabas.broker.testing.RawClient;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.HeartbeatRequest;
import io.barnabas.protocol.message.HeartbeatResponse;
import io.barnabas.protocol.message.MetadataRequest;
import io.barnabas.protocol.message.MetadataResponse;
import io.barnabas.protocol.message.ProduceRequest;
import io.barnabas.protocol.message.ProduceResponse;
import io.barnabas.protocol.wire.ApiMessage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Checks in which order and on which threads the requests of a connection are handled. There is one I/O thread, and the
 * test decides when the handlers respond.
 */
class RequestOrderIT {
    private static final long DEADLINE_S = 20;

    private final IoThreads threads = new IoThreads("io", 1);
    private final NetworkServer server = new NetworkServer(
            threads,
            NetworkSettings.DEFAULTS,
            new ConnectionLimits(Integer.MAX_VALUE, System::nanoTime),
            ListenerGuards.NONE);
    private final Held produce = new Held(ApiKey.PRODUCE, Cost.PER_BYTE, Ordering.OVERLAPPING);
    private final Held heartbeat = new Held(ApiKey.HEARTBEAT, Cost.PER_ENTRY, Ordering.ONE_AT_A_TIME);
    private final Held metadata = new Held(ApiKey.METADATA, Cost.HIGH, Ordering.ONE_AT_A_TIME);
    private int port;

    @BeforeEach
    void start() throws Exception {
        port = server.listen("PLAINTEXT", "127.0.0.1", 0);
        var registry = new HandlerRegistry(List.of(produce, heartbeat, metadata), Authorizer.ALLOW_ALL);
        server.serve(registry, new FailureLog(), new Telemetry());
    }

    @AfterEach
    void stop() {
        server.close();
        threads.close();
    }

    @Test
    void aRequestWaitsForTheResponseToThePreviousOne() throws Exception {
        try (var client = new RawClient(port)) {
            int first = client.send(new HeartbeatRequest(), 4);
            int second = client.send(new HeartbeatRequest(), 4);
            var begun = heartbeat.next();
            assertNull(heartbeat.poll(), "Handled before the previous request had its response");
            begun.answer(new HeartbeatResponse().errorCode((short) 1));
            heartbeat.next().answer(new HeartbeatResponse().errorCode((short) 2));
            assertEquals(
                    1,
                    client.receive(ApiKey.HEARTBEAT, 4, first, HeartbeatResponse.class)
                            .errorCode());
            assertEquals(
                    2,
                    client.receive(ApiKey.HEARTBEAT, 4, second, HeartbeatResponse.class)
                            .errorCode());
        }
    }

    @Test
    void anErrorResponseKeepsTheConnectionOpen() throws Exception {
        try (var client = new RawClient(port)) {
            int first = client.send(new HeartbeatRequest(), 4);
            heartbeat.next().fail(new ApiException(ErrorCode.REQUEST_TIMED_OUT, "nobody is there"));
            assertEquals(
                    ErrorCode.REQUEST_TIMED_OUT.code(),
                    client.receive(ApiKey.HEARTBEAT, 4, first, HeartbeatResponse.class)
                            .errorCode());
            int second = client.send(new HeartbeatRequest(), 4);
            heartbeat.next().answer(new HeartbeatResponse());
            client.receive(ApiKey.HEARTBEAT, 4, second, HeartbeatResponse.class);
        }
    }

    @Test
    void appendsOverlapAndGetTheirResponsesInOrder() throws Exception {
        try (var client = new RawClient(port)) {
            int first = client.send(new ProduceRequest().acks((short) 1), 9);
            int second = client.send(new ProduceRequest().acks((short) 1), 9);
            int third = client.send(new HeartbeatRequest(), 4);
            var begun = produce.next();
            produce.next().answer(new ProduceResponse());
            assertNull(heartbeat.poll(), "Handled before the appends had their responses");
            begun.answer(new ProduceResponse());
            client.receive(ApiKey.PRODUCE, 9, first, ProduceResponse.class);
            client.receive(ApiKey.PRODUCE, 9, second, ProduceResponse.class);
            heartbeat.next().answer(new HeartbeatResponse());
            client.receive(ApiKey.HEARTBEAT, 4, third, HeartbeatResponse.class);
        }
    }

    @Test
    void longRequestsDoNotBlockOtherConnections() throws Exception {
        try (var slow = new RawClient(port);
                var other = new RawClient(port)) {
            metadata.blocks = true;
            int sent = slow.send(new MetadataRequest().topics(null), 4);
            var begun = metadata.next();
            assertTrue(begun.thread.getName().startsWith("request-"), begun.thread.getName());
            int heard = other.send(new HeartbeatRequest(), 4);
            heartbeat.next().answer(new HeartbeatResponse());
            other.receive(ApiKey.HEARTBEAT, 4, heard, HeartbeatResponse.class);
            begun.answer(new MetadataResponse());
            slow.receive(ApiKey.METADATA, 4, sent, MetadataResponse.class);
        }
    }

    @Test
    @Tag("slow")
    void requestsWaitWhileTheClientDoesNotReadResponses() throws Exception {
        var large = new MetadataResponse().clusterId("x".repeat(30_000));
        metadata.answersAtOnce = large;
        try (var client = new RawClient(port)) {
            byte[] frame = RawClient.frame(new MetadataRequest().topics(null), 4, 1);
            int count = 2_000;
            var all = ByteBuffer.allocate(count * (Integer.BYTES + frame.length));
            while (all.hasRemaining()) {
                all.putInt(frame.length).put(frame);
            }
            client.sendRaw(all.array());
            // The kernel buffers some megabytes for the client, but not all 60.
            metadata.awaitRest();
            assertTrue(metadata.handled < count, metadata.handled + " were answered without being read");
            for (int i = 0; i < count; i++) {
                assertTrue(client.receiveFrame().remaining() > 30_000);
            }
        }
    }

    @Test
    void anAppendWithoutAcksIsExecutedAfterADisconnect() throws Exception {
        try (var client = new RawClient(port)) {
            client.send(new HeartbeatRequest(), 4);
            for (int i = 0; i < 3; i++) {
                client.send(new ProduceRequest().acks((short) 0), 9);
            }
            var begun = heartbeat.next();
            client.close();
            for (int i = 0; i < 3; i++) {
                produce.next();
            }
            begun.answer(new HeartbeatResponse());
        }
    }

    @Test
    void aWaitingRequestLearnsThatItsClientHasDisconnected() throws Exception {
        try (var client = new RawClient(port)) {
            client.send(new HeartbeatRequest(), 4);
            var begun = heartbeat.next();
            var learned = new CountDownLatch(1);
            begun.context.thread().execute(() -> begun.context.connection().whenClosed(this, learned::countDown));
            client.close();
            assertTrue(learned.await(DEADLINE_S, TimeUnit.SECONDS));
            begun.answer(new HeartbeatResponse());
        }
    }

    /** Connections are closed even while requests are in progress. */
    @RepeatedTest(20)
    @Tag("slow")
    void allConnectionsEndWithTheServer() throws Exception {
        var clients = new ArrayList<RawClient>();
        try {
            for (int i = 0; i < 8; i++) {
                var client = new RawClient(port);
                clients.add(client);
                client.send(new HeartbeatRequest(), 4);
                if (i % 2 == 0) {
                    client.send(new MetadataRequest().topics(null), 4);
                }
            }
            for (int i = 0; i < 8; i++) {
                heartbeat.next();
            }
            var late = new Thread(() -> clients.forEach(client -> {
                try {
                    for (int i = 0; i < 50; i++) {
                        client.send(new MetadataRequest().topics(null), 4);
                    }
                } catch (IOException closed) {
                    // This exception is expected.
                }
            }));
            late.start();
            server.close();
            threads.close();
            late.join();
            for (var client : clients) {
                assertTrue(client.isClosedByBroker());
            }
        } finally {
            for (var client : clients) {
                client.close();
            }
        }
    }

    /** A handler whose responses come from the test. */
    private static final class Held implements Handler<ApiMessage> {
        private final ApiKey api;
        private final Declaration declaration;
        private final BlockingQueue<Call> calls = new LinkedBlockingQueue<>();
        private volatile boolean blocks;
        private volatile ApiMessage answersAtOnce;
        private volatile int handled;

        Held(ApiKey api, Cost cost, Ordering ordering) {
            this.api = api;
            this.declaration = new Declaration(Access.FOR_ALL, cost, ordering);
        }

        @Override
        public Declaration declaration() {
            return declaration;
        }

        @Override
        public ApiKey api() {
            return api;
        }

        @Override
        public CompletionStage<? extends ApiMessage> handle(RequestContext context, ApiMessage request) {
            if (answersAtOnce != null) {
                handled++;
                return CompletableFuture.completedFuture(answersAtOnce);
            }
            var call = new Call(context, Thread.currentThread(), new CompletableFuture<>());
            calls.add(call);
            if (blocks) {
                call.answered.join();
            }
            return call.answered;
        }

        @Override
        public ApiMessage failure(RequestContext context, ApiMessage request, ErrorCode error) {
            return request instanceof HeartbeatRequest ? new HeartbeatResponse().errorCode(error.code()) : null;
        }

        Call next() throws InterruptedException {
            var call = calls.poll(DEADLINE_S, TimeUnit.SECONDS);
            assertNotNull(
                    call,
                    "no request came: "
                            + Arrays.toString(
                                    Thread.getAllStackTraces().keySet().toArray()));
            return call;
        }

        /**
         * Returns a request that was handled too early, or null. On a slow machine it may miss one. The test then
         * passes although it should fail, but never the other way round.
         */
        Call poll() throws InterruptedException {
            return calls.poll(100, TimeUnit.MILLISECONDS);
        }

        /** Waits until no more requests are handled. */
        void awaitRest() throws InterruptedException {
            for (int before = -1; before != handled; ) {
                before = handled;
                poll();
            }
        }
    }

    private record Call(RequestContext context, Thread thread, CompletableFuture<ApiMessage> answered) {
        void fail(ApiException refusal) {
            answered.completeExceptionally(refusal);
        }

        void answer(ApiMessage response) {
            answered.complete(response);
        }
    }
}
