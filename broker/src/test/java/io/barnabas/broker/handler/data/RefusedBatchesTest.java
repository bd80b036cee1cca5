package io.barnabas.broker.handler.data;

import java.net.InetAddress;

import io.barnabas.broker.request.Authorizer;
import io.barnabas.broker.request.ClientPrincipal;
import io.barnabas.broker.request.Connection;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.broker.testing.Batches;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicIdPartition;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.ApiKey;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

class RefusedBatchesTest {
    private static final ErrorCode REFUSAL = ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;

    @Test
    void aFloodTakesOnlyTheOldestEntriesOfItsOwnUser() {
        var refused = new RefusedBatches();
        var careful = contextOf(1, "careful");
        var greedy = contextOf(2, "greedy");
        var first = Batches.idempotent(7, 0, 0, "a kettle");
        var second = Batches.idempotent(7, 0, 1, "a cup");
        int flood = 20_000;

        refused.add(careful, partition(0), first, REFUSAL);
        for (int i = 0; i <= flood; i++) {
            refused.add(greedy, partition(i), first, REFUSAL);
        }

        assertEquals(REFUSAL, refused.errorBefore(careful, partition(0), second));
        assertEquals(ErrorCode.NONE, refused.errorBefore(greedy, partition(0), second));
        assertEquals(REFUSAL, refused.errorBefore(greedy, partition(flood), second));
    }

    private static TopicIdPartition partition(int index) {
        return new TopicIdPartition(Uuid.ZERO, "orders", index);
    }

    private static RequestContext contextOf(long connectionId, String user) {
        var connection = new Connection(
                connectionId, "L", InetAddress.getLoopbackAddress(), Runnable::run, Authorizer.ALLOW_ALL);
        connection.authenticatedAs(ClientPrincipal.user(user, ClientPrincipal.Proof.CREDENTIALS));
        return new RequestContext(connection, ApiKey.PRODUCE, (short) 9, 1, "");
    }
}
