package io.barnabas.containers;

import java.util.Map;

import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.testcontainers.kafka.KafkaContainer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

/** The broker advertises a port of the host, which {@code barnabas fault} cannot reach from inside the container. */
class ContainerFaultsIT {
    @Test
    void aTestInjectsFaultsWithoutAFurtherPort() throws Exception {
        try (var kafka = new KafkaContainer(Images.barnabas()).withEnv("KAFKA_TEST_FAULTS_ENABLE", "true")) {
            kafka.start();
            var id = fault(kafka, "add", "lose-response api=EndTxn");
            Map<String, Object> settings =
                    Map.of("bootstrap.servers", kafka.getBootstrapServers(), "transactional.id", "checkout");
            try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
                producer.initTransactions();
                producer.beginTransaction();
                producer.send(new ProducerRecord<>("orders", "a kettle")).get();
                producer.commitTransaction();
                fault(kafka, "wait", id);

                producer.beginTransaction();
                producer.send(new ProducerRecord<>("orders", "a teapot")).get();
                fault(kafka, "fence-producer", "checkout");
                assertThrows(ProducerFencedException.class, producer::commitTransaction);
            }
        }
    }

    private static String fault(KafkaContainer kafka, String command, String argument) throws Exception {
        var result = kafka.execInContainer("barnabas", "fault", command, argument);
        assertEquals(0, result.getExitCode(), result.getStderr());
        return result.getStdout().strip();
    }
}
