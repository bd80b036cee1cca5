package io.barnabas.broker.client;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;

import io.barnabas.broker.client.connection.HostPort;
import io.barnabas.protocol.ApiException;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

class ClientTest {
    /** A broker that is starting accepts connections, but does not answer yet. */
    @Test
    void theUserLearnsWhatAProgramIsWaitingFor() throws Exception {
        var notices = new ArrayList<String>();
        try (var silent = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
            var address = new HostPort("127.0.0.1", silent.getLocalPort());
            try (var client = new Client(List.of(address), "test", 0, 0, 400)) {
                client.onLongWait(notices::add);

                var failure = assertThrows(ApiException.class, client::brokers);

                assertEquals(List.of("Waiting for " + address + " to answer ..."), notices);
                assertEquals(
                        "No broker answers at " + address
                                + " (it did not answer in time, perhaps it is still starting).",
                        failure.getMessage());
            }
        }
    }
}
