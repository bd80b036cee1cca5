package io.barnabas.junit;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.function.Executable;
import org.junit.platform.testkit.engine.EngineTestKit;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

@Tag("slow")
class ClusterTest {
    @RegisterExtension
    static final BarnabasExtension KAFKA = BarnabasExtension.perClass().nodes(3);

    @AfterEach
    void repair() {
        KAFKA.cluster().restartStoppedNodes();
    }

    @Test
    void clientsSeeEachChangeAsSoonAsTheMethodReturns(Barnabas kafka) throws Exception {
        send(kafka, "changes", "one");
        int leader = kafka.leader("changes", 0);
        kafka.stop(leader);
        assertNotEquals(leader, kafka.leader("changes", 0));
        assertEquals(2, kafka.runningNodes().size());
        assertEquals(
                List.of(2, 2),
                brokersAndInSync(kafka.address(kafka.runningNodes().get(0)), "changes"));
        send(kafka, "changes", "two");
        assertEquals(List.of("one", "two"), read(kafka, "changes", 2));
        kafka.restart(leader);
        assertEquals(List.of(3, 3), brokersAndInSync(kafka.address(leader), "changes"));
    }

    @Test
    void allNodesCanStopAndKeepTheirDataAndAddresses(Barnabas kafka) throws Exception {
        var addresses = kafka.bootstrapServers();
        send(kafka, "kept", "one");
        kafka.nodes().forEach(kafka::stop);
        assertRefused("All nodes are stopped", () -> kafka.leader("kept", 0));
        kafka.nodes().forEach(kafka::restart);
        assertEquals(addresses, kafka.bootstrapServers());
        assertEquals(List.of("one"), read(kafka, "kept", 1));
    }

    @Test
    void aSingleNodeRestartsToo() throws Exception {
        var kafka = Barnabas.start();
        try (kafka) {
            var address = kafka.bootstrapServers();
            send(kafka, "single", "one");
            kafka.restart(1);
            assertEquals(address, kafka.bootstrapServers());
            assertEquals(List.of("one"), read(kafka, "single", 1));
        }
        assertRefused("This cluster is closed", () -> kafka.restart(1));
    }

    @Test
    void wrongUseIsExplained(Barnabas kafka) throws Exception {
        assertRefused("There is no node 0. The nodes are [1, 2, 3].", () -> kafka.stop(0));
        assertRefused("There is no topic none.", () -> kafka.leader("none", 0));
        assertRefused("A cluster has 1 to 9 nodes, not 0.", () -> Barnabas.start(0));
        assertRefused("node.id cannot be set with 3 nodes", () -> Barnabas.start(3, Map.of("node.id", "7")));
        try (var admin = Admin.create(Map.of("bootstrap.servers", kafka.bootstrapServers()))) {
            admin.createTopics(List.of(new NewTopic("alone", 1, (short) 1)))
                    .all()
                    .get();
        }
        send(kafka, "alone", "one replica is enough, although min.insync.replicas is 2");
        assertRefused("The topic alone has no partition 1.", () -> kafka.leader("alone", 1));
        kafka.stop(kafka.leader("alone", 0));
        assertRefused("alone-0 has no leader.", () -> kafka.leader("alone", 0));
    }

    @Test
    void theNextClassFindsAllNodesOfASharedClusterRunning() {
        EngineTestKit.engine("junit-jupiter")
                .selectors(selectClass(Stopping.class), selectClass(StoppingToo.class))
                .execute()
                .testEvents()
                .assertStatistics(tests -> tests.failed(0).succeeded(2));
    }

    @WithBarnabas(nodes = 2, shared = true)
    static class Stopping {
        @Test
        void stops(Barnabas kafka) {
            assertEquals(List.of(1, 2), kafka.runningNodes());
            kafka.stop(1);
        }
    }

    static class StoppingToo extends Stopping {}

    private static void assertRefused(String beginning, Executable use) {
        var message = assertThrows(RuntimeException.class, use).getMessage();
        assertTrue(message.startsWith(beginning), message);
    }

    private static List<Integer> brokersAndInSync(String address, String topic) throws Exception {
        try (var admin = Admin.create(Map.of("bootstrap.servers", address))) {
            var topics = admin.describeTopics(List.of(topic)).allTopicNames().get();
            return List.of(
                    admin.describeCluster().nodes().get().size(),
                    topics.get(topic).partitions().get(0).isr().size());
        }
    }

    private static void send(Barnabas kafka, String topic, String value) throws Exception {
        Map<String, Object> settings = Map.of("bootstrap.servers", kafka.bootstrapServers());
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>(topic, value)).get();
        }
    }

    private static List<String> read(Barnabas kafka, String topic, int count) {
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                kafka.bootstrapServers(),
                "group.id",
                topic,
                "auto.offset.reset",
                "earliest",
                "fetch.max.wait.ms",
                "10");
        var values = new ArrayList<String>();
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(topic));
            await().pollInSameThread().atMost(Duration.ofMinutes(1)).until(() -> {
                consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
                return values.size() >= count;
            });
        }
        return values;
    }
}
