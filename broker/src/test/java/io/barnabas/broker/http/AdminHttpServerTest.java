package io.barnabas.broker.http;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

import io.barnabas.storage.testing.Wait;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The server's clock stands still unless a test moves it, so no connection ends because the machine is slow. */
class AdminHttpServerTest {
    private static final String LAST = " HTTP/1.1\r\nConnection: close\r\n\r\n";
    /** More than the buffers of a socket take. */
    private static final ByteBuffer LARGE = ByteBuffer.allocate(32 << 20);

    private final AtomicLong nanos = new AtomicLong();
    private final AtomicInteger calls = new AtomicInteger();
    private final CompletableFuture<HttpReply> late = new CompletableFuture<>();
    private final List<Socket> sockets = new ArrayList<>();
    private AdminHttpServer server;

    @BeforeEach
    void open() throws IOException {
        var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        server = AdminHttpServer.open(address, Optional.empty(), this::answer, 8 << 20, nanos::get);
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
        var socket = new Socket(InetAddress.getLoopbackAddress(), server.port());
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
        assertTrue(rest(send("GET /?" + "x".repeat(HttpDialog.MAX_HEAD_BYTES - 100) + LAST))
                .startsWith("HTTP/1.1 200 "));
        assertTrue(rest(send("GET /?" + "x".repeat(HttpDialog.MAX_HEAD_BYTES))).contains("at most 389120 bytes"));
        var most = "GET / HTTP/1.0\r\n" + "A: b\r\n".repeat(HttpCall.MAX_HEADERS);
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
        for (int i = 2; i < HttpSeats.MAX_CONNECTIONS; i++) {
            send(beginning);
        }
        Wait.until(() -> server.connectionCount() == HttpSeats.MAX_CONNECTIONS);
        nanos.addAndGet(HttpSeats.GRACE_NANOS);
        // Few enough for the backlog of any kernel.
        for (int i = 0; i < 100; i++) {
            send(beginning);
            assertTrue(server.connectionCount() <= HttpSeats.MAX_CONNECTIONS);
        }
        assertTrue(rest(send("GET /healthz" + LAST)).startsWith("HTTP/1.1 200 "));
        assertEquals("", rest(oldest));
        late.complete(HttpReply.text(200, "late"));
        assertTrue(rest(waiting).endsWith("late\n"));
    }

    @Test
    void promptClientsBeyondTheLimitWaitForTheirTurn() throws IOException {
        int count = HttpSeats.MAX_CONNECTIONS + 20;
        for (int i = 0; i < count; i++) {
            send("");
        }
        Wait.until(() -> server.connectionCount() == HttpSeats.MAX_CONNECTIONS);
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
    void unreadResponsesAreLimited() throws IOException {
        for (int i = 0; i < 5; i++) {
            assertEquals('H', send("GET /large" + LAST).getInputStream().read());
        }
        Wait.until(() -> server.connectionCount() == 2);
        assertTrue(rest(sockets.get(4)).length() > LARGE.capacity());
    }
}
