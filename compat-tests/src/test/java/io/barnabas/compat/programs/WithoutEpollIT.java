package io.barnabas.compat.programs;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

import io.barnabas.compat.cluster.ChildBroker;
import io.barnabas.compat.cluster.Product;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** On systems without epoll, such as macOS, the broker uses Java's own selectors. This test disables epoll on Linux. */
@Timeout(120)
@Tag("slow")
class WithoutEpollIT {
    private static final int RECORDS = 2_000;

    @TempDir
    Path home;

    @Test
    void recordsAreWrittenAndRead() throws Exception {
        var withoutEpoll = List.of("-Dio.netty.transport.noNative=true");
        try (var broker = new ChildBroker(Product.BARNABAS, home, Map.of(), withoutEpoll)) {
            broker.start();
            Map<String, Object> settings = Map.of(
                    "bootstrap.servers", broker.bootstrapServers(), "group.id", "g", "auto.offset.reset", "earliest");
            try (var producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
                for (int i = 0; i < RECORDS; i++) {
                    producer.send(new ProducerRecord<>("t", new byte[1_000]));
                }
                producer.flush();
            }
            int read = 0;
            try (var consumer =
                    new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
                consumer.subscribe(List.of("t"));
                while (read < RECORDS) {
                    read += consumer.poll(Duration.ofSeconds(10)).count();
                }
            }
            assertEquals(RECORDS, read);
            assertTrue(Files.readString(broker.output()).contains("epoll"), "The log says that epoll is missing");
        }
    }
}
