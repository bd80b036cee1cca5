package io.barnabas.compat.releases;

import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

import com.fasterxml.jackson.databind.JsonNode;
import io.barnabas.compat.cluster.ChildBroker;
import io.barnabas.compat.cluster.Product;
import io.barnabas.compat.mirror.Side;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaFilter;

import static org.junit.jupiter.api.Assertions.assertEquals;

/**
 * A backup of all the other states, and of a topic that was deleted afterwards. Today's version restores the whole backup
 * into a new cluster, and the topic into the upgraded one.
 */
final class BackupInStore implements ReleasedState {
    private static final String TOPIC = "saved";
    private static final String GROUP = "of-saved";
    private static final String RETENTION_BYTES = "123456789";
    private static final int RECORDS = 20;
    private static final Map<TopicPartition, OffsetAndMetadata> OFFSETS =
            Map.of(new TopicPartition(TOPIC, 1), new OffsetAndMetadata(7, "née"));

    private final Released like;
    private final Side cluster;
    private final Path folder;
    private List<String> records;
    private List<String> tieredRecords;
    private List<Object> access;
    private Map<String, String> schemas;
    private JsonNode backup;

    BackupInStore(Released like, Side cluster, Path folder) {
        this.like = like;
        this.cluster = cluster;
        this.folder = folder;
    }

    @Override
    public void create(BuildCommands release) throws Exception {
        cluster.createTopic(TOPIC, 2, Map.of("remote.storage.enable", "true", "retention.bytes", RETENTION_BYTES));
        cluster.write(TOPIC, 0, RECORDS);
        cluster.write(TOPIC, 1, RECORDS);
        cluster.admin().alterConsumerGroupOffsets(GROUP, OFFSETS).all().get();
        records = cluster.read(TOPIC, true);
        assertEquals(2 * RECORDS, records.size());
        tieredRecords = cluster.read(UploadedRecords.TOPIC, true);
        access = access(cluster);
        schemas = schemas(cluster);
        release.succeed("backup --with-users");
        backup = newest(release);
        cluster.admin().deleteTopics(List.of(TOPIC)).all().get();
    }

    @Override
    public void assertIntact(BuildCommands commands) throws Exception {
        var listed = newest(commands);
        for (var field : backup.properties()) {
            assertEquals(field.getValue(), listed.get(field.getKey()), field.getKey());
        }
    }

    private static JsonNode newest(BuildCommands commands) throws Exception {
        return commands.succeed("backup --list")
                .valueStream()
                .max(Comparator.comparing(each -> each.required("backup").asText()))
                .orElseThrow();
    }

    @Override
    public void finish(BuildCommands today) throws Exception {
        restoreIntoNewCluster(today);
        today.succeed("restore --yes --topics " + TOPIC);
        assertTopicIsRestored(cluster);
    }

    private void restoreIntoNewCluster(BuildCommands today) throws Exception {
        var settings = new HashMap<>(ReleasedStates.AUTHORIZER);
        settings.putAll(ReleasedStates.store(folder));
        settings.put("offsets.topic.num.partitions", "1");
        var node = new ChildBroker(
                Product.BARNABAS, folder.resolve("restored"), settings, List.of("-XX:TieredStopAtLevel=1"));
        node.install(today.build().distribution());
        if (like.hasRegistry()) {
            RegistryCalls.turnOn(node);
        }
        try (var restored = new Side(List.of(node), node.bootstrapServers(), Map.of())) {
            node.start();
            today.run(0, "restore --yes --replication-factor 1 --bootstrap-server " + restored.servers());
            assertTopicIsRestored(restored);
            assertEquals(tieredRecords, restored.read(UploadedRecords.TOPIC, true));
            assertEquals(access, access(restored));
            assertEquals(schemas, schemas(restored));
        }
    }

    private void assertTopicIsRestored(Side side) throws Exception {
        side.awaitInSync(TOPIC);
        assertEquals(records, side.read(TOPIC, true));
        assertEquals(OFFSETS, side.committed(GROUP));
        var topic = new ConfigResource(ConfigResource.Type.TOPIC, TOPIC);
        var config = side.admin().describeConfigs(List.of(topic)).all().get().get(topic);
        assertEquals(RETENTION_BYTES, config.get("retention.bytes").value());
    }

    private Map<String, String> schemas(Side side) throws Exception {
        return like.hasRegistry() ? RegisteredSchemas.facts(side.nodes().get(0)) : Map.of();
    }

    /** The ACLs, quotas and users, which {@link UsersAndRights} has created. */
    private static List<Object> access(Side side) throws Exception {
        var admin = side.admin();
        return List.of(
                Set.copyOf(admin.describeAcls(AclBindingFilter.ANY).values().get()),
                admin.describeClientQuotas(ClientQuotaFilter.all()).entities().get(),
                admin.describeUserScramCredentials().all().get());
    }
}
