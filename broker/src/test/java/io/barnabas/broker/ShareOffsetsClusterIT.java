package io.barnabas.broker;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

import io.barnabas.broker.testing.TestCluster;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** The offsets of a share group whose coordinators and partitions are on different brokers. */
@Tag("slow")
class ShareOffsetsClusterIT {
    private static final Map<String, String> SETTINGS = Map.of(
            "offsets.topic.replication.factor", "3",
            "share.coordinator.state.topic.replication.factor", "3",
            "share.coordinator.state.topic.min.isr", "2");

    @Test
    void offsetsAndLagOutliveTheCoordinator(@TempDir Path home) throws Exception {
        try (var cluster = TestCluster.start(home, SETTINGS)) {
            Map<String, Object> settings = Map.of("bootstrap.servers", cluster.bootstrapServers());
            var starts = new HashMap<TopicPartition, Long>();
            int coordinator;
            try (var admin = Admin.create(settings);
                    var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
                admin.createTopics(List.of(new NewTopic("t", 3, (short) 3)))
                        .all()
                        .get();
                cluster.awaitTopics("t");
                for (int partition = 0; partition < 3; partition++) {
                    starts.put(new TopicPartition("t", partition), (long) partition);
                    for (int i = 0; i < 3; i++) {
                        producer.send(new ProducerRecord<>("t", partition, "k", "v"))
                                .get();
                    }
                }
                admin.alterShareGroupOffsets("g", starts).all().get();
                awaitLags(admin, List.of(3L, 2L, 1L));
                var described = admin.describeShareGroups(List.of("g")).all().get();
                coordinator = described.get("g").coordinator().id();
            }
            cluster.stop(coordinator);
            try (var admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()))) {
                awaitLags(admin, List.of(3L, 2L, 1L));
                admin.deleteShareGroupOffsets("g", Set.of("t")).all().get();
                assertEquals(List.of(), lags(admin));
            }
        }
    }

    private static List<Long> lags(Admin admin) throws ExecutionException, InterruptedException {
        var offsets = admin.listShareGroupOffsets(Map.of("g", new ListShareGroupOffsetsSpec()))
                .partitionsToOffsetInfo("g")
                .get();
        var lags = new TreeMap<Integer, Long>();
        offsets.forEach((partition, offset) -> lags.put(
                partition.partition(), offset == null ? -1 : offset.lag().orElse(-1L)));
        return List.copyOf(lags.values());
    }

    /** A new leader may not know its high watermark yet. */
    private static void awaitLags(Admin admin, List<Long> expected) throws Exception {
        Awaitility.await().pollInSameThread().atMost(1, TimeUnit.MINUTES).until(() -> lags(admin), expected::equals);
    }
}
