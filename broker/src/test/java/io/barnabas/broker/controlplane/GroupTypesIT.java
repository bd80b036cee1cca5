package io.barnabas.broker.controlplane;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

import io.barnabas.broker.controlplane.quorum.SupportedFeatures;
import io.barnabas.broker.testing.RawClient;
import io.barnabas.broker.testing.TestBroker;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.AlterShareGroupOffsetsRequest;
import io.barnabas.protocol.message.AlterShareGroupOffsetsResponse;
import io.barnabas.protocol.message.BrokerRegistrationRequest;
import io.barnabas.protocol.message.BrokerRegistrationResponse;
import io.barnabas.protocol.message.ConsumerGroupHeartbeatRequest;
import io.barnabas.protocol.message.ConsumerGroupHeartbeatResponse;
import io.barnabas.protocol.message.DeleteShareGroupOffsetsRequest;
import io.barnabas.protocol.message.DeleteShareGroupOffsetsResponse;
import io.barnabas.protocol.message.DescribeClusterRequest;
import io.barnabas.protocol.message.DescribeClusterResponse;
import io.barnabas.protocol.message.ShareAcknowledgeRequest;
import io.barnabas.protocol.message.ShareAcknowledgeResponse;
import io.barnabas.protocol.message.ShareFetchRequest;
import io.barnabas.protocol.message.ShareFetchResponse;
import io.barnabas.protocol.message.ShareGroupHeartbeatRequest;
import io.barnabas.protocol.message.ShareGroupHeartbeatResponse;
import io.barnabas.protocol.message.StreamsGroupHeartbeatRequest;
import io.barnabas.protocol.message.StreamsGroupHeartbeatResponse;
import io.barnabas.protocol.message.UnregisterBrokerRequest;
import io.barnabas.protocol.message.UnregisterBrokerResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static io.barnabas.storage.testing.Wait.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A real node, and a second broker that registers as the releases up to 9ded2140 do: with Kafka's features only. */
class GroupTypesIT {
    private static final int OTHER = 2;
    private static final short REFUSED = ErrorCode.UNSUPPORTED_VERSION.code();

    private TestBroker node;
    private RawClient client;
    private RawClient toController;
    private BrokerRegistrationRequest registration;

    @BeforeEach
    void registerABrokerOfAnEarlierRelease(@TempDir Path logDir) throws Exception {
        node = TestBroker.start(logDir);
        client = new RawClient(node.port());
        toController = new RawClient(node.broker().port("CONTROLLER"));
        assertEquals(Set.of(false), Set.copyOf(refusals().values()), refusals().toString());
        registration = new BrokerRegistrationRequest()
                .brokerId(OTHER)
                .clusterId(client.call(new DescribeClusterRequest(), 0, DescribeClusterResponse.class)
                        .clusterId())
                .incarnationId(Uuid.random())
                .rack(null)
                .logDirs(List.of(Uuid.random()));
        // The broker stays fenced, so nobody connects to it.
        registration
                .listeners()
                .add(new BrokerRegistrationRequest.Listener()
                        .name("PLAINTEXT")
                        .host("127.0.0.1")
                        .port(node.port()));
        SupportedFeatures.ALL.forEach(range -> registration
                .features()
                .add(new BrokerRegistrationRequest.Feature()
                        .name(range.name())
                        .minSupportedVersion(range.lowest())
                        .maxSupportedVersion(range.highest())));
        register();
        await("the node knows the other broker", () -> shareHeartbeat().errorCode() == REFUSED);
    }

    @AfterEach
    void stop() throws IOException {
        toController.close();
        client.close();
        node.close();
    }

    @Test
    void shareAndStreamsGroupsAreRefusedUntilTheLastBrokerIsUpgraded() throws Exception {
        assertEquals(Set.of(true), Set.copyOf(refusals().values()), refusals().toString());
        for (var message :
                List.of(shareHeartbeat().errorMessage(), streamsHeartbeat().errorMessage())) {
            assertTrue(message.contains("broker 2 runs an earlier release"), message);
        }
        var ofConsumers = new ConsumerGroupHeartbeatRequest().groupId("g").memberId("m");
        assertNotEquals(
                REFUSED,
                client.call(ofConsumers, 1, ConsumerGroupHeartbeatResponse.class)
                        .errorCode());

        registration.features().add(GroupTypes.asFeature());
        register();

        await("all requests are served", () -> !refusals().containsValue(true));
    }

    @Test
    void theyAreServedOnceTheOldBrokerIsUnregistered() throws Exception {
        var request = new UnregisterBrokerRequest().brokerId(OTHER);
        assertEquals(0, client.call(request, 0, UnregisterBrokerResponse.class).errorCode());
        await("all requests are served", () -> !refusals().containsValue(true));
    }

    private void register() throws IOException {
        assertEquals(
                0,
                toController
                        .call(registration, registration.highestVersion(), BrokerRegistrationResponse.class)
                        .errorCode());
    }

    /** Whether each API that could create or change such a group is refused. Served, they fail in other ways. */
    private Map<String, Boolean> refusals() throws IOException {
        var fetch = new ShareFetchRequest().groupId("g").memberId("m").shareSessionEpoch(1);
        var acknowledge =
                new ShareAcknowledgeRequest().groupId("g").memberId("m").shareSessionEpoch(1);
        var alter = new AlterShareGroupOffsetsRequest().groupId("g");
        var delete = new DeleteShareGroupOffsetsRequest().groupId("g");
        var errors = Map.of(
                "ShareGroupHeartbeat", shareHeartbeat().errorCode(),
                "ShareFetch", client.call(fetch, 2, ShareFetchResponse.class).errorCode(),
                "ShareAcknowledge",
                        client.call(acknowledge, 2, ShareAcknowledgeResponse.class)
                                .errorCode(),
                "AlterShareGroupOffsets",
                        client.call(alter, 0, AlterShareGroupOffsetsResponse.class)
                                .errorCode(),
                "DeleteShareGroupOffsets",
                        client.call(delete, 0, DeleteShareGroupOffsetsResponse.class)
                                .errorCode(),
                "StreamsGroupHeartbeat", streamsHeartbeat().errorCode());
        var refused = new TreeMap<String, Boolean>();
        errors.forEach((api, error) -> refused.put(api, error == REFUSED));
        return refused;
    }

    private ShareGroupHeartbeatResponse shareHeartbeat() throws IOException {
        var request =
                new ShareGroupHeartbeatRequest().groupId("g").memberId("m").memberEpoch(1);
        return client.call(request, 1, ShareGroupHeartbeatResponse.class);
    }

    private StreamsGroupHeartbeatResponse streamsHeartbeat() throws IOException {
        var request =
                new StreamsGroupHeartbeatRequest().groupId("g").memberId("m").memberEpoch(1);
        return client.call(request, 0, StreamsGroupHeartbeatResponse.class);
    }
}
