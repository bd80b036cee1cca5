package io.barnabas.broker.network.peer;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;

import io.barnabas.broker.client.connection.SystemClientClock;
import io.barnabas.broker.client.security.JaasLookup;
import io.barnabas.broker.client.security.ScramAlgorithm;
import io.barnabas.broker.controlplane.quorum.InitialUsers;
import io.barnabas.broker.security.users.ScramRecords;
import io.barnabas.broker.testing.CapturedLog;
import io.barnabas.broker.testing.ClusterPlan;
import io.barnabas.broker.testing.TestAuthority;
import io.barnabas.broker.testing.TestAuthority.Format;
import io.barnabas.broker.testing.TestCluster;
import io.barnabas.metadata.controller.Controller;
import io.barnabas.storage.testing.Wait;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Clusters with ACLs, and with TLS on every link. */
@Tag("slow")
@Timeout(600)
@Tag("suite-security")
class SecuredClusterIT {
    private static final String SCRAM = "SCRAM-SHA-512";
    private static final int SESSION_MS = 3_000;

    @TempDir
    Path home;

    private TestAuthority authority;
    private ClusterPlan plan;
    private TestCluster nodes;

    @BeforeEach
    void createAuthority() {
        authority = new TestAuthority(home.resolve("stores"));
    }

    @AfterEach
    void stop() {
        nodes.close();
    }

    @Test
    void withMutualTlsTheClusterOutlivesItsActiveController() throws Exception {
        withCertificates(new ClusterPlan(home).combined(1, 2, 3));
        nodes.startAll();
        var operator = client("SSL", authority.client("CN=operator").settings(Format.PEM));
        try (var admin = Admin.create(operator);
                var load = load(admin, operator, 3)) {
            failOver(admin, load);
        }
        try (var stranger =
                Admin.create(client("SSL", authority.client("CN=stranger").settings(Format.PEM)))) {
            var creation = stranger.createTopics(List.of(new NewTopic("other", 1, (short) 1)));
            assertInstanceOf(
                    TopicAuthorizationException.class,
                    assertThrows(ExecutionException.class, creation.all()::get).getCause());
        }
    }

    @Test
    void withScramSessionsEndUnnoticedAndTheClusterOutlivesItsActiveController() throws Exception {
        withScram();
        plan.set("connections.max.reauth.ms", Integer.toString(SESSION_MS));
        nodes.startAll();
        var operator = scramClient();
        try (var admin = Admin.create(operator);
                var load = load(admin, operator, 3);
                var controller = CapturedLog.of(Controller.class.getName());
                var refusals = CapturedLog.of(PeerRefusalLog.class.getName())) {
            long epoch = admin.describeMetadataQuorum().quorumInfo().get().leaderEpoch();
            var twoSessions = new SystemClientClock(() -> false).deadlineIn(2 * SESSION_MS);
            while (!twoSessions.hasPassed()) {
                load.awaitProgress();
            }
            assertEquals(List.of(), controller.lines("It is fenced"));
            assertEquals(
                    epoch, admin.describeMetadataQuorum().quorumInfo().get().leaderEpoch());
            failOver(admin, load);
            assertEquals(List.of(), refusals.lines());
        }
    }

    @Test
    @Tag("long")
    void controllersKnowTheirNewestUsersAfterAllHaveStopped() throws Exception {
        withScram();
        nodes.startAll();
        var mechanism = ScramMechanism.fromMechanismName(SCRAM);
        try (var admin = Admin.create(scramClient())) {
            admin.alterUserScramCredentials(List.of(
                            new UserScramCredentialUpsertion("next", new ScramCredentialInfo(mechanism, 4_096), "next"),
                            new UserScramCredentialDeletion("node", mechanism)))
                    .all()
                    .get();
        }
        for (int id : plan.ids()) {
            var file = nodes.directory(id).resolve("__cluster_metadata-1/users");
            Wait.until(() -> Files.readString(file, StandardCharsets.ISO_8859_1).contains("next"));
        }
        nodes.close();
        logInAs("next");
        nodes.startAll();
        try (var admin = Admin.create(scramClient())) {
            assertEquals(
                    3,
                    admin.describeMetadataQuorum().quorumInfo().get().voters().size());
        }
    }

    @Test
    void aControllerWithoutScramUsersDoesNotStart() throws Exception {
        withScram();
        for (int id : plan.ids()) {
            InitialUsers.write(nodes.config(id), List.of());
        }
        var why = assertThrows(ExecutionException.class, nodes::startAll).getMessage();
        assertTrue(why.contains("Format each controller with --add-scram"), why);
    }

    /** Each node that starts again needs new links from the others, which have run since the old certificates. */
    @Test
    @Tag("long")
    void allCertificatesAndTheirAuthorityAreReplacedUnderLoad() throws Exception {
        withCertificates(new ClusterPlan(home).controllers(1, 2, 3).brokers(4, 5));
        var next = new TestAuthority(home.resolve("stores"), "CN=Next authority");
        var keys = new HashMap<>(next.client("CN=operator").keys(Format.PEM));
        keys.putAll(authority.trust(Format.PEM, next));
        var operator = client("SSL", keys);
        var expiry = Instant.now().plusSeconds(60);
        for (int id : plan.ids()) {
            plan.setOn(id, authority.validUntil("CN=node", expiry).keys(Format.PEM));
            plan.setOn(id, authority.trust(Format.PEM, next));
        }
        nodes.startAll();
        try (var admin = Admin.create(operator);
                var load = load(admin, operator, 2);
                var refusals = CapturedLog.of(PeerRefusalLog.class.getName())) {
            replace("ssl.keystore.location", next.node("CN=node").keys(Format.PEM));
            load.awaitProgress();
            replace("ssl.truststore.location", next.trust(Format.PEM));
            while (Instant.now().isBefore(expiry)) {
                load.awaitProgress();
            }
            for (int id : plan.ids()) {
                nodes.stop(id);
                nodes.startAll();
                awaitInSync(admin, 2);
                load.awaitProgress();
            }
            assertEquals(List.of(), refusals.lines());
        }
    }

    /** Overwrites a file of every node, and waits until all have read it. */
    private void replace(String key, Map<String, String> by) throws IOException {
        try (var log = CapturedLog.of("io.barnabas.broker.network.tls")) {
            int listeners = 0;
            for (int id : plan.ids()) {
                Files.copy(
                        Path.of(by.get(key)), Path.of(plan.settings(id).get(key)), StandardCopyOption.REPLACE_EXISTING);
                listeners += nodes.config(id).isBroker() ? 2 : 1;
            }
            int all = listeners;
            Wait.until(
                    "all nodes read " + key,
                    SteadyLoad.PATIENCE,
                    () -> log.lines("now uses").size() >= all);
        }
    }

    private void secure(ClusterPlan roles, String protocol) throws IOException {
        plan = roles.interBrokerListener("INTERNAL", protocol).listener(ClusterPlan.CONTROLLER, protocol);
        nodes = new TestCluster(plan);
    }

    private void withCertificates(ClusterPlan roles) throws IOException {
        secure(roles, "SSL");
        plan.ids().forEach(id -> plan.setOn(id, authority.node("CN=node").settings(Format.PEM)));
        plan.set("ssl.client.auth", "required").acls("CN=node", "CN=operator");
    }

    private void withScram() throws IOException {
        secure(new ClusterPlan(home).combined(1, 2, 3), "SASL_SSL");
        plan.acls("node", "next", "operator");
        plan.set(authority.node("CN=node").settings(Format.PEM));
        plan.set(Map.of(
                "sasl.enabled.mechanisms", SCRAM,
                "sasl.mechanism.inter.broker.protocol", SCRAM,
                "sasl.mechanism.controller.protocol", SCRAM));
        logInAs("node");
        var users = List.of(
                ScramRecords.of(ScramAlgorithm.SHA_512, "node", "node"),
                ScramRecords.of(ScramAlgorithm.SHA_512, "operator", "operator"));
        for (int id : plan.ids()) {
            InitialUsers.write(nodes.config(id), users);
        }
    }

    private void logInAs(String user) {
        for (var listener : List.of("internal", "controller")) {
            plan.set("listener.name." + listener + ".scram-sha-512.sasl.jaas.config", jaas(user));
        }
    }

    private static String jaas(String user) {
        return JaasLookup.SCRAM_MODULE + " required username=\"" + user + "\" password=\"" + user + "\";";
    }

    private Map<String, Object> scramClient() {
        var settings = client("SASL_SSL", authority.trust(Format.PEM));
        settings.put("sasl.mechanism", SCRAM);
        settings.put("sasl.jaas.config", jaas("operator"));
        return settings;
    }

    private Map<String, Object> client(String protocol, Map<String, String> stores) {
        var settings = new HashMap<String, Object>(stores);
        settings.put("bootstrap.servers", plan.bootstrapServers());
        settings.put("security.protocol", protocol);
        return settings;
    }

    private static SteadyLoad load(Admin admin, Map<String, Object> client, int replicas) throws Exception {
        admin.createTopics(List.of(
                        new NewTopic(SteadyLoad.NAME, SteadyLoad.PARTITIONS, (short) replicas),
                        new NewTopic("__transaction_state", 3, (short) replicas)))
                .all()
                .get();
        var load = new SteadyLoad(client);
        load.awaitProgress();
        return load;
    }

    private void failOver(Admin admin, SteadyLoad load) throws Exception {
        nodes.stop(admin.describeMetadataQuorum().quorumInfo().get().leaderId());
        load.awaitProgress();
        nodes.startAll();
        awaitInSync(admin, 3);
        load.awaitProgress();
    }

    private static void awaitInSync(Admin admin, int replicas) {
        Wait.until(
                "all replicas are in sync",
                SteadyLoad.PATIENCE,
                () ->
                        admin
                                .describeTopics(List.of(SteadyLoad.NAME, "__transaction_state"))
                                .allTopicNames()
                                .get()
                                .values()
                                .stream()
                                .flatMap(topic -> topic.partitions().stream())
                                .allMatch(partition -> partition.isr().size() == replicas));
    }
}
