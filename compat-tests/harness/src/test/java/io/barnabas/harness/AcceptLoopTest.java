package io.barnabas.harness;

import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.concurrent.LinkedBlockingQueue;

import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

class AcceptLoopTest {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    @Test
    void aClosedPortRefusesAtOnce() throws Exception {
        var accepted = new LinkedBlockingQueue<Socket>();
        for (int round = 0; round < 300; round++) {
            // Bound first, so that it cannot get the server's port and connect to itself.
            try (var late = new Socket()) {
                late.bind(new InetSocketAddress(LOOPBACK, 0));
                var loop = new AcceptLoop(new InetSocketAddress(LOOPBACK, 0), accepted::add);
                try (loop;
                        var client = new Socket(LOOPBACK, loop.port());
                        var served = accepted.take()) {
                    assertEquals(client.getLocalPort(), served.getPort());
                }
                assertThrows(ConnectException.class, () -> late.connect(new InetSocketAddress(LOOPBACK, loop.port())));
            }
        }
    }
}
