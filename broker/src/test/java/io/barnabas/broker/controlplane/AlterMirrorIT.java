package io.barnabas.broker.controlplane;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

import io.barnabas.broker.testing.RawClient;
import io.barnabas.broker.testing.TestBroker;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.AlterMirrorRequest;
import io.barnabas.protocol.message.AlterMirrorRequest.MirrorPartitionChange;
import io.barnabas.protocol.message.AlterMirrorRequest.MirrorTopicChange;
import io.barnabas.protocol.message.AlterMirrorResponse;
import io.barnabas.protocol.message.FindCoordinatorRequest;
import io.barnabas.protocol.message.FindCoordinatorResponse;
import io.barnabas.protocol.message.InitProducerIdRequest;
import io.barnabas.protocol.message.InitProducerIdResponse;
import io.barnabas.protocol.message.OffsetCommitRequest;
import io.barnabas.protocol.message.OffsetCommitResponse;
import io.barnabas.protocol.message.OffsetFetchRequest;
import io.barnabas.protocol.message.OffsetFetchResponse;
import io.barnabas.protocol.mirror.MirrorAction;
import io.barnabas.protocol.mirror.MirrorCommits;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static io.barnabas.storage.testing.Wait.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** What a mirror means for groups and producers on a real node. Nothing is copied: the source has another id. */
class AlterMirrorIT {
    private static final String GROUP = "g";
    private static final String TRANSACTIONAL_ID = "app";

    private TestBroker node;
    private RawClient client;

    @BeforeEach
    void start(@TempDir Path logDir) throws Exception {
        node = TestBroker.start(logDir);
        client = new RawClient(node.port());
        alter(request(MirrorAction.START).sourceServers("127.0.0.1:" + node.port()));
    }

    @AfterEach
    void stop() throws IOException {
        client.close();
        node.close();
    }

    @Test
    void offsetsAreCopiedOnlyInTheCurrentTurnAndOnlyForMirroredTopics() throws Exception {
        long turn = alter(request(MirrorAction.ADD_TOPICS, "a", "b")).turn();
        await(
                "the group has a coordinator",
                () -> find(GROUP, 0) && errors(commit(turn, 5, "a")).equals(List.of(ErrorCode.NONE)));

        long next = alter(request(MirrorAction.NEXT_TURN)).turn();
        assertEquals(List.of(ErrorCode.ILLEGAL_GENERATION), errors(commit(turn, 1, "a")));
        assertEquals(List.of(ErrorCode.ILLEGAL_GENERATION), errors(commit(next + 1, 1, "a")));
        assertEquals(5, committed("a"));

        alter(request(MirrorAction.MOVE, "a").turn(next));
        assertEquals(List.of(ErrorCode.ILLEGAL_GENERATION, ErrorCode.NONE), errors(commit(next, 2, "a", "b")));
        assertEquals(5, committed("a"));
        assertEquals(2, committed("b"));

        assertEquals(List.of(ErrorCode.NONE), errors(commit(next, 9, "a").memberId("")), "an operator's reset");
        assertEquals(9, committed("a"));
    }

    @Test
    void producersThatStartAfterTheFirstCopyGetIdsFarFromThoseOfTheSource() throws Exception {
        await(
                "there are producer ids",
                () -> find(TRANSACTIONAL_ID, 1) && init(TRANSACTIONAL_ID).errorCode() == 0);
        assertTrue(init(TRANSACTIONAL_ID).producerId() < 1_000);
        assertTrue(init(null).producerId() < 1_000);

        alter(request(MirrorAction.ADD_TOPICS, "a"));

        var transactional = init(TRANSACTIONAL_ID);
        assertTrue(transactional.producerId() >= 1L << 40, transactional.toString());
        assertEquals(0, transactional.producerEpoch());
        assertEquals(transactional.producerId() + 1, init(null).producerId());
    }

    private static AlterMirrorRequest request(MirrorAction action, String... topics) {
        var request = new AlterMirrorRequest().action(action.code()).sourceClusterId("the-source");
        for (var name : topics) {
            request.topics()
                    .add(new MirrorTopicChange()
                            .name(name)
                            .partitionCount(1)
                            .partitions(List.of(new MirrorPartitionChange().offset(0))));
        }
        return request;
    }

    private AlterMirrorResponse alter(AlterMirrorRequest request) throws IOException {
        var response = client.call(request, 0, AlterMirrorResponse.class);
        assertEquals(0, response.errorCode(), response.errorMessage());
        return response;
    }

    private boolean find(String key, int type) throws IOException {
        var request = new FindCoordinatorRequest().key(key).keyType((byte) type);
        return client.call(request, 3, FindCoordinatorResponse.class).errorCode() == 0;
    }

    private InitProducerIdResponse init(String transactionalId) throws IOException {
        var request =
                new InitProducerIdRequest().transactionalId(transactionalId).transactionTimeoutMs(60_000);
        return client.call(request, 4, InitProducerIdResponse.class);
    }

    private static OffsetCommitRequest commit(long turn, long offset, String... topics) {
        var request = new OffsetCommitRequest().groupId(GROUP).memberId(MirrorCommits.memberId(turn));
        for (var name : topics) {
            var partition = new OffsetCommitRequest.OffsetCommitRequestPartition().committedOffset(offset);
            request.topics()
                    .add(new OffsetCommitRequest.OffsetCommitRequestTopic()
                            .name(name)
                            .partitions(List.of(partition)));
        }
        return request;
    }

    private List<ErrorCode> errors(OffsetCommitRequest request) throws IOException {
        return client.call(request, 8, OffsetCommitResponse.class).topics().stream()
                .map(topic -> ErrorCode.of(topic.partitions().get(0).errorCode()))
                .toList();
    }

    private long committed(String topic) throws IOException {
        var asked = new OffsetFetchRequest.OffsetFetchRequestTopic().name(topic).partitionIndexes(List.of(0));
        var request = new OffsetFetchRequest().groupId(GROUP).topics(List.of(asked));
        return client.call(request, 7, OffsetFetchResponse.class)
                .topics()
                .get(0)
                .partitions()
                .get(0)
                .committedOffset();
    }
}
