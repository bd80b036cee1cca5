package io.barnabas.broker.quota;

import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

import io.barnabas.broker.testing.RawClient;
import io.barnabas.broker.testing.TestBroker;
import io.barnabas.metadata.image.ClientQuotasImage;
import io.barnabas.metadata.image.QuotaEntity;
import io.barnabas.protocol.message.AlterClientQuotasRequest;
import io.barnabas.protocol.message.AlterClientQuotasResponse;
import io.barnabas.protocol.message.ApiVersionsRequest;
import io.barnabas.storage.testing.Wait;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Rates of connections over real sockets, from several loopback addresses. */
@Tag("slow")
class ConnectionRatesIT {
    private static final int LISTENER_RATE = 20;

    @TempDir
    private static Path logDir;

    private static TestBroker broker;

    @BeforeAll
    static void start() throws Exception {
        broker = TestBroker.start(
                logDir,
                Map.of(
                        "quota.window.num", "2",
                        "listeners", "PLAINTEXT://127.0.0.1:0,EXTERNAL://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
                        "listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,EXTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT",
                        "listener.name.external.max.connection.creation.rate", Integer.toString(LISTENER_RATE)));
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    @ParameterizedTest
    @CsvSource({"PLAINTEXT, 127.0.0.2", "EXTERNAL, 127.0.0.3"})
    void anAddressOverItsRateIsClosedWhileOthersAreServed(String listener, String address) throws IOException {
        var entry = new AlterClientQuotasRequest.EntryData()
                .entity(List.of(new AlterClientQuotasRequest.EntityData()
                        .entityType(QuotaEntity.IP)
                        .entityName(address)))
                .ops(List.of(new AlterClientQuotasRequest.OpData()
                        .key(ClientQuotasImage.CONNECTION_CREATION_RATE)
                        .value(1)));
        try (var admin = new RawClient(broker.port())) {
            var request = new AlterClientQuotasRequest().entries(List.of(entry));
            var response = admin.call(request, 1, AlterClientQuotasResponse.class);
            assertEquals(0, response.entries().get(0).errorCode());
        }
        Wait.until(() -> !isServed(listener, address));
        for (int i = 0; i < 5; i++) {
            assertTrue(isServed(listener, "127.0.0.4"));
        }
        Wait.until(() -> isServed(listener, address));
    }

    @Test
    void connectionsOverTheRateOfAListenerAreServedLater() throws IOException {
        long beganNs = System.nanoTime();
        for (int i = 0; i < 2 * LISTENER_RATE; i++) {
            assertTrue(isServed("EXTERNAL", "127.0.0." + (10 + i)));
        }
        long lastedMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beganNs);
        assertTrue(lastedMs >= 900, "one second's worth may come at once, but all came in " + lastedMs + " ms");
    }

    private static boolean isServed(String listener, String address) throws IOException {
        int port = broker.broker().port(listener);
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), port, InetAddress.getByName(address), 0)) {
            socket.setSoTimeout(30_000);
            var frame = RawClient.frame(new ApiVersionsRequest(), 0, 1);
            var out = new DataOutputStream(socket.getOutputStream());
            try {
                out.writeInt(frame.length);
                out.write(frame);
                return socket.getInputStream().read() >= 0;
            } catch (SocketException reset) {
                return false;
            }
        }
    }
}
