package io.barnabas.broker;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

import io.barnabas.broker.testing.Batches;
import io.barnabas.broker.testing.RawClient;
import io.barnabas.broker.testing.TestCluster;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.FetchRequest;
import io.barnabas.protocol.message.FetchResponse;
import io.barnabas.protocol.message.ProduceRequest;
import io.barnabas.protocol.message.ProduceResponse;
import io.barnabas.protocol.wire.RecordBytes;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Three brokers in different racks direct clients to the leader, or to the nearest replica. */
@Timeout(120)
@Tag("slow")
class RightBrokerIT {
    private static final int LEADER = 1;
    private static final int FOLLOWER = 3;

    @TempDir
    private Path home;

    private TestCluster cluster;

    private static ProduceRequest produce() {
        var topic = new ProduceRequest.TopicProduceData().name("t");
        topic.partitionData().add(new ProduceRequest.PartitionProduceData().records(RecordBytes.of(Batches.of("v"))));
        var request = new ProduceRequest().acks((short) -1).timeoutMs(30_000);
        request.topicData().add(topic);
        return request;
    }

    private static FetchRequest fetch(String rack) {
        var topic = new FetchRequest.FetchTopic().topic("t");
        topic.partitions().add(new FetchRequest.FetchPartition().fetchOffset(0).partitionMaxBytes(1_000));
        var request =
                new FetchRequest().maxWaitMs(0).minBytes(1).maxBytes(1_000).rackId(rack);
        request.topics().add(topic);
        return request;
    }

    private static FetchResponse.PartitionData fetched(RawClient client, String rack) throws Exception {
        return client.call(fetch(rack), 12, FetchResponse.class)
                .responses()
                .get(0)
                .partitions()
                .get(0);
    }

    private int port(int node) {
        return cluster.running().get(node).port();
    }

    @Test
    void clientsAreDirectedToTheRightBroker() throws Exception {
        var selector = "org.apache.kafka.common.replica.RackAwareReplicaSelector";
        try (var started = TestCluster.start(home, Map.of("replica.selector.class", selector))) {
            cluster = started;
            try (var admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()))) {
                admin.createTopics(List.of(new NewTopic("t", Map.of(0, List.of(LEADER, 2, FOLLOWER)))))
                        .all()
                        .get(30, TimeUnit.SECONDS);
            }
            cluster.awaitTopics("t");
            aFollowerNamesTheLeaderToProducers();
            aLeaderNamesTheReplicaInTheConsumersRack();
            anIdlePartitionOfASessionIsRedirectedToo();
            consumersFollowThere();
        }
    }

    private void aFollowerNamesTheLeaderToProducers() throws Exception {
        try (var client = new RawClient(port(FOLLOWER))) {
            var response = client.call(produce(), 10, ProduceResponse.class);
            var answer = response.responses().get(0).partitionResponses().get(0);
            assertEquals(ErrorCode.NOT_LEADER_OR_FOLLOWER.code(), answer.errorCode());
            assertEquals(LEADER, answer.currentLeader().leaderId());
            assertEquals(port(LEADER), response.nodeEndpoints().get(0).port());
        }
    }

    /** Retries, because the new leader may not accept records for a moment. */
    private static void awaitProduced(RawClient client) throws Exception {
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
        while (true) {
            var answer = client.call(produce(), 9, ProduceResponse.class)
                    .responses()
                    .get(0)
                    .partitionResponses()
                    .get(0);
            if (answer.errorCode() == ErrorCode.NONE.code()) {
                return;
            }
            assertEquals(ErrorCode.NOT_LEADER_OR_FOLLOWER.code(), answer.errorCode());
            assertTrue(System.nanoTime() < deadlineNanos, "The leader does not accept records");
        }
    }

    private void aLeaderNamesTheReplicaInTheConsumersRack() throws Exception {
        try (var client = new RawClient(port(LEADER))) {
            awaitProduced(client);
            var elsewhere = fetched(client, "rack-" + FOLLOWER);
            assertEquals(FOLLOWER, elsewhere.preferredReadReplica());
            assertEquals(0, elsewhere.records().sizeBytes());
            for (var rack : List.of("", "rack-" + LEADER, "no such rack")) {
                var here = fetched(client, rack);
                assertEquals(-1, here.preferredReadReplica(), rack);
                assertEquals(Batches.of("v").remaining(), here.records().sizeBytes(), rack);
            }
        }
    }

    private void anIdlePartitionOfASessionIsRedirectedToo() throws Exception {
        try (var client = new RawClient(port(LEADER))) {
            var request = fetch("").sessionEpoch(0);
            request.topics().get(0).partitions().get(0).fetchOffset(1);
            request.sessionId(client.call(request, 12, FetchResponse.class).sessionId())
                    .topics(List.of());
            assertEquals(
                    List.of(),
                    client.call(request.sessionEpoch(1), 12, FetchResponse.class)
                            .responses());
            var response = client.call(request.sessionEpoch(2).rackId("rack-" + FOLLOWER), 12, FetchResponse.class);
            assertEquals(
                    FOLLOWER, response.responses().get(0).partitions().get(0).preferredReadReplica());
        }
    }

    private void consumersFollowThere() {
        var config = Map.<String, Object>of(
                "bootstrap.servers", cluster.bootstrapServers(), "client.rack", "rack-" + FOLLOWER);
        try (var consumer = new KafkaConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            var partition = new TopicPartition("t", 0);
            consumer.assign(List.of(partition));
            consumer.seekToBeginning(List.of(partition));
            int found = 0;
            long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
            while (found == 0 && System.nanoTime() < deadlineNanos) {
                found = consumer.poll(Duration.ofMillis(200)).count();
            }
            assertEquals(1, found);
        }
    }
}
