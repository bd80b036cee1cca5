package io.barnabas.broker.client.http;

import java.io.IOException;
import java.net.Authenticator;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.PasswordAuthentication;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.barnabas.harness.AcceptLoop;
import io.barnabas.harness.TestProcesses;
import io.barnabas.harness.TricklingServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Tag("slow")
class BoundedHttpClientTest {
    private static final int TIMEOUT_MS = 300;
    private static final CallLimits PATIENT = CallLimits.of(30_000, 100);

    private final List<HttpExchange> seen = new CopyOnWriteArrayList<>();
    private HttpServer server;

    @TempDir
    Path dir;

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

    @Test
    void aBodyThatEndsEarlyIsAFailure() {
        server.createContext("/cut", exchange -> {
            try (exchange) {
                exchange.sendResponseHeaders(200, 2);
                exchange.getResponseBody().write(1);
                exchange.getResponseBody().flush();
                throw new IOException("The server closes the connection.");
            }
        });

        assertThrows(NoResponseException.class, () -> get(url("/cut"), PATIENT));
    }

    @Test
    void theTimeToConnectDoesNotExtendTheSilence() {
        server.createContext("/silent", seen::add);
        var limits = new CallLimits(Integer.MAX_VALUE, TIMEOUT_MS, 100);

        assertTimeoutPreemptively(
                Duration.ofSeconds(20),
                () -> assertThrows(NoResponseException.class, () -> get(url("/silent"), limits)));
    }

    @Test
    void aHostMayHaveAnUnderscore() throws Exception {
        var host = "my_registry:" + server.getAddress().getPort();
        getInFreshJvm("http://" + host + "/200/1");

        assertEquals(host, seen.get(0).getRequestHeaders().getFirst("Host"));
    }

    @Test
    void theJvmsProxyGetsThePasswordOfTheDefaultAuthenticator() throws Exception {
        server.createContext("/far", exchange -> {
            try (exchange) {
                seen.add(exchange);
                exchange.getResponseHeaders().add("Proxy-Authenticate", "Basic realm=\"proxy\"");
                exchange.sendResponseHeaders(seen.size() == 1 ? 407 : 200, -1);
            }
        });
        getInFreshJvm(
                "http://me:secret@far.invalid/far",
                "-Dhttp.proxyHost=127.0.0.1",
                "-Dhttp.proxyPort=" + server.getAddress().getPort());

        assertEquals(URI.create("http://far.invalid/far"), seen.get(0).getRequestURI());
        assertEquals("Basic YTpi", seen.get(1).getRequestHeaders().getFirst("Proxy-Authorization"));
    }

    @Test
    void theJvmsSocksProxyIsUsed() throws Exception {
        var relayed = new CompletableFuture<String>();
        try (var proxy = new AcceptLoop(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), socket -> {
            try (socket) {
                // These are the two replies of SOCKS 5: no login, and connected.
                socket.getOutputStream().write(new byte[] {5, 0, 5, 0, 0, 1, 0, 0, 0, 0, 0, 0});
                socket.getOutputStream().write("HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n".getBytes(US_ASCII));
                relayed.complete(new String(socket.getInputStream().readAllBytes(), US_ASCII));
            } catch (IOException e) {
                relayed.completeExceptionally(e);
            }
        })) {
            getInFreshJvm("http://far.invalid/keys", "-DsocksProxyHost=127.0.0.1", "-DsocksProxyPort=" + proxy.port());

            assertTrue(relayed.get().contains("GET /keys HTTP/1.1"), relayed.get());
        }
    }

    /** The options hold for a whole JVM. This one knows a single host name. */
    private void getInFreshJvm(String url, String... options) throws Exception {
        var java = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Djdk.net.hosts.file=" + Files.writeString(dir.resolve("hosts"), "127.0.0.1 my_registry\n"),
                "-cp",
                System.getProperty("java.class.path"));
        java.command().addAll(List.of(options));
        java.command().addAll(List.of(FreshJvm.class.getName(), url));
        TestProcesses.succeed(java);
    }

    static final class FreshJvm extends Authenticator {
        @Override
        protected PasswordAuthentication getPasswordAuthentication() {
            return new PasswordAuthentication("a", new char[] {'b'});
        }

        public static void main(String[] url) throws IOException {
            Authenticator.setDefault(new FreshJvm());
            assertEquals(200, get(URI.create(url[0]), PATIENT).status());
        }
    }
}
