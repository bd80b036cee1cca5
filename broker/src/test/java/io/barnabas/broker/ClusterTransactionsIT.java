package io.barnabas.broker;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

import io.barnabas.broker.testing.TestCluster;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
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

@Tag("slow")
class ClusterTransactionsIT {
    @TempDir
    Path home;

    /** The coordinators and the partitions are spread over three brokers. */
    @Test
    @SuppressWarnings("removal") // No consumer can supply the metadata of this group.
    void transactionsSpanBrokers() throws Exception {
        try (var cluster = TestCluster.start(home, Map.of());
                var admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()))) {
            admin.createTopics(List.of(new NewTopic("t", 3, (short) 1))).all().get(30, TimeUnit.SECONDS);
            for (int id = 0; id < 3; id++) {
                Map<String, Object> settings =
                        Map.of("bootstrap.servers", cluster.bootstrapServers(), "transactional.id", "id-" + id);
                try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
                    producer.initTransactions();
                    for (int i = 0; i < 4; i++) {
                        producer.beginTransaction();
                        for (int partition = 0; partition < 3; partition++) {
                            producer.send(new ProducerRecord<>("t", partition, null, id + "-" + i));
                        }
                        producer.sendOffsetsToTransaction(
                                Map.of(new TopicPartition("t", id), new OffsetAndMetadata(i)),
                                new ConsumerGroupMetadata("g" + id));
                        if (i % 2 == 0) {
                            producer.commitTransaction();
                        } else {
                            producer.abortTransaction();
                        }
                    }
                }
            }
            for (int partition = 0; partition < 3; partition++) {
                assertEquals(List.of("0-0", "0-2", "1-0", "1-2", "2-0", "2-2"), read(cluster, partition));
            }
        }
    }

    private static List<String> read(TestCluster cluster, int number) {
        Map<String, Object> settings = Map.of(
                "bootstrap.servers", cluster.bootstrapServers(),
                "isolation.level", "read_committed",
                "auto.offset.reset", "earliest");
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
}
