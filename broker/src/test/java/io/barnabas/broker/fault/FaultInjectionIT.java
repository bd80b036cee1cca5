package io.barnabas.broker.fault;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.barnabas.broker.client.fault.RuleWords;
import io.barnabas.broker.testing.Batches;
import io.barnabas.broker.testing.CapturedLog;
import io.barnabas.broker.testing.RawClient;
import io.barnabas.broker.testing.TestBroker;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.CreateTopicsRequest;
import io.barnabas.protocol.message.CreateTopicsResponse;
import io.barnabas.protocol.message.FaultRulesRequest;
import io.barnabas.protocol.message.FetchRequest;
import io.barnabas.protocol.message.FetchResponse;
import io.barnabas.protocol.message.FindCoordinatorRequest;
import io.barnabas.protocol.message.FindCoordinatorResponse;
import io.barnabas.protocol.message.OffsetCommitRequest;
import io.barnabas.protocol.message.OffsetCommitResponse;
import io.barnabas.protocol.message.OffsetFetchRequest;
import io.barnabas.protocol.message.OffsetFetchResponse;
import io.barnabas.protocol.message.ProduceRequest;
import io.barnabas.protocol.message.ProduceResponse;
import io.barnabas.protocol.wire.RecordBytes;
import io.barnabas.storage.testing.Wait;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** What must hold for fault rules, seen through single requests. Each test has a new topic with two partitions. */
@Tag("slow")
class FaultInjectionIT {
    private static final int PRODUCE = 13;
    private static final int LONG_WAIT_MS = 600_000;

    private static TestBroker broker;
    private static ActiveRules rules;

    private RawClient client;
    private String topic;
    private Uuid topicId;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        broker = TestBroker.start(folder, Map.of("test.faults.enable", "true"));
        rules = broker.broker().faultRules().orElseThrow();
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    @BeforeEach
    void createTopic() throws IOException {
        client = new RawClient(broker.port());
        topic = "orders-" + Uuid.random();
        var wanted = new CreateTopicsRequest.CreatableTopic()
                .name(topic)
                .numPartitions(2)
                .replicationFactor((short) 1);
        topicId = client.call(new CreateTopicsRequest().topics(List.of(wanted)), 7, CreateTopicsResponse.class)
                .topics()
                .get(0)
                .topicId();
        Wait.until(() -> ends().equals(List.of(0L, 0L)));
    }

    @AfterEach
    void clear() throws IOException {
        rules.all().forEach(rule -> rules.remove(rule.id()));
        client.close();
    }

    @Test
    void withoutTheKeyThereIsNoApi(@TempDir Path folder) throws Exception {
        try (var plain = TestBroker.start(folder);
                var raw = new RawClient(plain.port())) {
            assertEquals(Optional.empty(), plain.broker().faultRules());
            raw.send(new FaultRulesRequest(), 0);
            assertTrue(raw.isClosedByBroker());
        }
    }

    @ParameterizedTest
    @CsvSource({"error, 3, 0", "error, 13, 0", "error-after, 9, 1", "error-after, 13, 1"})
    void onlyTheSelectedPartitionOfAWriteFails(String action, int version, long written) throws IOException {
        try (var log = CapturedLog.of(ActiveRule.class.getName())) {
            var rule = add(action + " REQUEST_TIMED_OUT api=Produce partition=1 topic=" + topic);
            var parts = client.call(produce(0, 1), version, ProduceResponse.class)
                    .responses()
                    .get(0)
                    .partitionResponses();
            assertEquals(
                    List.of("0 NONE", "1 REQUEST_TIMED_OUT"),
                    parts.stream()
                            .map(part -> part.index() + " " + ErrorCode.of(part.errorCode()))
                            .toList());
            assertEquals(
                    version < 8 ? null : "Fault rule " + rule.id() + " has caused this error.",
                    parts.get(1).errorMessage());
            assertEquals(List.of(1L, written), ends());
            assertEquals(1, log.lines(rule + " has hit").size());
        }
    }

    @Test
    void theOldestRuleWinsUntilItsCountIsUsedUp() throws IOException {
        add("error INVALID_RECORD api=Produce client=another");
        add("error INVALID_RECORD api=Produce user=another");
        add("error INVALID_RECORD api=Produce topic=another");
        add("error NOT_ENOUGH_REPLICAS api=Produce skip=1 times=2 user=ANONYMOUS");
        add("error POLICY_VIOLATION api=Produce skip=1 node=1");
        var errors = new ArrayList<String>();
        for (int i = 0; i < 5; i++) {
            errors.add(ErrorCode.of(written(client.send(produce(0), PRODUCE)).errorCode())
                    .name());
        }
        assertEquals(List.of("NONE", "NOT_ENOUGH_REPLICAS", "NOT_ENOUGH_REPLICAS", "POLICY_VIOLATION", "NONE"), errors);
    }

    @Test
    void aWriteThatFailsByItselfIsNoHit() throws IOException {
        var rule = add("lose-response api=Produce");
        assertEquals(
                ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code(),
                written(client.send(produce(7), PRODUCE)).errorCode());
        assertEquals(0, rule.hits());
        client.send(produce(0), PRODUCE);
        assertTrue(client.isClosedByBroker());
        assertEquals(1, rule.hits());
    }

    @ParameterizedTest
    @CsvSource({"disconnect, 1", "lose-response, 2"})
    void nothingAfterTheCloseTakesEffectAndAllBeforeItIsAnswered(String action, long written) throws IOException {
        var rule = add(action + " api=Produce skip=1 times=9");
        sendTogether(5);
        assertEquals(0, written(0).baseOffset());
        assertTrue(client.isClosedByBroker());
        assertEquals(List.of(written, 0L), ends());
        assertEquals(1, rule.hits());
    }

    @ParameterizedTest
    @CsvSource({"hold, 0", "delay 1h, 1"})
    void laterWritesDoNotOvertakeOneThatWaits(String action, long written) throws IOException {
        var rule = add(action + " api=Produce");
        sendTogether(300);
        Wait.until(() -> rule.hits() == 1);
        assertEquals(List.of(written, 0L), ends());
        rules.remove(rule.id());
        for (int i = 0; i < 300; i++) {
            assertEquals(i, written(i).baseOffset());
        }
    }

    @Test
    void aDelayEndsByItself() throws IOException {
        add("delay 200ms api=Produce");
        long beganNanos = System.nanoTime();
        assertEquals(0, written(client.send(produce(0), PRODUCE)).baseOffset());
        assertTrue(System.nanoTime() - beganNanos >= TimeUnit.MILLISECONDS.toNanos(200));
    }

    @Test
    void aHeldRequestEndsWithItsConnection() throws IOException {
        try (var log = CapturedLog.of("io.barnabas.broker.network.ResponseSequencer")) {
            var rule = add("hold api=Produce");
            client.send(produce(0), PRODUCE);
            Wait.until(() -> rule.hits() == 1);
            client.close();
            Wait.until(() -> !log.lines("fault rule " + rule.id()).isEmpty());
            rules.remove(rule.id());
            assertEquals(List.of(0L, 0L), ends());
        }
    }

    @Test
    void anErrorClosesTheConnectionOfAProducerWithoutAcks() throws IOException {
        add("error NOT_ENOUGH_REPLICAS api=Produce partition=0 topic=" + topic);
        client.send(produce(0, 1).acks((short) 0), PRODUCE);
        assertTrue(client.isClosedByBroker());
        Wait.until(() -> ends().equals(List.of(0L, 1L)));
    }

    @ParameterizedTest
    @ValueSource(ints = {11, 17})
    void aPartitionThatOnlyTheSessionNamesFailsAndRecovers(int version) throws IOException {
        int session = client.call(fetch().sessionEpoch(0), version, FetchResponse.class)
                .sessionId();
        var next = new FetchRequest().sessionId(session).minBytes(1).maxWaitMs(LONG_WAIT_MS);
        add("error NOT_LEADER_OR_FOLLOWER api=Fetch times=2 partition=1 topic=" + topic);
        assertEquals(Map.of(1, "NOT_LEADER_OR_FOLLOWER"), read(next.sessionEpoch(1), version));
        client.call(produce(0, 1), PRODUCE, ProduceResponse.class);
        assertEquals(Map.of(0, "records", 1, "NOT_LEADER_OR_FOLLOWER"), read(next.sessionEpoch(2), version));
        assertEquals(Map.of(0, "records", 1, "records"), read(next.sessionEpoch(3), version));

        var rule = add("error NOT_LEADER_OR_FOLLOWER api=Fetch partition=1 topic=" + topic);
        next.forgottenTopicsData(List.of(
                new FetchRequest.ForgottenTopic().topic(topic).topicId(topicId).partitions(List.of(1))));
        assertEquals(Map.of(0, "records"), read(next.sessionEpoch(4), version));
        assertEquals(0, rule.hits());
    }

    @Test
    void anErrorDoesNotStayInTheResponsesWithoutASession() throws IOException {
        add("error OFFSET_OUT_OF_RANGE api=Fetch skip=2 partition=0 topic=" + topic);
        for (var expected : List.of("NONE", "NONE", "OFFSET_OUT_OF_RANGE", "NONE")) {
            assertEquals(Map.of(0, expected, 1, "NONE"), read(fetch(), 17));
        }
    }

    @Test
    void anOutageAlsoEndsARequestThatWasWaiting() throws IOException {
        var delay = add("delay 1h api=Fetch");
        client.send(fetch(), 17);
        Wait.until(() -> delay.hits() == 1);
        add("disconnect always");
        rules.remove(delay.id());
        assertTrue(client.isClosedByBroker());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 3})
    void otherApisNameTheRuleIfTheirVersionHasAMessage(int version) throws IOException {
        var rule = add("error GROUP_AUTHORIZATION_FAILED api=FindCoordinator group=shop");
        var response = client.call(new FindCoordinatorRequest().key("shop"), version, FindCoordinatorResponse.class);
        assertEquals(ErrorCode.GROUP_AUTHORIZATION_FAILED.code(), response.errorCode());
        assertEquals(version > 0, response.toString().contains("Fault rule " + rule.id()), response.toString());
    }

    @Test
    void aCommitDoesNotOvertakeAHeldOne() throws IOException {
        var find = new FindCoordinatorRequest().key(topic);
        Wait.until(() -> client.call(find, 3, FindCoordinatorResponse.class).errorCode() == 0
                && committed().errorCode() == 0);
        var hold = add("hold api=OffsetCommit group=" + topic);
        var sent = new ArrayList<Integer>();
        for (long offset : List.of(10L, 20L)) {
            var offsets = new OffsetCommitRequest.OffsetCommitRequestTopic()
                    .name(topic)
                    .partitions(
                            List.of(new OffsetCommitRequest.OffsetCommitRequestPartition().committedOffset(offset)));
            sent.add(client.send(new OffsetCommitRequest().groupId(topic).topics(List.of(offsets)), 8));
        }
        Wait.until(() -> hold.hits() == 1);
        add("error UNSTABLE_OFFSET_COMMIT api=OffsetFetch");
        assertEquals(
                ErrorCode.UNSTABLE_OFFSET_COMMIT.code(),
                committed().topics().get(0).partitions().get(0).errorCode());
        rules.remove(hold.id());
        for (int id : sent) {
            client.receive(ApiKey.OFFSET_COMMIT, 8, id, OffsetCommitResponse.class);
        }
        assertEquals(20, committed().topics().get(0).partitions().get(0).committedOffset());
    }

    private OffsetFetchResponse committed() throws IOException {
        try (var other = new RawClient(broker.port())) {
            var asked =
                    new OffsetFetchRequest.OffsetFetchRequestTopic().name(topic).partitionIndexes(List.of(0));
            return other.call(
                    new OffsetFetchRequest().groupId(topic).topics(List.of(asked)), 7, OffsetFetchResponse.class);
        }
    }

    @Test
    void aClientThatHasLeftIsNoHit() throws IOException {
        try (var log = CapturedLog.of("io.barnabas.broker.network.ResponseSequencer")) {
            var delay = add("delay 1h api=Produce");
            var error = add("error INVALID_RECORD api=Produce");
            sendTogether(2);
            Wait.until(() -> delay.hits() == 1);
            client.close();
            Wait.until(() -> !log.lines("fault rule " + error.id()).isEmpty());
            assertEquals(0, error.hits());
            assertEquals(List.of(1L, 0L), ends());
        }
    }

    @Test
    void aRepeatedTopicDoesNotMultiplyTheErrors() throws IOException {
        add("error NOT_ENOUGH_REPLICAS api=Produce partition=0 topic=" + topic);
        var topics =
                new ArrayList<>(Collections.nCopies(100, produce(0).topicData().get(0)));
        // Without a transactional id, this batch lets the whole request fail.
        topics.addAll(produce(1).topicData());
        topics.get(100).partitionData().get(0).records(RecordBytes.of(Batches.transactional(7, 0, 0, "a kettle")));
        var response = client.call(produce().topicData(topics), PRODUCE, ProduceResponse.class);
        assertEquals(
                101,
                response.responses().stream()
                        .mapToInt(each -> each.partitionResponses().size())
                        .sum());
    }

    private static ActiveRule add(String line) {
        return rules.add(RuleWords.split(line), 1, true);
    }

    private ProduceRequest produce(Integer... partitions) {
        var data = Stream.of(partitions)
                .map(index -> new ProduceRequest.PartitionProduceData()
                        .index(index)
                        .records(RecordBytes.of(Batches.of("a kettle"))))
                .toList();
        return new ProduceRequest()
                .acks((short) -1)
                .timeoutMs(LONG_WAIT_MS)
                .topicData(List.of(new ProduceRequest.TopicProduceData()
                        .name(topic)
                        .topicId(topicId)
                        .partitionData(data)));
    }

    /** Their correlation ids begin at 0. */
    private void sendTogether(int writes) throws IOException {
        var bytes = new ByteArrayOutputStream();
        var out = new DataOutputStream(bytes);
        for (int i = 0; i < writes; i++) {
            var frame = RawClient.frame(produce(0), PRODUCE, i);
            out.writeInt(frame.length);
            out.write(frame);
        }
        client.sendRaw(bytes.toByteArray());
    }

    private ProduceResponse.PartitionProduceResponse written(int correlationId) throws IOException {
        return client.receive(ApiKey.PRODUCE, PRODUCE, correlationId, ProduceResponse.class)
                .responses()
                .get(0)
                .partitionResponses()
                .get(0);
    }

    private FetchRequest fetch() {
        var partitions = Stream.of(0, 1)
                .map(index -> new FetchRequest.FetchPartition().partition(index).partitionMaxBytes(1 << 20))
                .toList();
        return new FetchRequest()
                .topics(List.of(new FetchRequest.FetchTopic()
                        .topic(topic)
                        .topicId(topicId)
                        .partitions(partitions)));
    }

    private Map<Integer, String> read(FetchRequest request, int version) throws IOException {
        return client.call(request, version, FetchResponse.class).responses().stream()
                .flatMap(each -> each.partitions().stream())
                .collect(Collectors.toMap(
                        part -> part.partitionIndex(),
                        part -> part.records().sizeBytes() > 0
                                ? "records"
                                : ErrorCode.of(part.errorCode()).name()));
    }

    private List<Long> ends() throws IOException {
        try (var other = new RawClient(broker.port())) {
            return other.call(fetch(), 17, FetchResponse.class).responses().get(0).partitions().stream()
                    .map(part -> part.highWatermark())
                    .toList();
        }
    }
}
