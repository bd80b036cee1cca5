package io.barnabas.broker;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.stream.IntStream;

import io.barnabas.broker.testing.Batches;
import io.barnabas.broker.testing.RawClient;
import io.barnabas.broker.testing.TestBroker;
import io.barnabas.protocol.message.AddPartitionsToTxnRequest;
import io.barnabas.protocol.message.AddPartitionsToTxnRequest.AddPartitionsToTxnTopic;
import io.barnabas.protocol.message.AddPartitionsToTxnResponse;
import io.barnabas.protocol.message.ConsumerGroupDescribeRequest;
import io.barnabas.protocol.message.DescribeConfigsRequest;
import io.barnabas.protocol.message.DescribeConfigsRequest.DescribeConfigsResource;
import io.barnabas.protocol.message.DescribeConfigsResponse;
import io.barnabas.protocol.message.DescribeProducersRequest;
import io.barnabas.protocol.message.DescribeTransactionsRequest;
import io.barnabas.protocol.message.FindCoordinatorRequest;
import io.barnabas.protocol.message.FindCoordinatorResponse;
import io.barnabas.protocol.message.InitProducerIdRequest;
import io.barnabas.protocol.message.InitProducerIdResponse;
import io.barnabas.protocol.message.OffsetFetchRequest;
import io.barnabas.protocol.message.OffsetFetchRequest.OffsetFetchRequestGroup;
import io.barnabas.protocol.message.ProduceRequest;
import io.barnabas.protocol.message.ProduceRequest.PartitionProduceData;
import io.barnabas.protocol.message.ProduceRequest.TopicProduceData;
import io.barnabas.protocol.message.ProduceResponse;
import io.barnabas.protocol.wire.ApiMessage;
import io.barnabas.protocol.wire.RecordBytes;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * A request of some hundred kilobytes can name one thing so often that its descriptions would not fit into the memory.
 * The broker describes it once. It closes the connection if the response is too large.
 */
@Tag("slow")
class RepeatedNamesIT {
    private static final int TIMES = 200_000;
    private static final int PARTITIONS = 500;

    @TempDir
    Path logDir;

    private TestBroker broker;

    @BeforeEach
    void start() throws Exception {
        broker = TestBroker.start(logDir);
        try (var admin = Admin.create(broker.clientSettings())) {
            admin.createTopics(List.of(new NewTopic("t", PARTITIONS, (short) 1)))
                    .all()
                    .get();
        }
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    private void assertCloses(ApiMessage request, int version) throws Exception {
        try (var client = new RawClient(broker.port())) {
            client.send(request, version);
            assertTrue(client.isClosedByBroker());
        }
    }

    @Test
    void aPartitionWithManyProducers() throws Exception {
        try (var client = new RawClient(broker.port())) {
            for (int producer = 0; producer < 150; producer++) {
                var data = new PartitionProduceData().index(0);
                var topic = new TopicProduceData().name("t").partitionData(List.of(data));
                var batch = Batches.idempotent(producer, 0, 0, "v");
                data.records(RecordBytes.of(batch));
                var request = new ProduceRequest().acks((short) 1).topicData(List.of(topic));
                var response = client.call(request, 9, ProduceResponse.class);
                assertEquals(
                        0,
                        response.responses().get(0).partitionResponses().get(0).errorCode());
            }
        }
        var topic =
                new DescribeProducersRequest.TopicRequest().name("t").partitionIndexes(Collections.nCopies(TIMES, 0));
        assertCloses(new DescribeProducersRequest().topics(List.of(topic)), 0);
    }

    @Test
    void aTransactionWithManyPartitions() throws Exception {
        try (var client = new RawClient(broker.port())) {
            var init = new InitProducerIdRequest().transactionalId("a").transactionTimeoutMs(60_000);
            InitProducerIdResponse producer;
            do {
                // This also creates the topic of the coordinator.
                client.call(new FindCoordinatorRequest().keyType((byte) 1).key("a"), 3, FindCoordinatorResponse.class);
                producer = client.call(init, 4, InitProducerIdResponse.class);
            } while (producer.errorCode() != 0);
            var partitions = IntStream.range(0, PARTITIONS).boxed().toList();
            var add = new AddPartitionsToTxnRequest()
                    .v3AndBelowTransactionalId("a")
                    .v3AndBelowProducerId(producer.producerId())
                    .v3AndBelowProducerEpoch(producer.producerEpoch());
            add.v3AndBelowTopics().add(new AddPartitionsToTxnTopic().name("t").partitions(partitions));
            client.call(add, 3, AddPartitionsToTxnResponse.class);
        }
        assertCloses(new DescribeTransactionsRequest().transactionalIds(Collections.nCopies(TIMES, "a")), 0);
    }

    @Test
    void aGroupWithManyPartitions() throws Exception {
        var settings = broker.clientSettings();
        settings.put("group.id", "g");
        settings.put("group.protocol", "consumer");
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of("t"));
            while (consumer.assignment().isEmpty()) {
                consumer.poll(Duration.ofMillis(50));
            }
            assertCloses(new ConsumerGroupDescribeRequest().groupIds(Collections.nCopies(TIMES, "g")), 1);
        }
    }

    /** The member id does not matter for the offsets of a classic group. */
    @Test
    void aGroupWithManyOffsetsAndMemberIds() throws Exception {
        var offsets = new HashMap<TopicPartition, OffsetAndMetadata>();
        for (int partition = 0; partition < PARTITIONS; partition++) {
            offsets.put(new TopicPartition("t", partition), new OffsetAndMetadata(0));
        }
        try (var admin = Admin.create(broker.clientSettings())) {
            admin.alterConsumerGroupOffsets("g", offsets).all().get();
        }
        var groups = IntStream.range(0, 60_000)
                .mapToObj(number -> new OffsetFetchRequestGroup()
                        .groupId("g")
                        .memberId("" + number)
                        .memberEpoch(-1)
                        .topics(null))
                .toList();
        assertCloses(new OffsetFetchRequest().groups(groups), 9);
    }

    /** This took half a minute, in which clients got no metadata. */
    @Test
    void aBrokerWithManyConfigs() throws Exception {
        var resources = IntStream.range(0, 80_000)
                .mapToObj(number -> new DescribeConfigsResource()
                        .resourceType((byte) 4)
                        .resourceName("1")
                        .configurationKeys(List.of("unknown" + number)))
                .toList();
        try (var client = new RawClient(broker.port())) {
            var request = new DescribeConfigsRequest().resources(resources);
            var response = client.call(request, 4, DescribeConfigsResponse.class);
            assertEquals(resources.size(), response.results().size());
        }
    }
}
