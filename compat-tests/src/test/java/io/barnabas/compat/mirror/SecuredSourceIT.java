package io.barnabas.compat.mirror;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.Future;

import io.barnabas.broker.client.security.JaasLookup;
import io.barnabas.broker.testing.TestAuthority;
import io.barnabas.broker.testing.TestAuthority.Format;
import io.barnabas.compat.cluster.Extras;
import io.barnabas.harness.FreePorts;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The steps of one move from an Apache Kafka with TLS and SCRAM, by a user who may only read. */
@Tag("long")
@Timeout(600)
@Tag("suite-migration")
class SecuredSourceIT {
    private static final String SCRAM = "SCRAM-SHA-512";
    private static final String USER = "mover";
    /** A part of every password. */
    private static final String SECRET = "0pen-sesame";

    private static final String TOPIC = "orders";
    private static final TopicPartition FIRST = new TopicPartition(TOPIC, 0);
    private static final int QUOTA_BYTES = 256 << 10;
    private static final int QUOTA_WINDOWS = 2;
    private static final Map<String, String> WITH_ACLS = Map.of(
            "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "super.users", "User:ANONYMOUS");

    /** All that the commands and the pages have shown. */
    private final StringBuilder shown = new StringBuilder();

    private final int pagePort = FreePorts.take(1).get(0);
    private Map<String, String> trust;
    private Path file;
    private String servers;
    private TwoClusters clusters;
    private Side source;
    private Side target;

    @BeforeEach
    void start(@TempDir Path home) throws Exception {
        var authority = new TestAuthority(home.resolve("stores"));
        trust = authority.trust(Format.JKS);
        var settings = new HashMap<>(authority.node("CN=kafka").settings(Format.PKCS12));
        settings.putAll(WITH_ACLS);
        // Kafka hides this value, and yet no command must ask for it.
        settings.put("allow.everyone.if.no.acl.found", "false");
        settings.put("listener.name.secure.sasl.enabled.mechanisms", SCRAM);
        settings.put("listener.name.secure.scram-sha-512.sasl.jaas.config", JaasLookup.SCRAM_MODULE + " required;");
        settings.put("connections.max.reauth.ms", "4000");
        settings.put("quota.window.num", Integer.toString(QUOTA_WINDOWS));
        var extras = Extras.NONE.withListener("SECURE", "SASL_SSL").withScramUser(SCRAM, USER, SECRET + "-1");
        var kafka = TwoClusters.kafka(home.resolve("source"), 1, extras, settings);
        servers = kafka.bootstrapServers("SECURE");
        var ofTarget = new HashMap<>(WITH_ACLS);
        ofTarget.put("admin.listeners", "127.0.0.1:" + pagePort);
        clusters = TwoClusters.withTarget(TwoClusters.plain(kafka), home, 1, ofTarget);
        source = clusters.source();
        target = clusters.target();
        file = home.resolve("source.properties");
        writeFile(SECRET + "-1");
        fillSource();
    }

    private void fillSource() throws Exception {
        source.createTopic(TOPIC, 2, Map.of("retention.ms", "-1"));
        source.createTopic("hidden", 1, Map.of());
        source.write(TOPIC, 0, 100);
        source.admin()
                .alterConsumerGroupOffsets("readers", Map.of(FIRST, new OffsetAndMetadata(40)))
                .all()
                .get();
        var rights = List.of(
                right(ResourceType.TOPIC, TOPIC, AclOperation.READ),
                right(ResourceType.TOPIC, TOPIC, AclOperation.DESCRIBE_CONFIGS),
                right(ResourceType.GROUP, "*", AclOperation.DESCRIBE),
                right(ResourceType.CLUSTER, "kafka-cluster", AclOperation.DESCRIBE),
                right(ResourceType.CLUSTER, "kafka-cluster", AclOperation.DESCRIBE_CONFIGS));
        source.admin().createAcls(rights).all().get();
        Side.await("the source has the rights", () -> acls(source).containsAll(rights));
    }

    @AfterEach
    void stop() {
        if (clusters != null) {
            clusters.close();
        }
    }

    @Test
    void aUserWhoMayOnlyReadMovesTheCluster() throws Exception {
        assessChangesNothing();
        theStartSaysThatTheBrokersNeedAFile();
        withTheFileRecordsGroupsAndAclsArrive();
        aChangedPasswordHoldsTheCopyUpUntilTheFileHasIt();
        aLostRightHoldsTheCopyUpUntilItIsBack();
        aQuotaSlowsTheCopyDown();
        theCutOverNeedsNoRightToChangeTheSource();
        noSecretWasShownOrStored();
    }

    private void assessChangesNothing() throws Exception {
        var before = stateOfSource();
        var report = run(0, "assess --from " + servers);
        run(0, "assess --json --from " + servers);
        assertTrue(report.contains(USER), report);
        assertEquals(before, stateOfSource());
    }

    private void theStartSaysThatTheBrokersNeedAFile() throws Exception {
        var plan = run(0, "mirror start --from " + servers);
        assertTrue(plan.contains("mirror.source.config=PATH"), plan);
        assertTrue(run(1, "mirror start --yes --from " + servers).contains("hides from its user"));
        var refusal = run(1, "mirror start --yes --accept uncopied-topics --from " + servers);
        assertTrue(refusal.contains("set mirror.source.config to its path. Nothing was changed."), refusal);
        assertEquals(Set.of(), target.admin().listTopics().names().get());
    }

    private void withTheFileRecordsGroupsAndAclsArrive() throws Exception {
        var key = new AlterConfigOp(new ConfigEntry("mirror.source.config", file.toString()), AlterConfigOp.OpType.SET);
        target.admin()
                .incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.BROKER, ""), List.of(key)))
                .all()
                .get();
        // Without one of the operator's, the ACLs of the migration's user on the cluster would stay behind.
        var own = right(ResourceType.CLUSTER, "kafka-cluster", AclOperation.DESCRIBE);
        target.admin().createAcls(List.of(own)).all().get();
        Side.await("the brokers know their file", () -> !run(0, "mirror start --from " + servers)
                .contains("=PATH"));
        run(0, "mirror start --yes --accept uncopied-topics --from " + servers);
        clusters.awaitCopy(TOPIC);
        run(0, "mirror sync");

        assertEquals(Set.of(TOPIC), target.admin().listTopics().names().get());
        assertEquals(40, target.committed("readers").get(FIRST).offset());
        assertTrue(acls(target).containsAll(acls(source)));
    }

    private void aChangedPasswordHoldsTheCopyUpUntilTheFileHasIt() throws Exception {
        var info = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 4_096);
        source.admin()
                .alterUserScramCredentials(List.of(new UserScramCredentialUpsertion(USER, info, SECRET + "-2")))
                .all()
                .get();
        Side.await("the page shows the refusal", () -> page("/api/migration").contains("refuses the login"));
        Side.await("the source is lost", () -> page("/metrics").contains("barnabas_mirror_source_reached 0"));
        awaitStatus("refuses the login");
        var refusal = run(1, "mirror sync");
        assertTrue(refusal.contains("refuses the login"), refusal);
        source.write(TOPIC, 1, 100);

        writeFile(SECRET + "-2");
        clusters.awaitCopy(TOPIC);
        Side.await("the source is reached", () -> page("/metrics").contains("barnabas_mirror_source_reached 1"));
        // Until a sync succeeds, verify reports the one that failed.
        run(0, "mirror sync");
    }

    private void aLostRightHoldsTheCopyUpUntilItIsBack() throws Exception {
        var read = right(ResourceType.TOPIC, TOPIC, AclOperation.READ);
        source.admin().deleteAcls(List.of(read.toFilter())).all().get();
        awaitStatus("does not allow this broker to read");
        source.write(TOPIC, 0, 10);

        source.admin().createAcls(List.of(read)).all().get();
        clusters.awaitCopy(TOPIC);
    }

    private void aQuotaSlowsTheCopyDown() throws Exception {
        var user = new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, USER));
        var rate = new ClientQuotaAlteration.Op("consumer_byte_rate", (double) QUOTA_BYTES);
        source.admin()
                .alterClientQuotas(List.of(new ClientQuotaAlteration(user, List.of(rate))))
                .all()
                .get();
        Side.await("the source has the quota", () -> !quotas(source).isEmpty());
        int seconds = 10;
        long beganNanos = System.nanoTime();
        writeBytes(seconds * QUOTA_BYTES);
        clusters.awaitCopy(TOPIC);

        // A slow machine only takes longer. Kafka allows a burst at the start, and measures roughly.
        var took = Duration.ofNanos(System.nanoTime() - beganNanos);
        assertTrue(took.toSeconds() >= (seconds - QUOTA_WINDOWS) / 2, took::toString);
        run(0, "mirror verify --full");
        run(0, "mirror sync");
        assertEquals(quotas(source), quotas(target));
    }

    private void theCutOverNeedsNoRightToChangeTheSource() throws Exception {
        var before = stateOfSource();
        var refusal = run(1, "mirror cut-over --fence acl --yes");
        assertTrue(refusal.contains("ALTER"), refusal);
        run(0, "mirror cut-over --writers-stopped --yes");

        assertEquals(source.read(TOPIC, false), target.read(TOPIC, false));
        target.write(TOPIC, 0, 1);
        assertEquals(before, stateOfSource());
    }

    private void noSecretWasShownOrStored() throws Exception {
        run(0, "mirror status --json");
        page("/api/configs?type=broker&name=1");
        run(0, "mirror finish --yes");
        assertFalse(page("/metrics").contains("barnabas_mirror_"));
        var broker = target.node(1);
        broker.stop();

        assertNoSecret("the output", shown.toString());
        assertNoSecret("the broker's log", Files.readString(broker.output(), ISO_8859_1));
        try (var stored = Files.walk(broker.dataDir())) {
            for (var path : stored.filter(Files::isRegularFile).toList()) {
                assertNoSecret(path.toString(), Files.readString(path, ISO_8859_1));
            }
        }
    }

    private static void assertNoSecret(String place, String text) {
        assertFalse(text.contains(SECRET) || text.contains(TestAuthority.PASSWORD), place);
    }

    private String run(int status, String line) {
        var outcome = clusters.run(line + " --from-config " + file);
        var text = outcome.out() + outcome.err();
        shown.append(text);
        assertEquals(status, outcome.status(), line + "\n" + text);
        return text;
    }

    private void awaitStatus(String words) {
        Side.await("the status says " + words, () -> {
            var outcome = clusters.run("mirror status");
            shown.append(outcome.out()).append(outcome.err());
            return (outcome.out() + outcome.err()).contains(words);
        });
    }

    private String page(String path) throws IOException {
        try (var in = URI.create("http://127.0.0.1:" + pagePort + path).toURL().openStream()) {
            var text = new String(in.readAllBytes(), ISO_8859_1);
            shown.append(text);
            return text;
        }
    }

    private void writeFile(String password) throws IOException {
        var properties = new Properties();
        properties.putAll(trust);
        properties.setProperty("bootstrap.servers", servers);
        properties.setProperty("security.protocol", "SASL_SSL");
        properties.setProperty("sasl.mechanism", SCRAM);
        properties.setProperty(
                "sasl.jaas.config",
                JaasLookup.SCRAM_MODULE + " required username=\"" + USER + "\" password=\"" + password + "\";");
        try (var out = Files.newOutputStream(file)) {
            properties.store(out, null);
        }
    }

    private void writeBytes(int bytes) throws Exception {
        var value = "x".repeat(1 << 10);
        try (var producer = source.producer(Map.of())) {
            var sent = new ArrayList<Future<?>>();
            for (int i = 0; i < bytes / value.length(); i++) {
                sent.add(producer.send(new ProducerRecord<>(TOPIC, value)));
            }
            for (var record : sent) {
                record.get();
            }
        }
    }

    private static AclBinding right(ResourceType type, String name, AclOperation operation) {
        return new AclBinding(
                new ResourcePattern(type, name, PatternType.LITERAL),
                new AccessControlEntry("User:" + USER, "*", operation, AclPermissionType.ALLOW));
    }

    private static Set<AclBinding> acls(Side side) throws Exception {
        return Set.copyOf(
                side.admin().describeAcls(AclBindingFilter.ANY).values().get());
    }

    private static Map<ClientQuotaEntity, Map<String, Double>> quotas(Side side) throws Exception {
        return side.admin()
                .describeClientQuotas(ClientQuotaFilter.all())
                .entities()
                .get();
    }

    private List<Object> stateOfSource() throws Exception {
        var topics = source.admin()
                .listTopics(new ListTopicsOptions().listInternal(true))
                .names()
                .get();
        var ends = new HashMap<String, Object>();
        for (var topic : topics) {
            ends.put(topic, source.ends(topic));
        }
        return List.of(ends, acls(source), quotas(source), source.committed("readers"));
    }
}
