package io.barnabas.broker.admin;

import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

import io.barnabas.broker.format.DirectoryIdentity;
import io.barnabas.broker.network.loop.IoThread;
import io.barnabas.broker.testing.AdminPages;
import io.barnabas.broker.testing.TestBroker;
import io.barnabas.harness.FreePorts;
import io.barnabas.protocol.Uuid;
import io.barnabas.storage.testing.Wait;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** An orchestrator always gets an answer to its health checks. */
@Timeout(120)
class EarlyHealthIT {
    private static final int SLOW_CLIENTS = 200;

    @TempDir
    Path home;

    @Test
    void aBrokerThatWaitsForItsControllerIsHealthyButNotReady() throws Exception {
        var controllerAddress = "127.0.0.1:" + FreePorts.take(1).get(0);
        var clusterId = Uuid.random().toString();
        DirectoryIdentity.format(home.resolve("1"), clusterId, 1, Uuid.random());
        DirectoryIdentity.format(home.resolve("2"), clusterId, 2, Uuid.random());
        try (var pages = new AdminPages()) {
            var broker = startSoon(
                    home.resolve("2"),
                    Map.of(
                            "node.id", "2",
                            "process.roles", "broker",
                            "listeners", "PLAINTEXT://127.0.0.1:0",
                            "admin.listeners", AdminPages.ANY_PORT,
                            "controller.quorum.voters", "1@" + controllerAddress));

            assertEquals(200, pages.get("/healthz").statusCode());
            assertEquals(200, pages.get("/metrics").statusCode());
            assertEquals(503, pages.get("/").statusCode());
            assertTrue(pages.await("/readyz", 503).contains("The node is starting"));
            assertTrue(pages.await("/insyncz", 503).contains("The node is starting"));

            var controller = TestBroker.start(
                    home.resolve("1"),
                    Map.of(
                            "process.roles", "controller",
                            "listeners", "CONTROLLER://" + controllerAddress,
                            "controller.quorum.voters", "1@" + controllerAddress));
            var started = broker.get();
            try (controller;
                    started) {
                assertEquals("ready\n", pages.await("/readyz", 200));
                assertEquals("ready\n", pages.await("/insyncz", 200));
            }
        }
    }

    @Test
    void theChecksAnswerWhileAllIoThreadsAreStalled() throws Exception {
        var earlier = Thread.getAllStackTraces().keySet();
        var released = new CompletableFuture<Void>();
        try (var pages = new AdminPages()) {
            var broker = TestBroker.start(home, Map.of("admin.listeners", AdminPages.ANY_PORT));
            try {
                for (var thread : Thread.getAllStackTraces().keySet()) {
                    if (thread instanceof IoThread io && !earlier.contains(thread)) {
                        Wait.until(() -> io.loop() != null);
                        io.loop().execute(released::join);
                    }
                }
                assertTrue(pages.await("/healthz", 503).contains("have not answered"));
                assertEquals("ready\n", pages.await("/readyz", 200));
                released.complete(null);
                assertEquals("ok\n", pages.await("/healthz", 200));
            } finally {
                released.complete(null);
                broker.close();
            }
        }
    }

    private static CompletableFuture<TestBroker> startSoon(Path directory, Map<String, String> settings) {
        var broker = new CompletableFuture<TestBroker>();
        var thread = new Thread(() -> {
            try {
                broker.complete(TestBroker.start(directory, settings));
            } catch (Exception e) {
                broker.completeExceptionally(e);
            }
        });
        thread.setDaemon(true);
        thread.start();
        return broker;
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "GET /hea",
                "GET /healthz HTTP/1.1\r\nContent-Length: 10\r\n\r\n",
                "GET / HTTP/1.1\r\nContent-Length: 10\r\n\r\n"
            })
    void slowClientsDoNotHoldUpTheChecks(String unfinishedRequest) throws Exception {
        int port = FreePorts.take(1).get(0);
        var slow = new ArrayList<Socket>();
        try (var pages = new AdminPages()) {
            var broker = TestBroker.start(home, Map.of("admin.listeners", "127.0.0.1:" + port));
            try (broker) {
                pages.await("/readyz", 200);
                for (int i = 0; i < SLOW_CLIENTS; i++) {
                    slow.add(new Socket(InetAddress.getLoopbackAddress(), port));
                    slow.get(i).getOutputStream().write(unfinishedRequest.getBytes(StandardCharsets.US_ASCII));
                }
                assertEquals("ready\n", pages.await("/readyz", 200));
                assertEquals("ok\n", pages.await("/healthz", 200));
            }
        } finally {
            for (var socket : slow) {
                socket.close();
            }
        }
    }
}
