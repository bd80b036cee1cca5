package io.barnabas.broker.client.security;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

class HttpTargetTest {
    private static final int TIMEOUT_MS = 300;

    /** Each byte comes within the read timeout. What has arrived must not pass for the whole response. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "HTTP/1.1 200 OK\r\nEndless: ",
                "HTTP/1.1 200 OK\r\n\r\n",
                "HTTP/1.1 200 OK\r\nContent-Length: 100000\r\n\r\n",
                "HTTP/1.1 200 OK\r\nContent-Length: 1000000\r\n\r\n",
                "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\nfffff\r\n",
                "HTTP/1.1 500 Error\r\nContent-Length: 100000\r\n\r\n"
            })
    void aResponseThatTricklesIsGivenUp(String beginning) throws IOException {
        try (var server = new ServerSocket(0, 1, InetAddress.getByAddress(new byte[] {127, 0, 0, 1}))) {
            new Thread(() -> trickle(server, beginning)).start();
            var target = new HttpTarget(
                    URI.create("http://127.0.0.1:" + server.getLocalPort()), null, TIMEOUT_MS, TIMEOUT_MS);

            assertTimeoutPreemptively(
                    Duration.ofSeconds(20), () -> assertThrows(IOException.class, () -> target.call(Map.of(), null)));
        }
    }

    private static void trickle(ServerSocket server, String beginning) {
        try (var socket = server.accept()) {
            socket.getOutputStream().write(beginning.getBytes(US_ASCII));
            while (!server.isClosed()) {
                socket.getOutputStream().write('x');
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS / 10));
            }
        } catch (IOException closedByTheClient) {
            // Expected: the client closes the connection at its deadline.
        }
    }
}
