package io.barnabas.broker.tool.command;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.connection.Addresses;
import io.barnabas.broker.testing.TestBroker;
import io.barnabas.broker.tool.command.Running.Answer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Two brokers of this JVM, of which one mirrors the other. */
final class MirrorPair implements AutoCloseable {
    /** One of the two clusters. */
    record End(TestBroker broker, Admin admin) {
        static End start(Path folder, String clusterId, Map<String, String> own) throws Exception {
            var settings = new HashMap<>(own);
            settings.put("cluster.id", clusterId);
            settings.put("offsets.topic.replication.factor", "1");
            settings.put("offsets.topic.num.partitions", "1");
            settings.put("transaction.state.log.replication.factor", "1");
            settings.put("transaction.state.log.min.isr", "1");
            settings.put("transaction.state.log.num.partitions", "1");
            settings.put("group.initial.rebalance.delay.ms", "0");
            var broker = TestBroker.start(folder, settings);
            return new End(broker, Admin.create(broker.clientSettings()));
        }

        String servers() {
            return broker.bootstrapServers();
        }

        String registry() {
            return broker.broker().schemaRegistryUrl();
        }

        /** The caller closes it. */
        Client client() {
            return new Client(Addresses.parse(servers(), 0), "test", 0, (int) Running.PATIENCE.toMillis());
        }

        Answer run(String command) {
            return new Running(servers(), "", command).answer();
        }

        /** Returns both outputs of a command that succeeds. */
        String done(String command) {
            var answer = run(command);
            assertEquals(0, answer.code(), () -> command + ": " + answer);
            return answer.out() + answer.err();
        }

        void refuses(String command, String words) {
            var answer = run(command);
            assertEquals(1, answer.code(), () -> command + ": " + answer);
            assertTrue(answer.err().contains(words), answer::toString);
        }

        /** Repeats a command until its output has a pattern. */
        Answer shows(String command, String pattern) {
            return await().atMost(Running.PATIENCE)
                    .pollDelay(Duration.ZERO)
                    .until(() -> run(command), answer -> (answer.out() + answer.err())
                            .matches("(?s).*" + pattern + ".*"));
        }

        void write(String topic, int records) {
            write(topic, "record\n".repeat(records));
        }

        void write(String topic, String lines) {
            var answer = new Running(servers(), lines, "produce " + topic).answer();
            assertEquals(0, answer.code(), answer::toString);
        }

        String read(String topic) {
            var answer = run("consume " + topic);
            assertEquals(0, answer.code(), answer::toString);
            return answer.out();
        }

        /** A member of a group that has the first partition, and has asked for its offset. It commits nothing. */
        KafkaConsumer<String, String> join(String group, String protocol, String topic) {
            var settings = new HashMap<>(broker.clientSettings());
            settings.putAll(Map.of("group.id", group, "group.protocol", protocol, "enable.auto.commit", false));
            var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
            consumer.subscribe(List.of(topic));
            await().atMost(Running.PATIENCE)
                    .pollInSameThread()
                    .until(() -> consumer.poll(Duration.ofMillis(50)).isEmpty()
                            && !consumer.assignment().isEmpty());
            // The request would otherwise race with an ACL that the test sets next.
            consumer.position(new TopicPartition(topic, 0), Running.PATIENCE);
            return consumer;
        }

        /** Sets the offset of a group in the first partition, as a consumer that assigns itself partitions does. */
        void commit(String group, String topic, OffsetAndMetadata offset) throws Exception {
            admin.alterConsumerGroupOffsets(group, Map.of(new TopicPartition(topic, 0), offset))
                    .all()
                    .get();
        }

        /** Null if the group has no offset in the first partition. */
        OffsetAndMetadata committed(String group, String topic) throws Exception {
            return admin.listConsumerGroupOffsets(group)
                    .partitionsToOffsetAndMetadata()
                    .get()
                    .get(new TopicPartition(topic, 0));
        }

        void close() {
            admin.close(Duration.ZERO);
            broker.close();
        }
    }

    static final String SOURCE_ID = "MkU3OEVBNTcwNTJENDM2Qg";

    final End source;
    final End target;

    MirrorPair(Path folder, Map<String, String> ofSource, Map<String, String> ofTarget) throws Exception {
        source = End.start(folder.resolve("source"), SOURCE_ID, ofSource);
        target = End.start(folder.resolve("target"), "q1Sh-9_ISia_zwGINzRvyQ", ofTarget);
    }

    /** The command that starts a mirror of the source. */
    String start(String options) {
        return "mirror start --from " + source.servers() + " " + options;
    }

    /** Creates a topic of one partition at the source, and waits for its copy. */
    void mirror(String topic, int records) {
        source.done("topic create " + topic + " --partitions 1");
        source.write(topic, records);
        target.done(start("--yes --topics " + topic));
        target.shows("mirror status --json --topics " + topic, "\"records\":" + records + ",");
    }

    @Override
    public void close() {
        target.close();
        source.close();
    }
}
