package io.barnabas.broker;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

import io.barnabas.broker.testing.TestBroker;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

/**
 * Transactions of Kafka's own clients. They use the old protocol if {@code transaction.version} is 0, or else the new
 * one.
 */
@Tag("slow")
class TransactionsIT {
    @TempDir
    Path logDir;

    @ParameterizedTest
    @ValueSource(shorts = {0, 2})
    @SuppressWarnings("removal") // No consumer can supply the metadata of this group.
    void onlyCommittedRecordsAndOffsetsAreVisible(short version) throws Exception {
        try (var broker = TestBroker.start(logDir);
                var admin = Admin.create(broker.clientSettings())) {
            create(admin, version);
            try (var producer = producer(broker, "a")) {
                producer.initTransactions();
                for (int i = 0; i < 30; i++) {
                    producer.beginTransaction();
                    producer.send(new ProducerRecord<>("t", i % 2, null, "v" + i));
                    producer.send(new ProducerRecord<>("t", 2, null, "v" + i));
                    var offset = Map.of(new TopicPartition("in", 0), new OffsetAndMetadata(i + 1));
                    producer.sendOffsetsToTransaction(offset, new ConsumerGroupMetadata("g"));
                    if (i % 3 == 2) {
                        producer.abortTransaction();
                    } else {
                        producer.commitTransaction();
                    }
                }
            }
            assertEquals(committed(30), read(broker, 2));
            assertEquals(29, offset(admin));
        }
    }

    @ParameterizedTest
    @ValueSource(shorts = {0, 2})
    void aNewProducerFencesThePreviousOne(short version) throws Exception {
        try (var broker = TestBroker.start(logDir);
                var admin = Admin.create(broker.clientSettings());
                var zombie = producer(broker, "a");
                var next = producer(broker, "a")) {
            create(admin, version);
            zombie.initTransactions();
            zombie.beginTransaction();
            zombie.send(new ProducerRecord<>("t", 2, null, "lost")).get(20, TimeUnit.SECONDS);
            next.initTransactions();
            next.beginTransaction();
            next.send(new ProducerRecord<>("t", 2, null, "kept"));
            next.commitTransaction();
            assertThrows(ProducerFencedException.class, zombie::commitTransaction);
            assertEquals(List.of("kept"), read(broker, 2));
        }
    }

    @Test
    void transactionsContinueAfterARestart() throws Exception {
        int port;
        try (var broker = TestBroker.start(logDir);
                var admin = Admin.create(broker.clientSettings())) {
            port = broker.port();
            create(admin, (short) 2);
        }
        var fixedPort = Map.of("listeners", "PLAINTEXT://127.0.0.1:" + port + ",CONTROLLER://127.0.0.1:0");
        var broker = TestBroker.start(logDir, fixedPort);
        try (var producer = producer(broker, "a")) {
            producer.initTransactions();
            for (int i = 0; i < 3; i++) {
                producer.beginTransaction();
                producer.send(new ProducerRecord<>("t", 2, null, "v" + i)).get(20, TimeUnit.SECONDS);
                broker.close();
                broker = TestBroker.start(logDir, fixedPort);
                if (i % 3 == 2) {
                    producer.abortTransaction();
                } else {
                    producer.commitTransaction();
                }
            }
            assertEquals(committed(3), read(broker, 2));
        } finally {
            broker.close();
        }
    }

    /** The first batches of a transaction wait for the coordinator. Later batches must not overtake them. */
    @Test
    void batchesOfATransactionKeepTheirOrder() throws Exception {
        try (var broker = TestBroker.start(logDir);
                var admin = Admin.create(broker.clientSettings())) {
            create(admin, (short) 2);
            var sent = List.<List<String>>of(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
            try (var producer = producer(broker, "busy")) {
                producer.initTransactions();
                for (int transaction = 0; transaction < 30; transaction++) {
                    producer.beginTransaction();
                    for (int i = 0; i < 500; i++) {
                        var value = transaction + " " + i + " " + "x".repeat(200);
                        sent.get(i % 3).add(value);
                        producer.send(new ProducerRecord<>("t", i % 3, null, value));
                    }
                    producer.commitTransaction();
                }
            }
            for (int partition = 0; partition < 3; partition++) {
                assertIterableEquals(sent.get(partition), read(broker, partition));
            }
        }
    }

    @Test
    void administratorsSeeTransactions() throws Exception {
        try (var broker = TestBroker.start(logDir);
                var admin = Admin.create(broker.clientSettings());
                var producer = producer(broker, "a")) {
            create(admin, (short) 2);
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("t", 1, null, "v")).get(20, TimeUnit.SECONDS);
            var ongoing = new ListTransactionsOptions().filterStates(Set.of(TransactionState.ONGOING));
            var listed = admin.listTransactions(ongoing).all().get(20, TimeUnit.SECONDS);
            assertEquals(
                    List.of("a"),
                    listed.stream().map(each -> each.transactionalId()).toList());
            var described =
                    admin.describeTransactions(Set.of("a")).description("a").get(20, TimeUnit.SECONDS);
            assertEquals(Set.of(new TopicPartition("t", 1)), described.topicPartitions());
            admin.forceTerminateTransaction("a").result().get(20, TimeUnit.SECONDS);
            assertEquals(
                    List.of(), List.copyOf(admin.listTransactions(ongoing).all().get(20, TimeUnit.SECONDS)));
        }
    }

    private static void create(Admin admin, short transactionVersion) throws Exception {
        if (transactionVersion < 2) {
            var lower = new FeatureUpdate(transactionVersion, FeatureUpdate.UpgradeType.SAFE_DOWNGRADE);
            admin.updateFeatures(Map.of("transaction.version", lower), new UpdateFeaturesOptions())
                    .all()
                    .get(20, TimeUnit.SECONDS);
        }
        admin.createTopics(List.of(new NewTopic("t", 3, (short) 1), new NewTopic("in", 1, (short) 1)))
                .all()
                .get(20, TimeUnit.SECONDS);
    }

    private static KafkaProducer<String, String> producer(TestBroker broker, String transactionalId) {
        var settings = new HashMap<>(broker.clientSettings());
        settings.put("transactional.id", transactionalId);
        return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }

    /** The values of the committed transactions. Every third transaction is aborted. */
    private static List<String> committed(int transactions) {
        var values = new ArrayList<String>();
        for (int i = 0; i < transactions; i++) {
            if (i % 3 != 2) {
                values.add("v" + i);
            }
        }
        return values;
    }

    /** Reads up to the last stable offset. */
    private static List<String> read(TestBroker broker, int number) {
        var settings = new HashMap<>(broker.clientSettings());
        settings.put("isolation.level", "read_committed");
        settings.put("auto.offset.reset", "earliest");
        var values = new ArrayList<String>();
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            var partition = new TopicPartition("t", number);
            consumer.assign(List.of(partition));
            long end = consumer.endOffsets(List.of(partition)).get(partition);
            while (consumer.position(partition) < end) {
                consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
            }
        }
        return values;
    }

    private static long offset(Admin admin) throws Exception {
        return admin.listConsumerGroupOffsets("g")
                .partitionsToOffsetAndMetadata()
                .get(20, TimeUnit.SECONDS)
                .get(new TopicPartition("in", 0))
                .offset();
    }
}
