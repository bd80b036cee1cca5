package io.barnabas.broker;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;

import io.barnabas.broker.testing.AdminPages;
import io.barnabas.broker.testing.RawClient;
import io.barnabas.broker.testing.TestBroker;
import io.barnabas.protocol.message.ShareGroupHeartbeatRequest;
import io.barnabas.protocol.message.ShareGroupHeartbeatResponse;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.SharePartitionOffsetInfo;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Share groups in a running broker, with its share coordinator. */
@Tag("slow")
class ShareGroupsIT {
    private static final Map<String, String> SETTINGS = Map.of("admin.listeners", AdminPages.ANY_PORT);

    @TempDir
    static Path folder;

    private static AdminPages pages;
    private static TestBroker broker;
    private static Admin admin;

    @BeforeAll
    static void start() throws Exception {
        pages = new AdminPages();
        broker = TestBroker.start(folder, SETTINGS);
        admin = Admin.create(broker.clientSettings());
        assertEquals(Map.of(), offsets("none"));
    }

    @AfterAll
    static void stop() {
        admin.close();
        broker.close();
        pages.close();
    }

    private static void topic(String name, int partitions) throws Exception {
        admin.createTopics(List.of(new NewTopic(name, partitions, (short) 1)))
                .all()
                .get();
    }

    private static void produce(String topic, int partition, int count) throws Exception {
        try (var producer =
                new KafkaProducer<>(broker.clientSettings(), new StringSerializer(), new StringSerializer())) {
            for (int i = 0; i < count; i++) {
                producer.send(new ProducerRecord<>(topic, partition, "k", "v")).get();
            }
        }
    }

    private static Map<TopicPartition, SharePartitionOffsetInfo> offsets(String group) throws Exception {
        return admin.listShareGroupOffsets(Map.of(group, new ListShareGroupOffsetsSpec()))
                .partitionsToOffsetInfo(group)
                .get();
    }

    private static ShareGroupHeartbeatResponse heartbeat(String group, int epoch, String topic) throws Exception {
        try (var client = new RawClient(broker.port())) {
            var request = new ShareGroupHeartbeatRequest()
                    .groupId(group)
                    .memberId("m")
                    .memberEpoch(epoch)
                    .subscribedTopicNames(List.of(topic));
            return client.call(request, 1, ShareGroupHeartbeatResponse.class);
        }
    }

    private static void await(Callable<Boolean> condition) throws Exception {
        Awaitility.await().pollInSameThread().atMost(1, TimeUnit.MINUTES).until(condition);
    }

    private static void joinUntilAssigned(String group, String topic, int partitions) throws Exception {
        await(() -> {
            var assignment = heartbeat(group, 0, topic).assignment();
            return assignment != null
                    && assignment.topicPartitions().stream()
                            .anyMatch(assigned -> assigned.partitions().size() == partitions);
        });
    }

    @Test
    void partitionsThatAreAddedLaterSkipNothing() throws Exception {
        topic("grows", 1);
        joinUntilAssigned("grows", "grows", 1);
        admin.createPartitions(Map.of("grows", NewPartitions.increaseTo(2)))
                .all()
                .get();
        produce("grows", 1, 3);
        joinUntilAssigned("grows", "grows", 2);

        var added = offsets("grows").get(new TopicPartition("grows", 1));
        assertEquals(0, added.startOffset());
        assertEquals(Optional.of(3L), added.lag());

        heartbeat("grows", -1, "grows");
        var settings = new HashMap<>(broker.clientSettings());
        settings.put("group.id", "grows");
        var read = new ArrayList<Long>();
        try (var consumer = new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of("grows"));
            await(() -> {
                consumer.poll(Duration.ofMillis(100)).forEach(record -> read.add(record.offset()));
                return read.size() >= 3;
            });
        }
        assertEquals(List.of(0L, 1L, 2L), read);
    }

    @Test
    void theLagOfNewOffsetsShowsBeforeAnyFetch() throws Exception {
        topic("reset", 1);
        produce("reset", 0, 5);
        var partition = new TopicPartition("reset", 0);
        for (long offset : new long[] {4, 1}) {
            admin.alterShareGroupOffsets("reset", Map.of(partition, offset))
                    .all()
                    .get();
            assertEquals(offset, offsets("reset").get(partition).startOffset());
            assertEquals(
                    Optional.of(5 - offset), offsets("reset").get(partition).lag());
        }
        admin.deleteShareGroupOffsets("reset", Set.of("reset")).all().get();
        assertEquals(Map.of(), offsets("reset"));
    }

    @Test
    void deletingAGroupDeletesItsState() throws Exception {
        topic("gone", 2);
        var partition = new TopicPartition("gone", 0);
        admin.alterShareGroupOffsets("gone", Map.of(partition, 0L)).all().get();
        joinUntilAssigned("gone", "gone", 2);
        var listed = admin.listGroups().all().get().stream()
                .filter(group -> group.groupId().equals("gone"))
                .findAny()
                .orElseThrow();
        assertEquals(Optional.of(GroupType.SHARE), listed.type());
        assertEquals(Optional.of(GroupState.STABLE), listed.groupState());

        assertEquals(0, heartbeat("gone", -1, "gone").errorCode());
        admin.deleteShareGroups(List.of("gone")).all().get();
        var named = Map.of("gone", new ListShareGroupOffsetsSpec().topicPartitions(List.of(partition)));
        var left = admin.listShareGroupOffsets(named)
                .partitionsToOffsetInfo("gone")
                .get();
        assertEquals(Collections.singletonMap(partition, null), left);
        assertTrue(admin.listGroups().all().get().stream()
                .noneMatch(group -> group.groupId().equals("gone")));
    }

    private static double metric(String series) throws Exception {
        String start = "kafka_server_group_coordinator_metrics_" + series + " ";
        var line = pages.get("/metrics").body().lines().filter(any -> any.startsWith(start));
        return Double.parseDouble(line.findAny().orElseThrow().substring(start.length()));
    }

    @Test
    void groupsAndRebalancesAreCounted() throws Exception {
        topic("counted", 1);
        double groups = metric("group_count{protocol=\"share\",}");
        double empty = metric("share_group_count{state=\"Empty\",}");
        double rebalances = metric("share_group_rebalance_count");
        joinUntilAssigned("counted", "counted", 1);
        heartbeat("counted", -1, "counted");

        assertEquals(groups + 1, metric("group_count{protocol=\"share\",}"));
        assertEquals(empty + 1, metric("share_group_count{state=\"Empty\",}"));
        assertEquals(rebalances + 2, metric("share_group_rebalance_count"));
    }
}
