package io.barnabas.broker.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import io.barnabas.broker.testing.Batches;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.AddPartitionsToTxnRequest;
import io.barnabas.protocol.message.AddPartitionsToTxnResponse;
import io.barnabas.protocol.message.AlterClientQuotasRequest;
import io.barnabas.protocol.message.AlterClientQuotasResponse;
import io.barnabas.protocol.message.DescribeClientQuotasRequest;
import io.barnabas.protocol.message.DescribeClientQuotasResponse;
import io.barnabas.protocol.message.DescribeConfigsRequest;
import io.barnabas.protocol.message.DescribeConfigsResponse;
import io.barnabas.protocol.message.EndTxnRequest;
import io.barnabas.protocol.message.EndTxnResponse;
import io.barnabas.protocol.message.FindCoordinatorRequest;
import io.barnabas.protocol.message.IncrementalAlterConfigsRequest;
import io.barnabas.protocol.message.IncrementalAlterConfigsResponse;
import io.barnabas.protocol.message.InitProducerIdRequest;
import io.barnabas.protocol.message.InitProducerIdResponse;
import io.barnabas.protocol.message.OffsetCommitRequest;
import io.barnabas.protocol.message.OffsetCommitResponse;
import io.barnabas.protocol.message.ProduceRequest;
import io.barnabas.protocol.message.ProduceResponse;
import io.barnabas.protocol.message.ShareFetchRequest;
import io.barnabas.protocol.message.ShareFetchResponse;
import io.barnabas.protocol.message.ShareGroupHeartbeatRequest;
import io.barnabas.protocol.message.ShareGroupHeartbeatResponse;
import io.barnabas.protocol.wire.RecordBytes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * A confirmed setting holds at once, also on a broker that applies metadata late. That broker leads the partition. All
 * times are simulated.
 */
@Tag("slow")
class LateMetadataTest {
    private static final int CONTROLLER = 1;
    private static final int LATE = 3;
    private static final byte TOPIC = 2;
    private static final byte BROKER = 4;
    private static final byte GROUP = 32;
    private static final byte SHARE_KEY = 2;

    private final ScriptedCluster script = new ScriptedCluster(1, 2);

    @BeforeEach
    void createTopic() {
        script.cluster().quorum().withoutLongLags();
        script.createTopic(LATE, 1, 2);
        script.moveController(CONTROLLER);
        // The timestamps of the test batches lie in the future of the simulated clock.
        configure(TOPIC, "topic", Map.of("message.timestamp.type", "LogAppendTime"));
        script.write("first");
    }

    @AfterEach
    void close() {
        script.close();
    }

    /** The longer delay is more than a confirmation waits for. */
    @ParameterizedTest
    @ValueSource(longs = {2_000, 20_000})
    void aNewShareGroupObeysTheConfigsThatWereConfirmedBeforeItsFirstMemberJoined(long delayMs) {
        abortRecord();
        script.write("last");
        createInternalTopics();
        script.cluster().quorum().holdBack(LATE, delayMs);
        configure(
                GROUP,
                "jobs",
                Map.of(
                        "share.auto.offset.reset", "earliest",
                        "share.isolation.level", "read_committed",
                        "share.record.lock.duration.ms", "1000"));
        join("jobs");

        var first = fetch("jobs", "a", 25_000);
        script.await("records arrive", first::isDone);
        assertEquals(List.of("0x1", "2x1", "3x1"), acquired(first.join()), "all but the aborted record");
        assertEquals(1_000, first.join().acquisitionLockTimeoutMs());

        var second = fetch("jobs", "b", 3_000);
        script.await("the locks end", second::isDone);
        assertEquals(List.of("0x2", "2x2", "3x2"), acquired(second.join()));
    }

    @Test
    void aWaitingShareFetchObeysConfigsThatWereConfirmedMeanwhile() {
        createInternalTopics();
        join("jobs");
        var waiting = fetch("jobs", "a", 25_000);
        script.pass(1_000);
        configure(
                GROUP,
                "jobs",
                Map.of("share.isolation.level", "read_committed", "share.record.lock.duration.ms", "20000"));
        abortRecord();
        script.await("the fetch ends", waiting::isDone);
        assertEquals(List.of("2x1"), acquired(waiting.join()), "only the marker");
        assertEquals(20_000, waiting.join().acquisitionLockTimeoutMs());
    }

    @Test
    void aConfirmedTopicConfigAppliesToTheNextRecord() {
        script.cluster().quorum().holdBack(LATE, 2_000);
        configure(TOPIC, "topic", Map.of("max.message.bytes", "100"));
        var answer = script.produce(LATE, "x".repeat(200), ScriptedCluster.ACKS_LEADER);
        script.await("the leader answers", answer::isDone);
        assertEquals(ErrorCode.MESSAGE_TOO_LARGE, answer.join());
    }

    @ParameterizedTest
    @CsvSource({"4, '', message.max.bytes", "16, apps, interval.ms", "32, app, consumer.session.timeout.ms"})
    void theLateBrokerDescribesAConfirmedConfig(byte type, String name, String key) {
        script.cluster().quorum().holdBack(LATE, 2_000);
        configure(type, name, Map.of(key, "50000"));
        var resource = new DescribeConfigsRequest.DescribeConfigsResource()
                .resourceType(type)
                .resourceName(name)
                .configurationKeys(List.of(key));
        DescribeConfigsResponse response =
                script.call(LATE, new DescribeConfigsRequest().resources(List.of(resource)), 4);
        assertEquals(
                List.of("50000"),
                response.results().get(0).configs().stream()
                        .map(config -> config.value())
                        .toList());
    }

    @Test
    void theLateBrokerHasAConfirmedQuota() {
        script.cluster().quorum().holdBack(LATE, 2_000);
        var quota = new AlterClientQuotasRequest.EntryData()
                .entity(List.of(new AlterClientQuotasRequest.EntityData()
                        .entityType("client-id")
                        .entityName("app")))
                .ops(List.of(new AlterClientQuotasRequest.OpData()
                        .key("consumer_byte_rate")
                        .value(100)));
        AlterClientQuotasResponse altered = script.call(2, new AlterClientQuotasRequest().entries(List.of(quota)), 1);
        assertEquals(0, altered.entries().get(0).errorCode());
        DescribeClientQuotasResponse described = script.call(LATE, new DescribeClientQuotasRequest(), 1);
        assertEquals(1, described.entries().size());
    }

    @Test
    void aCoordinatorFollowsAChangeOfTheLargestRecord() {
        createInternalTopics();
        script.commit("app", 1);
        configure(BROKER, "", Map.of("message.max.bytes", "1000"));
        assertEquals(ErrorCode.UNKNOWN_SERVER_ERROR, commitWithNote(2_000));
        assertEquals(ErrorCode.NONE, commitWithNote(10), "the shard is not being loaded again");
        configure(TOPIC, "__consumer_offsets", Map.of("max.message.bytes", "5000"));
        assertEquals(ErrorCode.NONE, commitWithNote(2_000));
    }

    private ErrorCode commitWithNote(int length) {
        var topic = new OffsetCommitRequest.OffsetCommitRequestTopic().name("topic");
        topic.partitions()
                .add(new OffsetCommitRequest.OffsetCommitRequestPartition().committedMetadata("n".repeat(length)));
        var request = new OffsetCommitRequest()
                .groupId("app")
                .generationIdOrMemberEpoch(-1)
                .topics(List.of(topic));
        OffsetCommitResponse response = script.call(script.coordinatorLeader("app"), request, 8);
        return ErrorCode.of(response.topics().get(0).partitions().get(0).errorCode());
    }

    @Test
    void aConfirmationDoesNotWaitForTheRegularHeartbeats() {
        for (int i = 1; i <= 5; i++) {
            assertTrue(confirmationMs(i) < 200);
        }
    }

    @Test
    void aBrokerThatStaysBehindDelaysOnlyOneChangeUntilItHasCaughtUp() {
        script.cluster().quorum().holdBack(LATE, 20_000);
        assertEquals(5_000.0, (double) confirmationMs(1), 200.0);
        assertTrue(confirmationMs(2) < 200);
        script.pass(20_000);
        script.cluster().quorum().holdBack(LATE, 2_000);
        assertEquals(2_000.0, (double) confirmationMs(3), 400.0);
    }

    @Test
    void aBrokerThatIsCutOffDoesNotBlockChanges() {
        script.network().isolate(LATE);
        assertTrue(confirmationMs(1) < 5_200);
        assertTrue(confirmationMs(2) < 200);
    }

    private long confirmationMs(int hours) {
        var events = script.network().events();
        long beganNanos = events.nanoTime();
        configure(TOPIC, "topic", Map.of("retention.ms", Long.toString(TimeUnit.HOURS.toMillis(hours))));
        return TimeUnit.NANOSECONDS.toMillis(events.nanoTime() - beganNanos);
    }

    /** Asks a broker that is neither the late one nor the active controller. */
    private void configure(byte type, String name, Map<String, String> configs) {
        var resource = new IncrementalAlterConfigsRequest.AlterConfigsResource()
                .resourceType(type)
                .resourceName(name);
        configs.forEach((key, value) -> resource.configs()
                .add(new IncrementalAlterConfigsRequest.AlterableConfig()
                        .name(key)
                        .value(value)));
        IncrementalAlterConfigsResponse response =
                script.call(2, new IncrementalAlterConfigsRequest().resources(List.of(resource)), 1);
        var answer = response.responses().get(0);
        assertEquals(0, answer.errorCode(), answer.errorMessage());
    }

    /** The late broker must know these topics, as in a cluster that has been in use. */
    private void createInternalTopics() {
        script.coordinatorOf("jobs");
        var key = "jobs:" + script.topicId() + ":0";
        script.call(1, new FindCoordinatorRequest().keyType(SHARE_KEY).coordinatorKeys(List.of(key)), 6);
        script.pass(2_000);
    }

    /** Returns as soon as the partition is assigned. */
    private void join(String group) {
        int coordinator = script.coordinatorLeader(group);
        var request = new ShareGroupHeartbeatRequest().groupId(group).memberId("a");
        script.await("the member has its partition", () -> {
            ShareGroupHeartbeatResponse response =
                    script.call(coordinator, request.subscribedTopicNames(List.of("topic")), 1);
            request.memberEpoch(response.memberEpoch());
            return response.assignment() != null
                    && !response.assignment().topicPartitions().isEmpty();
        });
    }

    private CompletableFuture<ShareFetchResponse> fetch(String group, String member, int maxWaitMs) {
        var topic = new ShareFetchRequest.FetchTopic().topicId(script.topicId());
        topic.partitions().add(new ShareFetchRequest.FetchPartition());
        var request = new ShareFetchRequest()
                .groupId(group)
                .memberId(member)
                .maxWaitMs(maxWaitMs)
                .minBytes(1)
                .maxBytes(100_000)
                .maxRecords(10)
                .batchSize(10)
                .topics(List.of(topic));
        return script.send(LATE, request, 1);
    }

    /** Each offset with its delivery count. */
    private static List<String> acquired(ShareFetchResponse response) {
        var offsets = new ArrayList<String>();
        for (var topic : response.responses()) {
            for (var range : topic.partitions().get(0).acquiredRecords()) {
                for (long offset = range.firstOffset(); offset <= range.lastOffset(); offset++) {
                    offsets.add(offset + "x" + range.deliveryCount());
                }
            }
        }
        return offsets;
    }

    /** Writes a record and the marker that aborts it. */
    private void abortRecord() {
        int coordinator = script.transactionCoordinatorOf("tx");
        script.pass(1_000);
        InitProducerIdResponse producer = script.call(
                coordinator, new InitProducerIdRequest().transactionalId("tx").transactionTimeoutMs(10_000), 4);
        assertEquals(0, producer.errorCode());
        var added = new AddPartitionsToTxnRequest.AddPartitionsToTxnTopic()
                .name("topic")
                .partitions(List.of(0));
        script.<AddPartitionsToTxnResponse>call(
                coordinator,
                new AddPartitionsToTxnRequest()
                        .v3AndBelowTransactionalId("tx")
                        .v3AndBelowProducerId(producer.producerId())
                        .v3AndBelowProducerEpoch(producer.producerEpoch())
                        .v3AndBelowTopics(List.of(added)),
                3);
        var batch = Batches.transactional(producer.producerId(), producer.producerEpoch(), 0, "aborted");
        var data = new ProduceRequest.TopicProduceData()
                .name("topic")
                .partitionData(List.of(new ProduceRequest.PartitionProduceData().records(RecordBytes.of(batch))));
        ProduceResponse written = script.call(
                LATE,
                new ProduceRequest()
                        .transactionalId("tx")
                        .acks((short) -1)
                        .timeoutMs(5_000)
                        .topicData(List.of(data)),
                9);
        assertEquals(0, written.responses().get(0).partitionResponses().get(0).errorCode());
        EndTxnResponse ended = script.call(
                coordinator,
                new EndTxnRequest()
                        .transactionalId("tx")
                        .producerId(producer.producerId())
                        .producerEpoch(producer.producerEpoch()),
                3);
        assertEquals(0, ended.errorCode());
        script.pass(500);
    }
}
