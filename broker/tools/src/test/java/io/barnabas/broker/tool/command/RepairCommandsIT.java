package io.barnabas.broker.tool.command;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

import io.barnabas.broker.testing.Batches;
import io.barnabas.broker.testing.RawClient;
import io.barnabas.broker.testing.TestBroker;
import io.barnabas.broker.tool.command.Running.Answer;
import io.barnabas.protocol.message.ProduceRequest;
import io.barnabas.protocol.message.ProduceResponse;
import io.barnabas.protocol.wire.RecordBytes;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Aborts transactions, moves groups and deletes records at a broker that allows all that no ACL names. */
@Tag("slow")
class RepairCommandsIT {
    @TempDir
    static Path folder;

    private static TestBroker broker;

    @BeforeAll
    static void start() throws Exception {
        broker = TestBroker.start(
                folder,
                Map.of(
                        "transaction.partition.verification.enable",
                        "false",
                        "transaction.state.log.num.partitions",
                        "1",
                        "offsets.topic.num.partitions",
                        "1",
                        "authorizer.class.name",
                        "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                        "allow.everyone.if.no.acl.found",
                        "true"));
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    private static Answer run(String command) {
        return new Running(broker.bootstrapServers(), "", command).answer();
    }

    private static void assertSays(int code, String command, String... patterns) {
        var answer = run(command);
        assertEquals(code, answer.code(), answer::toString);
        for (var pattern : patterns) {
            assertTrue(
                    (answer.out() + answer.err()).replaceAll(" +", " ").matches("(?s).*" + pattern + ".*"),
                    answer::toString);
        }
    }

    private static void awaitOutput(String command, String text) {
        await().atMost(Running.PATIENCE)
                .pollDelay(Duration.ZERO)
                .until(() -> run(command).out(), out -> out.contains(text));
    }

    /** Both partitions get the records a, b and c. */
    private static void fill(String topic) {
        assertSays(0, "topic create " + topic + " --partitions 2 --if-not-exists");
        for (int partition = 0; partition < 2; partition++) {
            var answer = new Running(
                            broker.bootstrapServers(), "a\nb\nc\n", "produce " + topic + " --partition " + partition)
                    .answer();
            assertEquals(0, answer.code(), answer::toString);
        }
    }

    private static KafkaProducer<String, String> begin(String id, String topic) throws Exception {
        fill(topic);
        var producer = new KafkaProducer<>(
                Map.<String, Object>of(
                        "bootstrap.servers",
                        broker.bootstrapServers(),
                        "transactional.id",
                        id,
                        "transaction.timeout.ms",
                        900_000),
                new StringSerializer(),
                new StringSerializer());
        producer.initTransactions();
        producer.beginTransaction();
        producer.send(new ProducerRecord<>(topic, 1, null, "open")).get();
        return producer;
    }

    @Test
    void aBlockingTransactionIsNamedAndAborted() throws Exception {
        try (var producer = begin("checkout", "orders")) {
            fill("orders");
            assertSays(0, "group reset shop orders --to 3 --yes");
            assertSays(
                    0,
                    "group describe shop",
                    "orders 1 3 7 4 - - 3 checkout \\d+ \\d+\n",
                    "orders 0 3 6 3 - - 6 - - -");
            assertSays(0, "topic describe orders --json", "\"lastStable\":3,\"transactionalId\":\"checkout\"");
            assertSays(1, "topic trim orders --before end --yes", "orders-1 has an open transaction since offset 3");
            assertSays(1, "transaction abort chekout --yes", "Did you mean checkout");
            assertSays(0, "transaction abort checkout", "never get these records", "Add --yes");
            assertSays(0, "transaction list", "checkout \\d+ ongoing \\d+ 900 orders 1 3\n");
            assertSays(0, "transaction abort checkout --yes", "Fenced the producer of transaction checkout");
            assertThrows(KafkaException.class, producer::commitTransaction);
        }
        assertEquals(
                "a\nb\nc\na\nb\nc\n",
                run("consume orders --partition 1 --committed").out());
        assertEquals("[]\n", run("transaction list --topic orders --json").out());
        assertSays(0, "group describe shop", "HOST\n");
    }

    @Test
    void aHangingTransactionIsAbortedByItsProducerId() throws Exception {
        fill("stuck");
        var data = new ProduceRequest.PartitionProduceData()
                .records(RecordBytes.of(Batches.transactional(7_000_000_000L, 0, 0, "lost")));
        var topic = new ProduceRequest.TopicProduceData().name("stuck").partitionData(List.of(data));
        try (var client = new RawClient(broker.port())) {
            client.call(
                    new ProduceRequest()
                            .transactionalId("gone")
                            .acks((short) -1)
                            .timeoutMs(60_000)
                            .topicData(List.of(topic)),
                    9,
                    ProduceResponse.class);
        }
        fill("stuck");
        assertSays(
                0, "transaction abort --producer-id 7000000000", "- 7000000000 hanging \\d+ - stuck 0 3", "Add --yes");
        assertSays(0, "transaction abort --producer-id 7000000000 --yes", "Aborted the transaction of producer");
        assertEquals(
                "a\nb\nc\na\nb\nc\n",
                run("consume stuck --partition 0 --committed").out());
        assertSays(1, "transaction abort --producer-id 7000000000 --yes", "No open transaction of producer");
        assertSays(1, "transaction abort --producer-id x", "needs a whole number");
        assertSays(1, "transaction abort --yes", "Name either");
    }

    @Test
    void aTransactionThatAnAclHidesIsNotTakenForHanging() throws Exception {
        try (var producer = begin("private-1", "salaries")) {
            assertSays(0, "acl allow anna write transactional-id:private-*");
            awaitOutput("transaction list --topic salaries", "unknown");
            assertSays(2, "transaction list", "your user needs DESCRIBE");
            var id = run("transaction list --topic salaries --json")
                    .out()
                    .replaceAll("(?s).*\"producerId\":(\\d+).*", "$1");
            assertSays(1, "transaction abort --yes --producer-id " + id, "may still commit it");
            assertSays(1, "transaction abort private-1 --yes", "WRITE on the transactional id");
            assertSays(0, "kafka-acls --remove --force --transactional-id private- --resource-pattern-type prefixed");
            awaitOutput("transaction list", "private-1");
            producer.commitTransaction();
        }
        awaitOutput("consume salaries --committed", "open");
    }

    @Test
    void onePartitionOfAGroupIsResetOrShifted() {
        fill("bills");
        assertSays(0, "group reset billing bills:0 --to beginning --yes", "creates a new group");
        assertSays(1, "group reset billing bills --to +1 --yes", "no offset in bills-1");
        assertSays(0, "group reset billing bills --partition 1 --to 1 --execute");
        assertSays(0, "group reset billing bills:1 --to +1", "bills 1 1 2", "to skip: 1", "Add --yes");
        assertSays(0, "group reset billing bills:1 --to +1 --yes");
        assertSays(0, "group describe billing", "bills 0 0 3 3", "bills 1 2 3 1");
        assertSays(0, "group reset billing bills:0,1 --to -1", "bills 0 0 0\nbills 1 2 1", "read again: 1");
        assertSays(0, "group reset billing bills:1 --to +9", "bills 1 2 3", "beyond the end");
        assertSays(0, "group reset biling bills --to end", "Warning.*Did you mean billing");
        assertSays(1, "group reset biling bills --to +1", "Did you mean billing");
        for (var bad : List.of("bills:2", "bills:", "bills:x", "bills --partition -1")) {
            assertSays(1, "group reset billing " + bad + " --to end --yes", "has no partition .*, only 0 to 1");
        }
        assertSays(1, "group reset billing bills:0 --partition 1 --to end", "either");
    }

    @Test
    void trimDeletesOnlyWhatWasClearlyAskedFor() {
        fill("logs");
        assertSays(0, "group reset audit logs --to 1 --yes");
        assertSays(0, "topic trim logs:1 --before 2", "logs 1 0 2 2", "Group audit has not read 1 of", "Add --yes");
        assertSays(1, "topic trim logs --before 2 --yes", "Add --partition");
        assertSays(1, "topic trim logs:1 --before 20 --yes", "beyond the end");
        assertSays(1, "topic trim logs --before 2262-01-01 --yes", "in the future");
        assertSays(0, "topic trim logs --before 1d --yes", "no records before");
        assertEquals(6, run("consume logs").out().lines().count());
        assertSays(0, "topic trim logs:1 --before 2 --yes", "Deleted the records of logs-1 before offset 2");
        assertEquals(
                List.of("a", "b", "c", "c"),
                run("consume logs").out().lines().sorted().toList());
        assertSays(0, "topic trim logs --before end --yes");
        assertEquals("", run("consume logs").out());
        assertSays(0, "topic create table --config cleanup.policy=compact");
        assertSays(1, "topic trim table --before end", "only compacted");
        assertSays(1, "topic trim __consumer_offsets --before end", "is internal");
    }
}
