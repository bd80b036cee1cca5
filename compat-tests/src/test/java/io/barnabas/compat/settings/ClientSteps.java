package io.barnabas.compat.settings;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** What ordinary clients do with the topic {@link #NAME}, in order. The groups' names begin with the same word. */
enum ClientSteps {
    PRODUCE,
    JOIN,
    COMMIT,
    NEW_PROTOCOL,
    TRANSACTION;

    static final String NAME = "orders";
    private static final int PATIENT_MS = 120_000;
    /** A step that must fail need not wait long: on a busy machine it fails all the more. */
    private static final int BRIEF_MS = 3_000;

    /** @param meaning a cell of the table */
    static void check(String servers, String meaning) throws Exception {
        for (var step : values()) {
            if (meaning.equals("no-" + step.name().toLowerCase(Locale.ROOT))) {
                var failure = assertThrows(Exception.class, () -> step.run(servers, BRIEF_MS), step + " works");
                assertTrue(
                        failure instanceof KafkaException
                                || failure instanceof ExecutionException
                                || failure instanceof TimeoutException,
                        failure::toString);
                return;
            }
            step.run(servers, PATIENT_MS);
        }
        assertTrue(List.of("works", "alone", "busy").contains(meaning), meaning);
    }

    private void run(String servers, int timeoutMs) throws Exception {
        switch (this) {
            case PRODUCE -> produce(servers, timeoutMs, null);
            case JOIN -> consume(servers, timeoutMs, "classic");
            case COMMIT -> commit(servers, timeoutMs);
            case NEW_PROTOCOL -> consume(servers, timeoutMs, "consumer");
            case TRANSACTION -> produce(servers, timeoutMs, NAME);
        }
    }

    private static void produce(String servers, int timeoutMs, String transactionalId) throws Exception {
        var settings = new HashMap<String, Object>(Map.of(
                "bootstrap.servers", servers,
                "max.block.ms", timeoutMs,
                "request.timeout.ms", timeoutMs / 4,
                "delivery.timeout.ms", timeoutMs));
        if (transactionalId != null) {
            settings.put("transactional.id", transactionalId);
        }
        var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
        try {
            if (transactionalId != null) {
                producer.initTransactions();
                producer.beginTransaction();
            }
            producer.send(new ProducerRecord<>(NAME, 0, System.currentTimeMillis() - 1_000, "key", "value"))
                    .get();
            if (transactionalId != null) {
                producer.commitTransaction();
            }
        } finally {
            producer.close(Duration.ZERO);
        }
    }

    /** The record may be gone already because of the retention, so it is enough to get behind it. */
    private static void consume(String servers, int timeoutMs, String protocol) throws TimeoutException {
        var partition = new TopicPartition(NAME, 0);
        long endNanos = System.nanoTime() + Duration.ofMillis(timeoutMs).toNanos();
        try (var consumer = consumer(servers, timeoutMs, protocol)) {
            consumer.subscribe(List.of(NAME));
            while (!consumer.assignment().contains(partition) || consumer.position(partition) == 0) {
                if (System.nanoTime() - endNanos > 0) {
                    throw new TimeoutException("nothing was consumed with the protocol " + protocol);
                }
                consumer.poll(Duration.ofMillis(50)).forEach(record -> assertEquals("value", record.value()));
            }
        }
    }

    private static void commit(String servers, int timeoutMs) {
        var offsets = Map.of(new TopicPartition(NAME, 0), new OffsetAndMetadata(1, ""));
        try (var consumer = consumer(servers, timeoutMs, "classic")) {
            consumer.commitSync(offsets);
            assertEquals(offsets, consumer.committed(offsets.keySet()));
        }
    }

    private static KafkaConsumer<String, String> consumer(String servers, int timeoutMs, String protocol) {
        return new KafkaConsumer<>(
                Map.of(
                        "bootstrap.servers",
                        servers,
                        "group.id",
                        NAME + "-" + protocol,
                        "group.protocol",
                        protocol,
                        "enable.auto.commit",
                        false,
                        "auto.offset.reset",
                        "earliest",
                        "request.timeout.ms",
                        timeoutMs / 4,
                        "default.api.timeout.ms",
                        timeoutMs),
                new StringDeserializer(),
                new StringDeserializer());
    }
}
