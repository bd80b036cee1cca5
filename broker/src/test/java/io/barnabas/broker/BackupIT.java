package io.barnabas.broker;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

import io.barnabas.broker.testing.TestBroker;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** A copy of a stopped broker's log directory brings back everything, as docs/guides/recover.md promises. */
@Tag("slow")
class BackupIT {
    private static final TopicPartition PARTITION = new TopicPartition("t", 0);

    @TempDir
    Path home;

    @Test
    void aCopyOfTheLogDirectoryRestoresRecordsAndOffsets() throws Exception {
        var data = home.resolve("data");
        var backup = home.resolve("backup");
        try (var broker = TestBroker.start(data);
                var admin = Admin.create(broker.clientSettings())) {
            produce(broker, "before");
            admin.alterConsumerGroupOffsets("g", Map.of(PARTITION, new OffsetAndMetadata(1)))
                    .all()
                    .get(60, TimeUnit.SECONDS);
        }
        copy(data, backup);
        try (var broker = TestBroker.start(data);
                var admin = Admin.create(broker.clientSettings())) {
            admin.deleteTopics(List.of("t")).all().get(60, TimeUnit.SECONDS);
        }
        Files.move(data, home.resolve("useless"));
        copy(backup, data);

        try (var broker = TestBroker.start(data);
                var admin = Admin.create(broker.clientSettings())) {
            var offsets = admin.listConsumerGroupOffsets("g")
                    .partitionsToOffsetAndMetadata()
                    .get(60, TimeUnit.SECONDS);
            assertEquals(1, offsets.get(PARTITION).offset());
            produce(broker, "after");
            assertEquals(List.of("before", "after"), records(broker, 2));
        }
    }

    private static void produce(TestBroker broker, String value) throws Exception {
        try (var producer =
                new KafkaProducer<>(broker.clientSettings(), new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>("t", value)).get();
        }
    }

    private static List<String> records(TestBroker broker, int count) {
        try (var consumer =
                new KafkaConsumer<>(broker.clientSettings(), new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(PARTITION));
            consumer.seekToBeginning(List.of(PARTITION));
            var values = new ArrayList<String>();
            long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
            while (values.size() < count && System.nanoTime() < deadlineNanos) {
                consumer.poll(Duration.ofMillis(100)).forEach(found -> values.add(found.value()));
            }
            return values;
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        try (var files = Files.walk(from)) {
            for (var file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file).toString()));
            }
        }
    }
}
