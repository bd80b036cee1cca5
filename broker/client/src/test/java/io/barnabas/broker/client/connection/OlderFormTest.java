package io.barnabas.broker.client.connection;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.FetchRequest;
import io.barnabas.protocol.message.FindCoordinatorRequest;
import io.barnabas.protocol.message.FindCoordinatorResponse;
import io.barnabas.protocol.message.ListGroupsRequest;
import io.barnabas.protocol.message.ListGroupsResponse;
import io.barnabas.protocol.message.OffsetFetchRequest;
import io.barnabas.protocol.message.OffsetFetchResponse;
import io.barnabas.protocol.wire.ApiMessage;
import io.barnabas.protocol.wire.WireReader;
import io.barnabas.protocol.wire.WireWriter;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Requests of today, sent in the versions of Kafka 2.8. */
class OlderFormTest {
    private final List<ApiMessage> sent = new ArrayList<>();

    @Test
    void coordinatorsAreFoundOneByOne() {
        var request = new FindCoordinatorRequest().keyType((byte) 1).coordinatorKeys(List.of("a", "bb"));
        FindCoordinatorResponse response = ask(request, 3, part -> new FindCoordinatorResponse()
                .nodeId(((FindCoordinatorRequest) part).key().length())
                .host("h")
                .port(1));

        assertEquals(new FindCoordinatorRequest().keyType((byte) 1).key("bb"), sent.get(1));
        assertEquals(
                List.of("a=1", "bb=2"),
                response.coordinators().stream()
                        .map(found -> found.key() + "=" + found.nodeId())
                        .toList());
    }

    @Test
    void eachGroupKeepsItsOffsetsAndItsError() {
        var partition = new OffsetFetchResponse.OffsetFetchResponsePartition()
                .partitionIndex(2)
                .committedOffset(7)
                .committedLeaderEpoch(50)
                .metadata("m");
        var topic = new OffsetFetchResponse.OffsetFetchResponseTopic().name("t").partitions(List.of(partition));
        var wanted = new OffsetFetchRequest.OffsetFetchRequestTopics().name("t").partitionIndexes(List.of(2));
        var request = new OffsetFetchRequest()
                .requireStable(true)
                .groups(List.of(
                        new OffsetFetchRequest.OffsetFetchRequestGroup()
                                .groupId("a")
                                .topics(List.of(wanted)),
                        new OffsetFetchRequest.OffsetFetchRequestGroup()
                                .groupId("b")
                                .topics(null)));

        OffsetFetchResponse response = ask(
                request,
                7,
                part -> sent.size() == 1
                        ? new OffsetFetchResponse().topics(List.of(topic))
                        : new OffsetFetchResponse().errorCode(ErrorCode.NOT_COORDINATOR.code()));

        var first = (OffsetFetchRequest) sent.get(0);
        assertTrue(first.requireStable());
        assertEquals(List.of(2), first.topics().get(0).partitionIndexes());
        assertNull(((OffsetFetchRequest) sent.get(1)).topics());
        assertEquals(
                new OffsetFetchResponse.OffsetFetchResponsePartitions()
                        .partitionIndex(2)
                        .committedOffset(7)
                        .committedLeaderEpoch(50)
                        .metadata("m"),
                response.groups().get(0).topics().get(0).partitions().get(0));
        assertEquals("b", response.groups().get(1).groupId());
        assertEquals(ErrorCode.NOT_COORDINATOR.code(), response.groups().get(1).errorCode());
    }

    @Test
    void anOldBrokerHasOnlyClassicGroups() {
        UnaryOperator<ApiMessage> broker =
                part -> new ListGroupsResponse().groups(List.of(new ListGroupsResponse.ListedGroup().groupId("g")));

        ListGroupsResponse classic = ask(new ListGroupsRequest().typesFilter(List.of("Classic", "share")), 4, broker);
        ListGroupsResponse others = ask(new ListGroupsRequest().typesFilter(List.of("consumer")), 4, broker);

        assertEquals("classic", classic.groups().get(0).groupType());
        assertEquals(List.of(), others.groups());
    }

    @Test
    void aBrokerOfTodayGetsTheRequestAsItIs() {
        var request = new FindCoordinatorRequest().coordinatorKeys(List.of("a", "b"));
        assertSame(request, new InFlightRequest<>(request, 1).nextPart((short) 4));
    }

    @Test
    void topicsWithoutIdsAreFetchedByName() {
        var topic = new FetchRequest.FetchTopic().topic("t");
        var request = new FetchRequest().topics(List.of(topic));
        assertEquals(12, FetchTopicNames.versionFor(request, (short) 17));
        topic.topicId(Uuid.random());
        assertEquals(17, FetchTopicNames.versionFor(request, (short) 17));
    }

    @SuppressWarnings("TypeParameterUnusedInFormals") // As in Client: the request determines the response.
    private <R extends ApiMessage> R ask(ApiMessage request, int version, UnaryOperator<ApiMessage> broker) {
        var exchange = new InFlightRequest<R>(request, 1);
        while (!exchange.isDone()) {
            var writer = new WireWriter();
            exchange.nextPart((short) version).write(writer, (short) version);
            var reader = new WireReader(ByteBuffer.wrap(writer.toByteArray()));
            var part = ApiKey.of(request.apiKey()).orElseThrow().readRequest(reader, (short) version);
            sent.add(part);
            exchange.take(broker.apply(part));
        }
        return exchange.response();
    }
}
