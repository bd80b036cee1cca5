package io.barnabas.broker.client;

import java.net.InetAddress;
import java.net.ServerSocket;

import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

class ConnectionTest {
    @Test
    void aToolTriesAllAddressesOfAName() throws Exception {
        var second = InetAddress.getByName("127.0.0.1");
        InetAddress[] all = {InetAddress.getByName("127.0.0.2"), second};
        try (var server = new ServerSocket(0, 1, second);
                var socket = Connection.connect(all, server.getLocalPort(), 5_000)) {
            assertEquals(second, socket.getInetAddress());
        }
    }
}
