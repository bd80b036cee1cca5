package io.barnabas.broker.network.peer;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

import io.barnabas.broker.client.connection.HostPort;
import io.barnabas.broker.controlplane.quorum.ConnectedNodes;
import io.barnabas.broker.controlplane.quorum.SupportedFeatures;
import io.barnabas.broker.network.ConnectionLimits;
import io.barnabas.broker.network.IoThreads;
import io.barnabas.broker.peer.Lane;
import io.barnabas.broker.testing.CapturedLog;
import io.barnabas.broker.testing.TestBroker;
import io.barnabas.metadata.controller.Controller;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.BrokerHeartbeatRequest;
import io.barnabas.protocol.message.BrokerHeartbeatResponse;
import io.barnabas.protocol.message.BrokerRegistrationRequest;
import io.barnabas.protocol.message.BrokerRegistrationResponse;
import io.barnabas.protocol.message.DescribeClusterRequest;
import io.barnabas.protocol.message.DescribeClusterResponse;
import io.barnabas.protocol.wire.ApiMessage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static io.barnabas.storage.testing.Wait.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A real controller, and a second broker whose port and connections the test closes as a killed process does. */
@Tag("slow")
class FastFailoverIT {
    private static final int OTHER = 2;
    private static final long LONG_MS = 60_000;

    @TempDir
    Path home;

    private PeerConnections toController;

    @Test
    void aBrokerWhoseConnectionsAllCloseIsFencedBeforeItsSessionExpires() throws Exception {
        var why = whyFenced(Map.of("broker.session.timeout.ms", "3600000"), true, true);
        assertTrue(why.contains("has ended"), why);
    }

    @Test
    void aBrokerWithAnOpenConnectionKeepsItsWholeSession() throws Exception {
        var why = whyFenced(Map.of("broker.session.timeout.ms", "4000"), true, false);
        assertTrue(why.contains("sent no heartbeat"), why);
    }

    @Test
    void theFastFailoverCanBeTurnedOff() throws Exception {
        var why = whyFenced(Map.of("broker.session.timeout.ms", "4000", "fast.failover.enable", "false"), false, true);
        assertTrue(why.contains("sent no heartbeat"), why);
    }

    private String whyFenced(Map<String, String> settings, boolean isWatched, boolean closesAll) throws Exception {
        try (var log = CapturedLog.of(Controller.class.getName());
                var node = TestBroker.start(home, settings);
                var threads = new IoThreads("io", 1)) {
            toController = new PeerConnections(
                    threads,
                    new ConnectionLimits(Integer.MAX_VALUE, System::nanoTime),
                    PeerSettings.of(ConnectedNodes.clientId(OTHER, false), "1.0"),
                    id -> new HostPort("127.0.0.1", node.broker().port("CONTROLLER")));
            try (var listener = new FakePeer()) {
                join(listener.port());
                await("the controller watches the broker", () -> !isWatched || listener.greetings() > 0);
                assertEquals(isWatched, listener.connections() > 0);
            }
            if (closesAll) {
                toController.close();
            }
            await("the broker is fenced", () -> log.lines("Broker 2 ").stream().anyMatch(FastFailoverIT::fences));
            toController.close();
            return log.lines("Broker 2 ").stream()
                    .filter(FastFailoverIT::fences)
                    .findFirst()
                    .orElseThrow();
        }
    }

    private static boolean fences(String line) {
        return line.endsWith("It is fenced");
    }

    private void join(int port) throws Exception {
        DescribeClusterResponse cluster = call(new DescribeClusterRequest().endpointType((byte) 2));
        var registration = new BrokerRegistrationRequest()
                .brokerId(OTHER)
                .clusterId(cluster.clusterId())
                .incarnationId(Uuid.random())
                .rack(null)
                .logDirs(List.of(Uuid.random()));
        registration
                .listeners()
                .add(new BrokerRegistrationRequest.Listener()
                        .name("PLAINTEXT")
                        .host("127.0.0.1")
                        .port(port));
        SupportedFeatures.ALL.forEach(range -> registration
                .features()
                .add(new BrokerRegistrationRequest.Feature()
                        .name(range.name())
                        .minSupportedVersion(range.lowest())
                        .maxSupportedVersion(range.highest())));
        BrokerRegistrationResponse registered = call(registration);
        BrokerHeartbeatResponse heartbeat = call(new BrokerHeartbeatRequest()
                .brokerId(OTHER)
                .brokerEpoch(registered.brokerEpoch())
                .currentMetadataOffset(registered.brokerEpoch()));
        assertFalse(heartbeat.isFenced());
    }

    @SuppressWarnings("TypeParameterUnusedInFormals") // The caller knows the response of its request.
    private <R extends ApiMessage> R call(ApiMessage request) throws Exception {
        CompletionStage<R> sent = toController.send(1, Lane.CONTROL, request, LONG_MS);
        return sent.toCompletableFuture().get();
    }
}
