package io.barnabas.broker.tier;

import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;

import javax.management.ObjectName;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.TieringAdmin;
import io.barnabas.broker.client.TieringReport;
import io.barnabas.broker.client.connection.HostPort;
import io.barnabas.broker.testing.AdminPages;
import io.barnabas.broker.testing.CapturedLog;
import io.barnabas.broker.testing.TestBroker;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.DescribeTieringRequest;
import io.barnabas.protocol.message.DescribeTieringResponse;
import io.barnabas.storage.testing.S3Server;
import io.barnabas.storage.testing.Wait;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** What the health checks, the metrics and DescribeTiering say about a store that works, and about one that fails. */
@Tag("suite-tiering")
@Tag("slow")
class StoreHealthIT {
    private static final String KAFKAS = "kafka_server_brokertopicmetrics_";
    private static final String ORDERS = "{topic=\"orders\"";
    private static final String VANISHED = "The directory has vanished";

    @TempDir
    Path home;

    private final AdminPages pages = new AdminPages();
    private final CapturedLog log = CapturedLog.of(StoreProblems.class.getName());
    private TestBroker broker;
    private TieredTopics topics;

    private void start(Map<String, String> settings) throws Exception {
        broker = TestBroker.start(
                home.resolve("logs"), TieredTopics.with(settings, "admin.listeners", AdminPages.ANY_PORT));
        topics = new TieredTopics(broker.bootstrapServers());
    }

    private void startWithUploads(String... settings) throws Exception {
        start(TieredTopics.brokerSettings(home.resolve("store"), settings));
        topics.create("orders", TieredTopics.EAGER);
        topics.write("orders", 0, 100, 1_000);
        topics.awaitOnlyRemote("orders");
    }

    @AfterEach
    void stop() {
        if (broker != null) {
            topics.close();
            broker.close();
        }
        log.close();
        pages.close();
    }

    private double metric(String series) throws Exception {
        return pages.await("/metrics", 200)
                .lines()
                .filter(line -> line.startsWith(series))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .findFirst()
                .orElse(Double.NaN);
    }

    private String awaitHealth(String text) throws Exception {
        var seen = new AtomicReference<String>();
        Wait.until(() -> {
            seen.set(pages.await("/healthz", 200));
            return seen.get().contains(text);
        });
        return seen.get();
    }

    private TieringReport describe() {
        try (var client = new Client(List.of(new HostPort("127.0.0.1", broker.port())), "test", 30_000, 30_000)) {
            return new TieringAdmin(client).describe(client.brokerIds(), null);
        }
    }

    @Test
    void metricsCountUploadsReadsAndDeletions() throws Exception {
        startWithUploads();
        assertEquals(100, topics.keys("orders").size());

        double bytes = metric(KAFKAS + "remotelogsizebytes" + ORDERS);
        assertTrue(bytes > 100_000, () -> bytes + " bytes");
        assertEquals(bytes, metric(KAFKAS + "remotecopybytes_total" + ORDERS));
        assertEquals(bytes, metric(KAFKAS + "remotecopybytes_total "));
        assertEquals(bytes, metric(KAFKAS + "remotefetchbytes_total" + ORDERS));
        assertEquals(0, metric(KAFKAS + "remotecopylagbytes" + ORDERS));
        assertEquals(0, metric(KAFKAS + "remotecopyerrors_total" + ORDERS));
        assertTrue(metric("barnabas_tier_cache_bytes") > 0);
        assertEquals(0, metric("barnabas_tier_waiting_partitions"));
        assertEquals("ok\n", pages.await("/healthz", 200));

        topics.set("orders", "retention.ms", "1");
        Wait.until(() -> metric(KAFKAS + "remotedeleterequests_total" + ORDERS) > 0);
        topics.admin().deleteTopics(List.of("orders")).all().get();
        Wait.until(() -> Double.isNaN(metric(KAFKAS + "remotecopybytes_total" + ORDERS)));
        assertEquals(bytes, metric(KAFKAS + "remotecopybytes_total "));
    }

    @Test
    void theNewestBackupHasATimeAndAnAge() throws Exception {
        long beganMs = System.currentTimeMillis();
        startWithUploads("remote.backup.interval.ms", "100");

        Wait.until(() -> describe().backupAgeMs().isPresent());
        double ms = 1_000 * metric("barnabas_tier_backup_timestamp_seconds");
        assertTrue(ms >= beganMs && ms <= System.currentTimeMillis(), () -> ms + " is not after " + beganMs);
    }

    @Test
    void beansHaveKafkasNames() throws Exception {
        var beans = ManagementFactory.getPlatformMBeanServer();
        startWithUploads();
        topics.set("orders", "retention.bytes", "200000");

        var share = new ObjectName(
                "kafka.log.remote:type=RemoteLogManager,name=RetentionSizeInPercent,topic=orders,partition=0");
        Wait.until(() ->
                beans.isRegistered(share) && beans.getAttribute(share, "Value").equals(50));
        var copied = new ObjectName("kafka.server:type=BrokerTopicMetrics,name=RemoteCopyBytesPerSec,topic=orders");
        Wait.until(() -> beans.isRegistered(copied) && (Long) beans.getAttribute(copied, "Count") > 100_000);
        assertEquals("bytes", beans.getAttribute(copied, "EventType"));
    }

    @Test
    void aStoreThatIsMovedAwayIsNamedButFailsNoCheck() throws Exception {
        startWithUploads();
        Files.move(home.resolve("store"), home.resolve("away"));
        topics.write("orders", 100, 200, 1_000);

        assertTrue(awaitHealth(VANISHED).startsWith("ok\nCannot "));
        assertTrue(pages.await("/readyz", 200).startsWith("ready\nCannot "));
        assertFalse(log.lines(VANISHED).isEmpty(), log.lines()::toString);
        Wait.until(() -> metric("barnabas_tier_problems{work=\"upload\"") == 1);
        assertTrue(metric(KAFKAS + "remotecopyerrors_total" + ORDERS) > 0);
        var partition = describe().partitions().get(new TopicPartition("orders", 0));
        assertEquals(100, partition.tieredEndOffset());
        assertEquals(partition.localBytes(), partition.uploadLagBytes());
        assertTrue(partition.problem().contains(VANISHED), partition::problem);

        Files.move(home.resolve("away"), home.resolve("store"));
        topics.awaitOnlyRemote("orders");
        Wait.until(() -> pages.await("/healthz", 200).equals("ok\n"));
    }

    @Test
    void strangersLearnNeitherTopicsNorReasons() throws Exception {
        startWithUploads(
                "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "allow.everyone.if.no.acl.found", "true");
        topics.create("hidden", TieredTopics.EAGER);
        topics.write("hidden", 0, 1, 1);
        topics.awaitOnlyRemote("hidden");
        Files.move(home.resolve("store"), home.resolve("away"));
        topics.write("orders", 100, 200, 1_000);
        var health = awaitHealth("Tiered storage fails (");
        assertFalse(health.contains("orders") || health.contains(home.toString()), health);
        Wait.until(() ->
                describe().partitions().get(new TopicPartition("orders", 0)).problem() != null);
        assertTrue(describe().problems().get(1).startsWith("Cannot "));

        topics.admin()
                .createAcls(List.of(
                        acl(ResourceType.CLUSTER, "kafka-cluster", AclOperation.ALL, AclPermissionType.ALLOW),
                        acl(ResourceType.CLUSTER, "kafka-cluster", AclOperation.DESCRIBE, AclPermissionType.DENY),
                        acl(ResourceType.TOPIC, "hidden", AclOperation.DESCRIBE, AclPermissionType.DENY)))
                .all()
                .get();
        Wait.until(() -> describe().partitions().size() == 1);
        var report = describe();
        assertEquals(Map.of(), report.problems());
        var problem = report.partitions().get(new TopicPartition("orders", 0)).problem();
        assertTrue(problem.startsWith("Tiered storage fails ("), problem);
    }

    private static AclBinding acl(ResourceType type, String name, AclOperation operation, AclPermissionType kind) {
        return new AclBinding(
                new ResourcePattern(type, name, PatternType.LITERAL),
                new AccessControlEntry("User:ANONYMOUS", "*", operation, kind));
    }

    @Test
    void partitionsComeInPages() throws Exception {
        start(TieredTopics.brokerSettings(home.resolve("store")));
        topics.create(new NewTopic("a", 2, (short) 1).configs(TieredTopics.EAGER));
        topics.create("b", TieredTopics.EAGER);
        topics.create("plain", Map.of());
        Wait.until(() -> describe().partitions().size() == 3);

        try (var client = new Client(List.of(new HostPort("127.0.0.1", broker.port())), "test", 30_000, 30_000)) {
            DescribeTieringResponse first = client.ask(new DescribeTieringRequest().maxPartitions(1));
            assertTrue(first.hasMore());
            assertEquals(List.of("a-0"), names(first));
            DescribeTieringResponse rest =
                    client.ask(new DescribeTieringRequest().maxPartitions(2).afterTopic("a"));
            assertFalse(rest.hasMore());
            assertEquals(List.of("a-1", "b-0"), names(rest));
            assertEquals(
                    List.of("b-0"),
                    names(client.ask(
                            new DescribeTieringRequest().maxPartitions(9).topic("b"))));
        }
    }

    private static List<String> names(DescribeTieringResponse response) {
        return response.topics().stream()
                .flatMap(topic -> topic.partitions().stream().map(each -> topic.name() + "-" + each.index()))
                .toList();
    }

    @Test
    @Tag("long")
    void aWrongKeyIsNamedAtTheStart() throws Exception {
        try (var server = S3Server.start(Files.createDirectory(home.resolve("s3")))) {
            start(TieredTopics.with(server.settings("logs"), "remote.store.secret.key", "not-the-secret"));

            var health = awaitHealth("remote.store.secret.key");
            assertTrue(health.startsWith("ok\nCannot use the store s3://"), health);
            assertFalse(health.contains("not-the-secret"), health);
            assertFalse(log.lines("remote.store.secret.key").isEmpty(), log.lines()::toString);
            assertTrue(pages.await("/readyz", 200).startsWith("ready"));
            assertEquals(1, metric("barnabas_tier_problems{work=\"check\""));
        }
    }
}
