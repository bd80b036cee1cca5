package io.barnabas.broker.history;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

import io.barnabas.broker.testing.TestCluster;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

import static io.barnabas.storage.testing.Wait.await;

/** Creates, writes and reads topics with one partition. Each call has a new client, which begins at one broker. */
final class OnePartitionTopics {
    private static final long PATIENCE_S = 90;

    private final TestCluster cluster;

    OnePartitionTopics(TestCluster cluster) {
        this.cluster = cluster;
    }

    private Map<String, Object> client(int broker) throws Exception {
        return cluster.node(broker).clientSettings();
    }

    Admin admin(int broker) throws Exception {
        return Admin.create(client(broker));
    }

    void create(String topic, Integer... replicas) throws Exception {
        try (var admin = admin(replicas[0])) {
            admin.createTopics(List.of(new NewTopic(topic, Map.of(0, List.of(replicas)))))
                    .all()
                    .get(PATIENCE_S, TimeUnit.SECONDS);
        }
    }

    /** Writes with a new idempotent producer. */
    void write(int broker, String topic, String... values) throws Exception {
        try (var producer = new KafkaProducer<>(client(broker), new StringSerializer(), new StringSerializer())) {
            for (var value : values) {
                producer.send(new ProducerRecord<>(topic, value)).get(PATIENCE_S, TimeUnit.SECONDS);
            }
        }
    }

    /** Waits for at least {@code count} records. */
    List<String> read(int broker, String topic, int count) throws Exception {
        var partitions = List.of(new TopicPartition(topic, 0));
        try (var consumer = new KafkaConsumer<>(client(broker), new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            var values = new ArrayList<String>();
            await("the records of " + topic, () -> {
                consumer.poll(Duration.ofMillis(50)).forEach(found -> values.add(found.value()));
                return values.size() >= count;
            });
            return values;
        }
    }
}
