package io.barnabas.broker.request;

import java.io.DataOutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Map;

import io.barnabas.broker.testing.RawClient;
import io.barnabas.broker.testing.TestBroker;
import io.barnabas.protocol.heap.HeapShare;
import io.barnabas.protocol.message.FindCoordinatorRequest;
import io.barnabas.protocol.message.FindCoordinatorResponse;
import io.barnabas.protocol.message.InitProducerIdRequest;
import io.barnabas.protocol.message.InitProducerIdResponse;
import io.barnabas.protocol.message.ListTransactionsRequest;
import io.barnabas.protocol.message.ListTransactionsResponse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static io.barnabas.storage.testing.Wait.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Tag("slow")
class ResponseTurnsIT {
    private static final int IDS = 8;

    @Test
    void aPlainListOvertakesSlowPatterns(@TempDir Path dir) throws Exception {
        var slow = new ArrayList<Socket>();
        var forgetState = HeapShare.countClientState(HeapShare.RESPONSE::bytes);
        try (var broker = TestBroker.start(dir, Map.of("transaction.state.log.num.partitions", "1"));
                var client = new RawClient(broker.port())) {
            client.call(new FindCoordinatorRequest().key("a").keyType((byte) 1), 2, FindCoordinatorResponse.class);
            for (int i = 0; i < IDS; i++) {
                var init = new InitProducerIdRequest()
                        .transactionalId("a".repeat(30_000) + i)
                        .transactionTimeoutMs(60_000);
                await(
                        "an id",
                        () -> client.call(init, 2, InitProducerIdResponse.class).errorCode() == 0);
            }
            var frame = RawClient.frame(new ListTransactionsRequest().transactionalIdPattern("(.*a){300}b"), 2, 1);
            for (int i = 0; i < 20; i++) {
                slow.add(new Socket(InetAddress.getLoopbackAddress(), broker.port()));
                var out = new DataOutputStream(slow.get(i).getOutputStream());
                out.writeInt(frame.length);
                out.write(frame);
            }
            // Several lists, because the first ones may arrive before the patterns.
            for (int i = 0; i < 10; i++) {
                var listed = client.call(new ListTransactionsRequest(), 2, ListTransactionsResponse.class);
                assertEquals(IDS, listed.transactionStates().size());
            }
            boolean someStillWait = false;
            for (var socket : slow) {
                someStillWait |= socket.getInputStream().available() == 0;
            }
            assertTrue(someStillWait);
        } finally {
            forgetState.run();
            for (var socket : slow) {
                socket.close();
            }
        }
    }
}
