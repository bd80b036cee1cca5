package io.barnabas.broker.tool.mirror;

import io.barnabas.broker.tool.mirror.check.FakeCluster;
import io.barnabas.broker.tool.mirror.check.NoOutput;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.message.MetadataRequest;
import io.barnabas.protocol.wire.ApiMessage;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class MirrorClustersTest {
    @Test
    void aClusterThatHangsUpOnlyOnOurRequestIsNotWaitedFor() {
        var kafka = new FakeCluster() {
            @Override
            public ApiMessage answer(int broker, ApiMessage request) {
                return request instanceof MetadataRequest ? metadata(null) : null;
            }
        };
        var migration = new MirrorClusters(kafka.client(), servers -> kafka.client(), new NoOutput());
        long startMs = kafka.clock().nowMs();

        var failure = assertThrows(ApiException.class, migration::state);

        assertTrue(failure.getMessage().endsWith("Are --server and --from swapped?"), failure::getMessage);
        assertTrue(kafka.clock().nowMs() - startMs < 1_000);
    }
}
