package io.barnabas.broker.mirror;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.function.Predicate;

import io.barnabas.broker.testing.RawClient;
import io.barnabas.broker.testing.TestBroker;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.AlterMirrorRequest;
import io.barnabas.protocol.message.AlterMirrorRequest.MirrorTopicChange;
import io.barnabas.protocol.message.AlterMirrorResponse;
import io.barnabas.protocol.message.DescribeMirrorRequest;
import io.barnabas.protocol.message.DescribeMirrorResponse;
import io.barnabas.protocol.message.DescribeMirrorResponse.MirrorTopic;
import io.barnabas.protocol.message.FetchRequest;
import io.barnabas.protocol.message.FetchResponse;
import io.barnabas.protocol.message.OffsetForLeaderEpochRequest;
import io.barnabas.protocol.message.OffsetForLeaderEpochRequest.OffsetForLeaderPartition;
import io.barnabas.protocol.message.OffsetForLeaderEpochRequest.OffsetForLeaderTopic;
import io.barnabas.protocol.message.OffsetForLeaderEpochResponse;
import io.barnabas.protocol.mirror.MirrorAction;
import io.barnabas.protocol.mirror.MirrorTopicState;
import io.barnabas.storage.testing.Wait;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** One broker copies from another over sockets, with fetch sessions and topic ids. */
@Tag("slow")
class MirrorCopyIT {
    private static final String SOURCE_ID = new Uuid(7, 7).toString();
    private static final int CONSUMER = -1;
    private static final int FOLLOWER = 2;

    @TempDir
    static Path home;

    private static TestBroker source;
    private static TestBroker target;
    private static Admin admin;

    @BeforeAll
    static void start() throws Exception {
        source = TestBroker.start(home.resolve("source"), Map.of("cluster.id", SOURCE_ID));
        target = TestBroker.start(home.resolve("target"));
        admin = Admin.create(source.clientSettings());
        alter(new AlterMirrorRequest().action(MirrorAction.START.code()).sourceServers(source.bootstrapServers()));
        Wait.await("the source is reached", () -> describe().sourceReached());
    }

    @AfterAll
    static void stop() {
        admin.close();
        target.close();
        source.close();
    }

    @Test
    void batchesArriveUnchangedAlsoAfterARestartOfTheTarget() throws Exception {
        var id = create("orders", 5);
        write("orders", 5, 100);
        mirror("orders", id, 5);
        awaitEnds("orders", 100);
        target.close();
        write("orders", 5, 50);
        target = TestBroker.start(home.resolve("target"));
        awaitEnds("orders", 150);
        write("orders", 5, 1);
        awaitEnds("orders", 151);
        for (int partition = 0; partition < 5; partition++) {
            assertEquals(read(source, "orders", partition), read(target, "orders", partition));
        }
    }

    @Test
    void theLogStartFollowsTheSource() throws Exception {
        var id = create("cut", 2);
        write("cut", 2, 100);
        deleteBefore(0, 33);
        deleteBefore(1, 100);
        mirror("cut", id, 2);
        awaitEnds("cut", 100);
        await(
                "cut",
                topic -> topic.led().get(0).logStart() == 33
                        && topic.led().get(1).logStart() == 100);
        deleteBefore(0, 70);
        await("cut", topic -> topic.led().get(0).logStart() == 70);
    }

    @Test
    void aTopicThatIsCreatedAgainStopsAndKeepsItsRecords() throws Exception {
        mirror("again", create("again", 1), 1);
        write("again", 1, 10);
        awaitEnds("again", 10);
        admin.deleteTopics(List.of("again")).all().get();
        create("again", 1);
        write("again", 1, 20);
        var stopped = await("again", topic -> topic.state() == MirrorTopicState.STOPPED.code());
        assertTrue(stopped.reason().contains("was deleted"), stopped.reason());
        assertEquals(10, stopped.led().get(0).logEnd());
    }

    /** A deposed leader that has missed the cut-over is in the same position: others have records that it lacks. */
    @Test
    void aConsumerThatIsAheadOfTheCopyWaits() throws Exception {
        mirror("ahead", create("ahead", 1), 1);
        write("ahead", 1, 10);
        awaitEnds("ahead", 10);
        var partition = new TopicPartition("ahead", 0);
        var settings = target.clientSettings();
        settings.put("auto.offset.reset", "none");
        try (var consumer = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.assign(List.of(partition));
            consumer.seek(partition, new OffsetAndMetadata(25, Optional.of(0), ""));
            assertEquals(25, consumer.position(partition));
            var beyond = fetch(target, "ahead", 0, 25);
            assertEquals(0, beyond.errorCode());
            assertEquals(0, beyond.records().sizeBytes());

            write("ahead", 1, 20);
            var offsets = new ArrayList<Long>();
            Wait.await("the consumer gets its records", () -> {
                consumer.poll(Duration.ofMillis(50)).forEach(record -> offsets.add(record.offset()));
                return offsets.size() >= 5;
            });
            assertEquals(List.of(25L, 26L, 27L, 28L, 29L), offsets);
        }
    }

    /** A consumer rewinds to the end of its epoch if it is beyond that. A follower must truncate to it. */
    @Test
    void theLastEpochOfACopyEndsOnlyForFollowers() throws Exception {
        mirror("open", create("open", 1), 1);
        write("open", 1, 10);
        awaitEnds("open", 10);

        assertEquals(Long.MAX_VALUE, endOfFirstEpoch(target, "open", CONSUMER));
        assertEquals(10, endOfFirstEpoch(target, "open", FOLLOWER));
        assertEquals(10, endOfFirstEpoch(source, "open", CONSUMER));
    }

    private static long endOfFirstEpoch(TestBroker broker, String topic, int replicaId) throws IOException {
        var asked = new OffsetForLeaderTopic()
                .topic(topic)
                .partitions(List.of(new OffsetForLeaderPartition().leaderEpoch(0)));
        var request = new OffsetForLeaderEpochRequest().replicaId(replicaId).topics(List.of(asked));
        try (var client = new RawClient(broker.port())) {
            var response = client.call(request, 4, OffsetForLeaderEpochResponse.class);
            var answer = response.topics().get(0).partitions().get(0);
            assertEquals(0, answer.errorCode());
            assertEquals(0, answer.leaderEpoch());
            return answer.endOffset();
        }
    }

    private static Uuid create(String topic, int partitions) throws Exception {
        var id = admin.createTopics(List.of(new NewTopic(topic, partitions, (short) 1)))
                .topicId(topic)
                .get();
        return new Uuid(id.getMostSignificantBits(), id.getLeastSignificantBits());
    }

    private static void write(String topic, int partitions, int count) throws Exception {
        var settings = source.clientSettings();
        settings.put("compression.type", "lz4");
        var sent = new ArrayList<Future<?>>();
        try (var producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            for (int i = 0; i < partitions * count; i++) {
                sent.add(producer.send(new ProducerRecord<>(topic, i % partitions, null, new byte[i])));
            }
        }
        for (var one : sent) {
            one.get();
        }
    }

    private static void deleteBefore(int partition, long offset) throws Exception {
        admin.deleteRecords(Map.of(new TopicPartition("cut", partition), RecordsToDelete.beforeOffset(offset)))
                .all()
                .get();
    }

    private static void mirror(String topic, Uuid id, int partitions) throws IOException {
        var change = new MirrorTopicChange().name(topic).sourceTopicId(id).partitionCount(partitions);
        alter(new AlterMirrorRequest().action(MirrorAction.ADD_TOPICS.code()).topics(List.of(change)));
    }

    private static void alter(AlterMirrorRequest request) throws IOException {
        try (var client = new RawClient(target.port())) {
            var response = client.call(request.sourceClusterId(SOURCE_ID), 0, AlterMirrorResponse.class);
            assertEquals(0, response.errorCode(), response.errorMessage());
        }
    }

    private static DescribeMirrorResponse describe() throws IOException {
        try (var client = new RawClient(target.port())) {
            return client.call(new DescribeMirrorRequest(), 0, DescribeMirrorResponse.class);
        }
    }

    private static void awaitEnds(String name, long end) throws Exception {
        await(name, topic -> topic.led().stream()
                .allMatch(led -> led.highWatermark() == end && led.sourceEnd() == end));
    }

    private static MirrorTopic await(String name, Predicate<MirrorTopic> condition) throws Exception {
        var found = new ArrayList<MirrorTopic>();
        Wait.await(
                "the copy of " + name,
                () -> found.addAll(describe().topics().stream()
                        .filter(topic ->
                                topic.name().equals(name) && topic.led().size() == topic.partitionCount())
                        .filter(condition)
                        .toList()));
        return found.get(0);
    }

    private static ByteBuffer read(TestBroker broker, String topic, int partition) throws IOException {
        var records = fetch(broker, topic, partition, 0).records();
        assertTrue(records.sizeBytes() > 0);
        return records.buffer();
    }

    private static FetchResponse.PartitionData fetch(TestBroker broker, String topic, int partition, long offset)
            throws IOException {
        var asked = new FetchRequest.FetchPartition()
                .partition(partition)
                .fetchOffset(offset)
                .partitionMaxBytes(1 << 20);
        var request = new FetchRequest()
                .topics(List.of(new FetchRequest.FetchTopic().topic(topic).partitions(List.of(asked))));
        try (var client = new RawClient(broker.port())) {
            return client.call(request, 12, FetchResponse.class)
                    .responses()
                    .get(0)
                    .partitions()
                    .get(0);
        }
    }
}
