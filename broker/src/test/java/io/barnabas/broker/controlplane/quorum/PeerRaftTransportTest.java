package io.barnabas.broker.controlplane.quorum;

import java.net.InetAddress;
import java.util.Set;

import io.barnabas.broker.request.Authorizer;
import io.barnabas.broker.request.Connection;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.broker.testing.CapturedLog;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.RaftMessageRequest;
import io.barnabas.storage.runtime.Clock;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

class PeerRaftTransportTest {
    private final PeerRaftTransport transport = new PeerRaftTransport(
            null,
            "ours",
            1,
            Uuid.ZERO,
            Set.of(1, 2, 3),
            new VoterHistories(
                    MetadataImage.EMPTY::history, new LockedOutNodes(MetadataImage.EMPTY::history), Clock.SYSTEM),
            null);
    private final RequestContext context = new RequestContext(
            new Connection(1, "CONTROLLER", InetAddress.getLoopbackAddress(), Runnable::run, Authorizer.ALLOW_ALL),
            ApiKey.RAFT_MESSAGE,
            (short) 0,
            1,
            "client");

    /** Any client can invent clusters. What is logged is also remembered, so that it is logged only once. */
    @Test
    void theReasonsOfRefusalsFillNeitherTheLogNorTheMemory() {
        try (var log = CapturedLog.of(PeerRaftTransport.class.getName())) {
            refuse("other");
            refuse("other");
            assertEquals(1, log.lines("refused").size());
            for (int i = 0; i < 1_000; i++) {
                refuse("other-" + i);
            }
            assertEquals(PeerRaftTransport.MAX_REPORTED, log.lines("refused").size());
        }
    }

    private void refuse(String clusterId) {
        transport.receive(context, new RaftMessageRequest().clusterId(clusterId).nodeId(2));
    }
}
