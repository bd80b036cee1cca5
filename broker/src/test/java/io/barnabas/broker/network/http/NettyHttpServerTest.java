package io.barnabas.broker.network.http;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

import io.barnabas.broker.http.FairThreads;
import io.barnabas.broker.http.HttpAuthentication;
import io.barnabas.broker.http.HttpCall;
import io.barnabas.broker.http.HttpReply;
import io.barnabas.broker.http.HttpRoute;
import io.barnabas.broker.http.HttpRoutes;
import io.barnabas.storage.testing.Wait;
import io.netty.buffer.Unpooled;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The server's clock stands still unless a test moves it, so no connection ends because the machine is slow. */
@Tag("slow")
class NettyHttpServerTest {
    private static final HttpLimits LIMITS = HttpLimits.ofAdminPort(8 << 20);
    private static final int MAX_BODY_BYTES = 200_000;
    private static final String CHUNKED = "POST /echo/a HTTP/1.1\r\nTransfer-Encoding: chunked\r\n";
    private static final String LAST = " HTTP/1.1\r\nConnection: close\r\n\r\n";
    /** More than the buffers of a socket take. */
    private static final ByteBuffer LARGE = ByteBuffer.allocate(32 << 20);

    private final AtomicLong nanos = new AtomicLong();
    private final AtomicInteger calls = new AtomicInteger();
    private final CompletableFuture<HttpReply> late = new CompletableFuture<>();
    private final List<Socket> sockets = new ArrayList<>();
    private NettyHttpServer server;
    private int port;

    @BeforeEach
    void open() throws IOException {
        var nobody = HttpAuthentication.refusing(call -> Optional.of(HttpReply.text(401, "no")));
        var routes = new HttpRoutes(HttpReply::text)
                .add(HttpRoute.blocking(
                        "POST",
                        "/echo/{name}",
                        HttpAuthentication.NONE,
                        MAX_BODY_BYTES,
                        call -> HttpReply.text(200, "<" + call.pathParameter("name") + " " + call.bodyText() + ">")))
                .add(HttpRoute.blocking("POST", "/closed", nobody, MAX_BODY_BYTES, this::answer))
                .add(HttpRoute.blocking("POST", "/late", HttpAuthentication.NONE, MAX_BODY_BYTES, this::answer))
                .add(HttpRoute.blocking(
                        HttpRoute.ANY_METHOD, "/{path...}", HttpAuthentication.NONE, HttpRoute.NO_BODY, this::answer));
        server = new NettyHttpServer(
                new HttpService("test", routes, new FairThreads("test-http", LIMITS.connections()), LIMITS),
                nanos::get);
        port = server.listen(InetAddress.getLoopbackAddress().getHostAddress(), 0, Optional.empty());
    }

    private HttpReply answer(HttpCall call) {
        calls.incrementAndGet();
        return switch (call.uri().getPath()) {
            case "/late" -> late.join();
            case "/large" -> new HttpReply(200, "application/octet-stream", LARGE);
            case "/split" -> HttpReply.text(200, "").with("X-Name", "a\r\nX-Other: b");
            default -> HttpReply.text(200, "<" + call.uri().getPath() + " " + call.header("x-name") + ">");
        };
    }

    @AfterEach
    void close() throws IOException {
        late.complete(HttpReply.text(200, ""));
        for (var socket : sockets) {
            socket.close();
        }
        Wait.until(() -> server.connectionCount() == 0);
        server.close();
    }

    private Socket send(String bytes) throws IOException {
        var socket = new Socket(InetAddress.getLoopbackAddress(), port);
        sockets.add(socket);
        socket.setSoTimeout(60_000);
        socket.getOutputStream().write(bytes.getBytes(ISO_8859_1));
        return socket;
    }

    /** Reads until the server ends the connection. */
    private static String rest(Socket socket) throws IOException {
        try {
            return new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
        } catch (SocketException reset) {
            return "";
        }
    }

    @Test
    void aConnectionServesRequestsInOrderAndHeadHasNoBody() throws IOException {
        var text = rest(
                send(
                        "GET /a%20b HTTP/1.1\r\nX-NAME:  one \r\nX-Name: two\r\n\r\n\r\nHEAD /c HTTP/1.1\n\nGET /d HTTP/1.0\r\n\r\n"));
        var head = "HTTP/1.1 200 OK\r\nContent-Type: text/plain; charset=utf-8\r\n";
        assertEquals(
                head + "Content-Length: 11\r\n\r\n</a b one>\n" + head + "\r\n" + head
                        + "Content-Length: 10\r\nConnection: close\r\n\r\n</d null>\n",
                text.replaceAll("Date: \\w{3}, \\d\\d \\w{3} \\d{4} [\\d:]{8} GMT\r\n", ""));
    }

    @ParameterizedTest
    @ValueSource(strings = {"Content-Length: 100", "Transfer-Encoding: chunked", "content-length: +23"})
    void aBodyIsNeitherAwaitedNorTakenForARequest(String header) throws IOException {
        var text = rest(send("POST /a HTTP/1.1\r\n" + header + "\r\n\r\nGET /b HTTP/1.1\r\n\r\n"));
        assertTrue(text.endsWith("Connection: close\r\n\r\n</a null>\n"), text);
        assertEquals(1, calls.get());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "\u0016\u0003\u0001",
                "GET /\r\n\r\n",
                "GET /%zz HTTP/1.1\r\n\r\n",
                "GET mailto:a HTTP/1.1\r\n\r\n",
                "PRI * HTTP/2.0\r\n\r\n",
                "GET / HTTP/1.1\r\nContent-Length : 5\r\n\r\n",
                "GET / HTTP/1.1\r\nA: b\r\n folded\r\n\r\n",
                "GET / HTTP/1.1\r\nA: b\rContent-Length: 5\r\n\r\n",
                "GET / HTTP/1.1\r\nContent-Length: 0\r\nContent-Length: 5\r\n\r\n"
            })
    void aMalformedRequestIsRefused(String request) throws IOException {
        assertTrue(rest(send(request)).startsWith("HTTP/1.1 400 "));
        assertEquals(0, calls.get());
    }

    @Test
    void theHeadOfARequestIsLimited() throws IOException {
        assertTrue(rest(send("GET /?" + "x".repeat(HttpRequestReader.MAX_HEAD_BYTES - 100) + LAST))
                .startsWith("HTTP/1.1 200 "));
        assertTrue(rest(send("GET /?" + "x".repeat(HttpRequestReader.MAX_HEAD_BYTES)))
                .contains("at most 389120 bytes"));
        var most = "GET / HTTP/1.0\r\n" + "A: b\r\n".repeat(HttpRequestReader.MAX_HEADERS);
        assertTrue(rest(send(most + "\r\n")).startsWith("HTTP/1.1 200 "));
        assertTrue(rest(send(most + "A: b\r\n\r\n")).contains("at most 200 headers"));
    }

    @Test
    void aHeaderCannotSplitAResponse() throws IOException {
        var text = rest(send("GET /split" + LAST));
        assertTrue(text.startsWith("HTTP/1.1 500 "), text);
        assertFalse(text.contains("X-Other"), text);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "GET /hea"})
    void silentClientsMakeRoomButARequestInProgressDoesNot(String beginning) throws IOException {
        var waiting = send("GET /late" + LAST);
        Wait.until(() -> calls.get() == 1);
        var oldest = send(beginning);
        for (int i = 2; i < LIMITS.connections(); i++) {
            send(beginning);
        }
        Wait.until(() -> server.connectionCount() == LIMITS.connections());
        nanos.addAndGet(LIMITS.graceNanos());
        // Few enough for the backlog of any kernel.
        for (int i = 0; i < 100; i++) {
            send(beginning);
            assertTrue(server.connectionCount() <= LIMITS.connections());
        }
        assertTrue(rest(send("GET /healthz" + LAST)).startsWith("HTTP/1.1 200 "));
        assertEquals("", rest(oldest));
        late.complete(HttpReply.text(200, "late"));
        assertTrue(rest(waiting).endsWith("late\n"));
    }

    @Test
    void promptClientsBeyondTheLimitWaitForTheirTurn() throws IOException {
        int count = LIMITS.connections() + 20;
        for (int i = 0; i < count; i++) {
            send("");
        }
        Wait.until(() -> server.connectionCount() == LIMITS.connections());
        for (var socket : sockets) {
            socket.getOutputStream().write(("GET /" + LAST).getBytes(ISO_8859_1));
            assertTrue(rest(socket).startsWith("HTTP/1.1 200 "));
        }
    }

    @Test
    void aSlowClientIsDisconnectedInTime() throws IOException {
        var slow = send("GET /hea");
        Wait.until(() -> server.connectionCount() == 1);
        nanos.addAndGet(HttpSeats.SLOW_NANOS + 1);
        assertEquals("", rest(slow));
    }

    @Test
    void bodiesKeepTheConnectionAndPipelinedRequestsKeepTheirOrder() throws IOException {
        var large = "x".repeat(MAX_BODY_BYTES);
        var socket = send("GET /late HTTP/1.1\r\n\r\nPOST /echo/a%2Fb+c HTTP/1.1\r\nContent-Length: 3\r\n\r\none"
                + CHUNKED + "\r\n1;x=y\r\nt\r\n2\r\nwo\r\n0\r\nTrailing: z\r\n\r\n");
        Wait.until(() -> calls.get() == 1);
        late.complete(HttpReply.text(200, "<late>"));
        socket.getOutputStream()
                .write(("POST /echo/c HTTP/1.1\r\nContent-Length: " + large.length() + "\r\n\r\n" + large + "GET /d"
                                + LAST)
                        .getBytes(ISO_8859_1));
        assertEquals(
                List.of("<late>", "<a/b+c one>", "<a two>", "<c " + large + ">", "</d null>"),
                rest(socket).lines().filter(line -> line.startsWith("<")).toList());
    }

    @Test
    void aRequestMayArriveByteByByte() {
        var reader = new HttpRequestReader();
        var input = Unpooled.buffer();
        var body = new ByteArrayOutputStream();
        Optional<HttpCall> head = Optional.empty();
        boolean isComplete = false;
        for (byte next : ("\r\n" + CHUNKED + "\r\n2\r\nab\r\n1\r\nc\r\n0\r\n\r\n").getBytes(ISO_8859_1)) {
            assertFalse(isComplete);
            input.writeByte(next);
            if (head.isEmpty()) {
                head = reader.readHead(input, null, Optional.empty());
            } else {
                isComplete = reader.readBody(input, body);
            }
        }
        assertTrue(isComplete);
        assertEquals("abc", body.toString(ISO_8859_1));
    }

    private Socket announce(String path, int bodyBytes) throws IOException {
        return send("POST " + path + " HTTP/1.1\r\nConnection: close\r\nExpect: 100-continue\r\nContent-Length: "
                + bodyBytes + "\r\n\r\n");
    }

    private static void continueWith(Socket socket, String body) throws IOException {
        var expected = "HTTP/1.1 100 Continue\r\n\r\n";
        assertEquals(expected, new String(socket.getInputStream().readNBytes(expected.length()), ISO_8859_1));
        socket.getOutputStream().write(body.getBytes(ISO_8859_1));
    }

    @Test
    void onlyAnAdmittedRequestIsAskedForItsBody() throws IOException {
        var admitted = announce("/echo/a", 2);
        continueWith(admitted, "ok");
        assertTrue(rest(admitted).endsWith("<a ok>\n"));
        assertTrue(rest(announce("/closed", 2)).startsWith("HTTP/1.1 401 "));
        assertTrue(rest(announce("/echo/a", MAX_BODY_BYTES + 1)).startsWith("HTTP/1.1 413 "));
    }

    @Test
    void chunksAndTrailersAreLimited() throws IOException {
        assertTrue(rest(send(CHUNKED + "\r\n" + "1\r\nx\r\n".repeat(MAX_BODY_BYTES + 1)))
                .startsWith("HTTP/1.1 413 "));
        assertTrue(rest(send(CHUNKED + "\r\n0\r\n" + "A: b\r\n".repeat(1_000))).startsWith("HTTP/1.1 400 "));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                CHUNKED + "Content-Length: 5\r\n\r\n0\r\n\r\n",
                CHUNKED + "\r\nzz\r\n",
                CHUNKED + "\r\n1;a\nx\r\n0\r\n\r\n",
                CHUNKED + "\r\n1\r\nxyz\r\n0\r\n\r\n",
                "POST /echo/a HTTP/1.1\r\nTransfer-Encoding: gzip, chunked\r\n\r\n0\r\n\r\n",
                "POST /echo/a HTTP/1.1\r\nContent-Length: +1\r\n\r\nx"
            })
    void aBodyWithAnUnclearEndIsRefused(String request) throws IOException {
        var text = rest(send(request + "GET /b" + LAST));
        assertTrue(text.startsWith("HTTP/1.1 400 "), text);
        assertEquals(0, calls.get());
    }

    @Test
    void largeBodiesWaitForMemoryAndOtherRequestsDoNot() throws IOException {
        var body = "x".repeat(MAX_BODY_BYTES);
        for (int i = 0; i < 3; i++) {
            continueWith(announce("/late", MAX_BODY_BYTES), body);
        }
        Wait.until(() -> calls.get() == 3);
        var waiting = announce("/late", MAX_BODY_BYTES);
        assertTrue(rest(send("GET /healthz" + LAST)).startsWith("HTTP/1.1 200 "));
        assertEquals(0, waiting.getInputStream().available());
        late.complete(HttpReply.text(200, "late"));
        continueWith(waiting, body);
        assertTrue(rest(waiting).endsWith("late\n"));
    }

    @Test
    void unreadResponsesAreLimited() throws IOException {
        for (int i = 0; i < 5; i++) {
            assertEquals('H', send("GET /large" + LAST).getInputStream().read());
        }
        Wait.until(() -> server.connectionCount() == 2);
        assertTrue(rest(sockets.get(4)).length() > LARGE.capacity());
    }
}
