package io.barnabas.compat.hostile;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

import io.barnabas.compat.cluster.ChildBroker;
import io.barnabas.compat.cluster.Product;
import io.barnabas.compat.differential.Session;
import io.barnabas.compat.releases.Build;
import io.barnabas.harness.FreePorts;
import io.barnabas.storage.testing.Wait;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * A node with a heap of 128 MiB and two users. Each has all permissions on the topics, groups and transactional ids that begin
 * with its name, and none to the cluster.
 */
final class GreedyNode implements AutoCloseable {
    static final String GREEDY = "app";
    static final String PREFIX = GREEDY + "-";
    static final String TOPIC = PREFIX + "wide";
    static final int PARTITIONS = 100;

    static final String OTHER = "other";
    private static final String OTHERS_OWN = OTHER + "-own";
    private static final Duration PATIENCE = Duration.ofSeconds(90);

    private final ChildBroker broker;
    /** An endpoint for client telemetry that never answers, so that all pushes wait in the node. */
    private final ServerSocket silentCollector = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());

    private Uuid topicId;

    /** So much of this process's output has no fatal line. It grows large, and is searched after each step. */
    private long healthyBytes;

    GreedyNode(Path home) throws IOException {
        var settings = new HashMap<String, String>();
        settings.put("listener.security.protocol.map", "CONTROLLER:PLAINTEXT,PLAINTEXT:SASL_PLAINTEXT");
        settings.put("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
        settings.put("super.users", "User:admin;User:ANONYMOUS");
        settings.put("sasl.enabled.mechanisms", "PLAIN");
        settings.put("sasl.mechanism.inter.broker.protocol", "PLAIN");
        settings.put(
                "listener.name.plaintext.plain.sasl.jaas.config",
                ("org.apache.kafka.common.security.plain.PlainLoginModule required username=admin password=%1$s"
                                + " user_admin=%1$s user_app=%1$s user_other=%1$s;")
                        .formatted(PlainLogin.PASSWORD));
        settings.put("delegation.token.secret.key", "key");
        settings.put("telemetry.otlp.endpoint", "http://127.0.0.1:" + silentCollector.getLocalPort());
        // Members stay for the whole test.
        for (var protocol : List.of("consumer", "share", "streams")) {
            settings.put("group." + protocol + ".session.timeout.ms", "1800000");
            settings.put("group." + protocol + ".max.session.timeout.ms", "1800000");
        }
        settings.put("group.streams.initial.rebalance.delay.ms", "0");
        broker = new ChildBroker(Product.BARNABAS, home, settings, List.of("-Xmx128m", "-Xlog:gc:file=gc-%p.log"));
        var release = System.getProperty("greedy.release");
        broker.install(release == null ? null : Path.of(release));
    }

    /** Returns the registry's port. Only the distribution has the libraries for schemas. */
    int enableRegistry() throws IOException {
        int port = FreePorts.take(1).get(0);
        broker.install(Build.in(Build.SOURCES).distribution());
        broker.configure(Map.of("schema.registry.listeners", "http://127.0.0.1:" + port));
        return port;
    }

    /** Starts the node for the first time. */
    void setUp() throws IOException {
        broker.start();
        try (var admin = logIn("admin")) {
            var acls = new CreateAclsRequestData();
            for (var user : List.of(GREEDY, OTHER)) {
                for (var type : List.of(ResourceType.TOPIC, ResourceType.GROUP, ResourceType.TRANSACTIONAL_ID)) {
                    acls.creations()
                            .add(new CreateAclsRequestData.AclCreation()
                                    .setResourceType(type.code())
                                    .setResourceName(user + "-")
                                    .setResourcePatternType(PatternType.PREFIXED.code())
                                    .setPrincipal("User:" + user)
                                    .setHost("*")
                                    .setOperation(AclOperation.ALL.code())
                                    .setPermissionType(AclPermissionType.ALLOW.code()));
                }
            }
            assertEquals(Errors.NONE, admin.errorOf(acls, 3));
            assertEquals(Errors.NONE, admin.errorOf(GreedyMessages.createTopics(List.of(OTHERS_OWN), 1), 7));
            CreateTopicsResponseData created = admin.ask(GreedyMessages.createTopics(List.of(TOPIC), PARTITIONS), 7);
            topicId = created.topics().find(TOPIC).topicId();
            var keys = List.of("group", "transaction", "group:" + topicId + ":0");
            for (byte type = 0; type < keys.size(); type++) {
                var find =
                        new FindCoordinatorRequestData().setKeyType(type).setCoordinatorKeys(List.of(keys.get(type)));
                awaitSuccess("a coordinator", () -> admin.errorOf(find, 6));
            }
        }
        awaitService();
    }

    Uuid topicId() {
        return topicId;
    }

    PlainLogin logIn(String user) {
        return new PlainLogin(broker.port(), user);
    }

    /** Kills the node, starts it with the same heap, and waits until it has loaded everything. */
    void restart() throws IOException {
        broker.kill();
        healthyBytes = 0;
        broker.start();
        awaitService();
    }

    /** Keeps the output of the process that has ended beside that of the next. */
    void restartIfEnded() {
        try {
            if (!broker.isRunning() || !fatalLines().isEmpty()) {
                Files.move(broker.output(), broker.output().resolveSibling("ended-" + broker.pid() + ".log"));
                restart();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void awaitService() {
        try (var other = logIn(OTHER)) {
            awaitSuccess("a write", () -> other.errorOf(produce(), 9));
            awaitSuccess("a commit", () -> other.errorOf(commit(), 8));
            awaitSuccess("all groups", () -> other.errorOf(GreedyMessages.listGroups(), 4));
            awaitSuccess("all transactions", () -> other.errorOf(GreedyMessages.listTransactions(), 0));
        }
    }

    /** Repeats a request, as clients do. */
    void awaitSuccess(String what, Supplier<Errors> attempt) {
        var last = new AtomicReference<Errors>();
        try {
            Wait.until(what, PATIENCE, () -> {
                last.set(attempt.get());
                return last.get() == Errors.NONE || !broker.isRunning();
            });
        } finally {
            assertAlive();
            assertEquals(Errors.NONE, last.get(), what);
        }
    }

    /** The other user connects, produces and commits, each at the first attempt. */
    void assertServesOther() {
        var errors = new ArrayList<Errors>();
        try (var other = logIn(OTHER)) {
            errors.add(other.errorOf(produce(), 9));
            errors.add(other.errorOf(commit(), 8));
        }
        if (!errors.equals(List.of(Errors.NONE, Errors.NONE))) {
            assertAlive();
        }
        assertEquals(List.of(Errors.NONE, Errors.NONE), errors, "the other user's write and commit");
    }

    void assertAlive() {
        assertEquals(List.of(), fatalLines());
        assertTrue(broker.isRunning(), "the node has ended");
    }

    private List<String> fatalLines() {
        try (var output = Files.newInputStream(broker.output())) {
            output.skipNBytes(healthyBytes);
            var text = new String(output.readAllBytes(), StandardCharsets.ISO_8859_1);
            var fatal = text.lines()
                    .filter(line -> line.contains("OutOfMemoryError") || line.contains("StackOverflowError"))
                    .limit(1)
                    .toList();
            healthyBytes += fatal.isEmpty() ? text.lastIndexOf('\n') + 1 : 0;
            return fatal;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static ApiMessage produce() {
        return Session.produce(OTHERS_OWN, 0, -1, Session.records(Compression.NONE, "a"));
    }

    private static ApiMessage commit() {
        return GreedyMessages.commit(OTHERS_OWN, OTHERS_OWN, 1, "");
    }

    /** What the other user can still begin, by the version of the request. */
    static Map<ApiMessage, Integer> beginningsOfOther() {
        return Map.of(
                GreedyMessages.createTopics(List.of(OTHER + "-topic"), 10), 7,
                GreedyMessages.setConfig(GreedyMessages.OF_TOPIC, List.of(OTHERS_OWN), "retention.ms", "86400000"), 1,
                GreedyMessages.setGroupConfig(List.of(OTHER + "-configured")), 1,
                GreedyMessages.createToken(0), 3,
                GreedyMessages.commit(OTHER + "-committer", OTHERS_OWN, 1, ""), 8,
                GreedyMessages.subscribe(OTHER + "-consumers", "m", List.of(OTHERS_OWN)), 1,
                GreedyMessages.joinShares(OTHER + "-shares", "m", List.of(OTHERS_OWN)), 1,
                GreedyMessages.initProducer(OTHER + "-transaction"), 4);
    }

    @Override
    public void close() throws IOException {
        try (silentCollector) {
            broker.close();
        }
    }
}
