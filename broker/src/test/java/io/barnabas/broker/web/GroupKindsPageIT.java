package io.barnabas.broker.web;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import com.fasterxml.jackson.databind.JsonNode;
import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.GroupAdmin;
import io.barnabas.broker.client.ShareGroupOffsets;
import io.barnabas.broker.client.connection.HostPort;
import io.barnabas.broker.testing.CapturedLog;
import io.barnabas.broker.testing.ManualClassicMember;
import io.barnabas.broker.testing.ManualShareMember;
import io.barnabas.broker.testing.ManualStreamsMember;
import io.barnabas.broker.testing.TestBroker;
import io.barnabas.protocol.TopicPartition;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListGroupsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static io.barnabas.broker.testing.ManualShareMember.ACCEPT;
import static io.barnabas.broker.testing.ManualShareMember.RELEASE;
import static io.barnabas.broker.web.PageClient.find;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Share groups, streams groups and groups that read no topics on the page and in the metrics. */
@Tag("slow")
class GroupKindsPageIT {
    private static final String TOPIC = "jobs";

    private static TestBroker broker;
    private static PageClient page;

    @BeforeAll
    static void start(@TempDir Path dir) throws Exception {
        try (var log = CapturedLog.of("io.barnabas")) {
            broker = TestBroker.start(
                    dir,
                    Map.of(
                            "admin.listeners", "127.0.0.1:0",
                            "group.lag.max.series", "3",
                            "share.coordinator.state.topic.replication.factor", "1",
                            "share.coordinator.state.topic.min.isr", "1",
                            "share.coordinator.state.topic.num.partitions", "2",
                            "group.share.record.lock.duration.ms", "60000",
                            "group.share.assignment.interval.ms", "0",
                            "group.streams.assignment.interval.ms", "0",
                            "group.streams.initial.rebalance.delay.ms", "0"));
            page = PageClient.of(log, 0);
        }
        try (var producer =
                new KafkaProducer<>(broker.clientSettings(), new StringSerializer(), new StringSerializer())) {
            for (int i = 0; i < 10; i++) {
                producer.send(new ProducerRecord<>(TOPIC, "job")).get();
            }
        }
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    private static String fields(JsonNode object, String... names) {
        return String.join(
                        " ",
                        List.of(names).stream()
                                .map(name -> object.get(name).toString())
                                .toList())
                .replace("\"", "");
    }

    private static void assertMetric(String series, double value) {
        var name = series.replace('\'', '"') + " ";
        // A scrape leaves out what a busy machine does not find in time.
        await(series)
                .atMost(Duration.ofMinutes(1))
                .until(
                        () -> page.get("/metrics")
                                .body()
                                .lines()
                                .filter(line -> line.startsWith(name))
                                .map(line -> Double.valueOf(line.substring(name.length())))
                                .toList(),
                        List.of(value)::equals);
    }

    @Test
    void aShareGroupShowsItsLocksAndKeepsItsLagWithoutMembers() throws Exception {
        try (var client = new Client(List.of(HostPort.parse(broker.bootstrapServers())), "admin", 60_000, 60_000)) {
            new ShareGroupOffsets(client, "workers").alter(Map.of(new TopicPartition(TOPIC, 0), 2L));
        }
        var series = "barnabas_sharegroup_lag{sharegroup='workers',topic='jobs',partition='0',}";
        assertMetric(series, 8);
        try (var member = new ManualShareMember(broker.bootstrapServers(), "workers", "m", TOPIC)) {
            assertEquals(List.of("2#1", "3#1", "4#1"), member.acquire(3));
            member.acknowledge(3, 3, ACCEPT);
            member.acknowledge(4, 4, RELEASE);
            assertEquals(List.of("4#2"), member.acquire(1));

            var listed = find(page.ask(200, "groups", "members", "yes").get("groups"), "id", "workers");
            assertEquals("Stable share [jobs] 1 7", fields(listed, "state", "protocol", "topics", "partitions", "lag"));
            var group = page.ask(200, "group", "id", "workers");
            assertEquals(group.get("members").size(), listed.get("members").asInt(-1));
            assertEquals("share simple", fields(group, "protocol", "assignor"));
            assertEquals("m m-client 1", fields(group.get("members").get(0), "id", "client", "partitions"));
            var partition = group.get("partitions").get(0);
            assertEquals(
                    "2 10 7 1 2 1 false",
                    fields(partition, "start", "end", "lag", "members", "inFlight", "redeliveries", "blocked"));
            assertEquals("m m-client /127.0.0.1", fields(partition, "holder", "client", "host"));
            assertTrue(partition.get("heldMs").isNumber(), partition::toString);
        }
        assertMetric(series, 7);
        assertMetric("barnabas_sharegroup_lag_omitted", 0);
        assertEquals(200, page.get("/web/share-partitions.js").statusCode());
    }

    @Test
    void aGroupOfConnectShowsItsProtocolAndItsMembers() throws Exception {
        try (var member =
                new ManualClassicMember(broker.bootstrapServers(), "sinks", "connect", new byte[] {0, 1, 2})) {
            var listed = find(page.ask(200, "groups", "members", "yes").get("groups"), "id", "sinks");
            assertEquals("Stable connect [] 0", fields(listed, "state", "protocol", "topics", "lag"));
            var group = page.ask(200, "group", "id", "sinks");
            assertEquals(group.get("members").size(), listed.get("members").asInt(-1));
            assertEquals("connect false []", fields(group, "protocol", "readsTopics", "partitions"));
            assertEquals(member.id() + " worker 0", fields(group.get("members").get(0), "id", "client", "partitions"));
        }
    }

    @Test
    void aConsumerWithAMalformedAssignmentHasNoKnownPartitions() throws Exception {
        try (var member = new ManualClassicMember(broker.bootstrapServers(), "bad", "consumer", new byte[] {0, 1, 2})) {
            var group = page.ask(200, "group", "id", "bad");
            assertEquals("classic true", fields(group, "protocol", "readsTopics"));
            assertEquals(member.id() + " null", fields(group.get("members").get(0), "id", "partitions"));
        }
    }

    @Test
    void lagSeriesBeyondTheLimitAreOnlyCounted() throws Exception {
        try (var admin = Admin.create(broker.clientSettings());
                var client = new Client(List.of(HostPort.parse(broker.bootstrapServers())), "admin", 60_000, 60_000)) {
            admin.createTopics(List.of(new NewTopic("wide", 5, (short) 1)))
                    .all()
                    .get();
            // Each other share group has one partition.
            int others = admin.listGroups(ListGroupsOptions.forShareGroups())
                    .all()
                    .get()
                    .size();
            var offsets = new HashMap<TopicPartition, Long>();
            for (int partition = 0; partition < 5; partition++) {
                offsets.put(new TopicPartition("wide", partition), 0L);
            }
            new ShareGroupOffsets(client, "many").alter(offsets);
            assertMetric("barnabas_sharegroup_lag_omitted", (double) (others + 2));
            await().atMost(Duration.ofMinutes(1)).until(GroupKindsPageIT::shareSeries, count -> count == 3);
            new GroupAdmin(client).delete("many");
            assertMetric("barnabas_sharegroup_lag_omitted", 0);
        }
    }

    private static long shareSeries() throws Exception {
        return page.get("/metrics")
                .body()
                .lines()
                .filter(line -> line.startsWith("barnabas_sharegroup_lag{"))
                .count();
    }

    @Test
    void aStreamsGroupShowsItsLagAndItsTasks() throws Exception {
        try (var member = new ManualStreamsMember(broker.bootstrapServers(), "counter", "one", TOPIC)) {
            member.commit(0, 4);
            var listed = find(page.ask(200, "groups", "members", "yes").get("groups"), "id", "counter");
            assertEquals("Stable streams [jobs] 6", fields(listed, "state", "protocol", "topics", "lag"));
            var group = page.ask(200, "group", "id", "counter");
            assertEquals(group.get("members").size(), listed.get("members").asInt(-1));
            assertEquals("streams", fields(group, "protocol"));
            assertEquals(
                    "one one-process [0_0] []",
                    fields(group.get("members").get(0), "id", "process", "activeTasks", "standbyTasks"));
            assertEquals("4 6 one-client", fields(group.get("partitions").get(0), "committed", "lag", "client"));
            assertMetric("kafka_consumergroup_lag{consumergroup='counter',topic='jobs',partition='0',}", 6);
        }
    }
}
