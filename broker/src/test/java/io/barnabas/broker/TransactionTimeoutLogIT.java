package io.barnabas.broker;

import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;

import io.barnabas.broker.testing.CapturedLog;
import io.barnabas.broker.testing.TestBroker;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class TransactionTimeoutLogIT {
    private static final long WAIT_S = 60;

    @TempDir
    Path logDir;

    @Test
    @SuppressWarnings("FutureReturnValueIgnored") // The test reads the outcome from the log.
    void aTransactionThatTimesOutIsLogged() throws Exception {
        try (var log = CapturedLog.of("io.barnabas.broker.transactions");
                var broker = TestBroker.start(
                        logDir, Map.of("transaction.abort.timed.out.transaction.cleanup.interval.ms", "50"));
                var producer = new KafkaProducer<>(
                        Map.of(
                                "bootstrap.servers",
                                broker.bootstrapServers(),
                                "transactional.id",
                                "shop",
                                "transaction.timeout.ms",
                                100),
                        new StringSerializer(),
                        new StringSerializer())) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("t", "value"));
            long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(WAIT_S);
            while (log.lines("Aborting").isEmpty()) {
                assertTrue(System.nanoTime() < deadlineNanos, "no line in " + log.lines());
                TimeUnit.MILLISECONDS.sleep(10);
            }
            assertEquals(
                    "INFO Aborting the transaction of transactional id shop (producer id 0, partitions: 1), because it"
                            + " was open for longer than the producer's transaction.timeout.ms=100",
                    log.lines("Aborting").get(0));
        }
    }
}
