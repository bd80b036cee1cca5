package io.barnabas.compat.releases;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

import io.barnabas.compat.cluster.ChildBroker;
import io.barnabas.compat.cluster.ChildCluster;
import io.barnabas.compat.cluster.Product;
import io.barnabas.compat.cluster.Role;
import io.barnabas.compat.programs.InThisJvm;
import io.barnabas.compat.programs.Waiting;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Nothing expires before another node has told its time, so each kind of node must answer over real connections. */
@Timeout(value = 1_800, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("suite-releases")
class ComparedClocksIT {
    @TempDir
    private Path folder;

    private List<ChildBroker> nodes() throws Exception {
        InThisJvm.quiet();
        return ChildBroker.unformatted(
                Product.BARNABAS,
                folder,
                List.of(Role.BOTH, Role.BROKER),
                Map.of("log.initial.task.delay.ms", "0", "log.retention.check.interval.ms", "200"),
                List.of("-XX:TieredStopAtLevel=1"));
    }

    @Test
    void recordsExpireOnBothNodes() throws Exception {
        var nodes = nodes();
        for (var node : nodes) {
            Build.in(Build.SOURCES).installOn(node);
        }
        awaitExpiry(nodes);
    }

    @Test
    @Tag("long")
    void recordsExpireBesideAnOldNode() throws Exception {
        var nodes = nodes();
        for (var node : nodes) {
            Released.SIXTH.installOn(node);
        }
        nodes.get(1).install(null);
        awaitExpiry(nodes);
    }

    private static void awaitExpiry(List<ChildBroker> nodes) throws Exception {
        try (var cluster = ChildCluster.started(nodes);
                var admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()));
                var producer = new KafkaProducer<>(
                        Map.of("bootstrap.servers", cluster.bootstrapServers()),
                        new StringSerializer(),
                        new StringSerializer())) {
            var topic =
                    new NewTopic("brief", Map.of(0, List.of(1), 1, List.of(2))).configs(Map.of("retention.ms", "1"));
            admin.createTopics(List.of(topic)).all().get();
            for (int index = 0; index < 2; index++) {
                var partition = new TopicPartition("brief", index);
                producer.send(new ProducerRecord<>("brief", index, "key", "value"))
                        .get();
                Waiting.until(
                        partition + " is empty",
                        Duration.ofMinutes(1),
                        () -> admin.listOffsets(Map.of(partition, OffsetSpec.earliest()))
                                        .partitionResult(partition)
                                        .get()
                                        .offset()
                                == 1);
            }
        }
    }
}
