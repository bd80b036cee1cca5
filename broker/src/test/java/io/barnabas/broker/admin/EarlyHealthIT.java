package io.barnabas.broker.admin;

import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

import io.barnabas.broker.network.loop.IoThread;
import io.barnabas.broker.testing.AdminPages;
import io.barnabas.broker.testing.ClusterPlan;
import io.barnabas.broker.testing.TestBroker;
import io.barnabas.broker.testing.TestCluster;
import io.barnabas.harness.FreePorts;
import io.barnabas.storage.testing.Wait;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** An orchestrator always gets an answer to its health checks. */
@Timeout(120)
@Tag("slow")
class EarlyHealthIT {
    private static final int SLOW_CLIENTS = 200;

    @TempDir
    Path home;

    @Test
    void aBrokerThatWaitsForItsControllerIsHealthyButNotReady() throws Exception {
        var plan = new ClusterPlan(home).controllers(1).brokers(2).changingBrokerPorts();
        try (var pages = new AdminPages();
                var cluster = new TestCluster(plan)) {
            cluster.launch(2, Map.of("admin.listeners", AdminPages.ANY_PORT));

            assertEquals(200, pages.get("/healthz").statusCode());
            assertEquals(200, pages.get("/metrics").statusCode());
            assertEquals(503, pages.get("/").statusCode());
            assertTrue(pages.await("/readyz", 503).contains("The node is starting"));
            assertTrue(pages.await("/insyncz", 503).contains("The node is starting"));

            cluster.startAll();
            assertEquals("ready\n", pages.await("/readyz", 200));
            assertEquals("ready\n", pages.await("/insyncz", 200));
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
