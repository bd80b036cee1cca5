package io.barnabas.broker.client.http;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.barnabas.harness.TestProcesses;
import io.barnabas.harness.TricklingServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

class BoundedHttpClientTest {
    private static final int TIMEOUT_MS = 300;
    private static final CallLimits PATIENT = CallLimits.of(30_000, 100);

    private final List<HttpExchange> seen = new CopyOnWriteArrayList<>();
    private HttpServer server;

    /** The path is the status and the size of the response, and the query is its Location. */
    @BeforeEach
    void serve() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            try (exchange) {
                seen.add(exchange);
                var path = exchange.getRequestURI().getPath().split("/", -1);
                int bytes = Integer.parseInt(path[2]);
                exchange.getResponseHeaders()
                        .add("Location", String.valueOf(exchange.getRequestURI().getQuery()));
                exchange.sendResponseHeaders(Integer.parseInt(path[1]), bytes == 0 ? -1 : bytes);
                exchange.getResponseBody().write(new byte[bytes]);
            }
        });
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private URI url(String path) {
        return URI.create("http://me:secret@127.0.0.1:" + server.getAddress().getPort() + path);
    }

    private static ReceivedResponse get(URI url, CallLimits limits) throws IOException {
        return BoundedHttpClient.call(OutgoingRequest.of("GET", url, "*/*"), Optional.empty(), limits);
    }

    /** What has arrived must not pass for the whole response. */
    @ParameterizedTest
    @MethodSource("io.barnabas.harness.TricklingServer#beginnings")
    void aResponseThatTricklesIsGivenUp(String beginning) throws IOException {
        try (var trickling = new TricklingServer(beginning)) {
            var limits = CallLimits.of(TIMEOUT_MS, CallLimits.MIB);

            assertTimeoutPreemptively(
                    Duration.ofSeconds(20),
                    () -> assertThrows(IOException.class, () -> get(URI.create(trickling.url()), limits)));
        }
    }

    @Test
    void aBodyMayReachItsLimit() throws IOException {
        assertEquals(100, get(url("/200/100"), PATIENT).body().length);
        assertEquals(
                503,
                assertThrows(ResponseTooLargeException.class, () -> get(url("/503/101"), PATIENT))
                        .beginning()
                        .status());
    }

    @ParameterizedTest
    @ValueSource(ints = {200, 204, 302, 401, 407})
    void eachStatusIsReturnedAfterOnePlainRequest(int status) throws IOException {
        assertEquals(status, get(url("/" + status + "/0?/200/0"), PATIENT).status());
        assertEquals(1, seen.size());
        assertNull(seen.get(0).getRequestHeaders().get("Upgrade"));
        assertNull(seen.get(0).getRequestHeaders().get("Authorization"));
    }

    @Test
    void aDownloadFollowsOnlyRedirectsThatKeepTheScheme() throws IOException {
        assertEquals(
                7, BoundedHttpClient.download(url("/302/0?/200/7"), PATIENT).body().length);
        var withTls = url("/200/7").toString().replace("http:", "https:");
        assertEquals(
                302,
                BoundedHttpClient.download(url("/302/0?" + withTls), PATIENT).status());
    }

    @Test
    void aFailureHasAReasonAndNoSecret() {
        var url = url("/200/0?secret");
        server.stop(0);

        assertEquals(
                "The request to http://127.0.0.1:" + url.getPort()
                        + "/200/0 failed (ConnectException: Connection refused).",
                assertThrows(NoResponseException.class, () -> get(url, PATIENT)).getMessage());
    }

    /** A JVM reads these options once. The second host is only reachable through the proxy. */
    @Test
    void underscoresAndProxiesWorkAndNoThreadStays(@TempDir Path dir) throws Exception {
        int port = server.getAddress().getPort();
        TestProcesses.succeed(new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Djdk.net.hosts.file=" + Files.writeString(dir.resolve("hosts"), "127.0.0.1 my_registry\n"),
                "-Dhttp.proxyHost=127.0.0.1",
                "-Dhttp.proxyPort=" + port,
                "-cp",
                System.getProperty("java.class.path"),
                FreshJvm.class.getName(),
                "http://my_registry:" + port + "/200/1",
                "http://me:secret@far.invalid/200/2"));

        assertEquals("my_registry:" + port, seen.get(0).getRequestHeaders().getFirst("Host"));
        assertEquals(URI.create("http://far.invalid/200/2"), seen.get(1).getRequestURI());
    }

    static final class FreshJvm {
        private FreshJvm() {}

        public static void main(String[] urls) throws Exception {
            for (var url : urls) {
                get(URI.create(url), PATIENT);
            }
            for (var thread : Thread.getAllStackTraces().keySet()) {
                if (thread.getName().startsWith("HttpClient")) {
                    thread.join(PATIENT.silenceMs());
                    assertFalse(thread.isAlive(), thread.getName());
                }
            }
        }
    }
}
