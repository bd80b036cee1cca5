package io.barnabas.compat.differential;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

import io.barnabas.broker.Broker;
import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.request.Authorizer;
import io.barnabas.broker.request.Operation;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.broker.request.ResourceType;
import io.barnabas.compat.cluster.ChildBroker;
import io.barnabas.compat.cluster.Product;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;

/**
 * A client with few rights calls every API. The responses must be the same as those of an Apache Kafka with its
 * StandardAuthorizer and three ACLs. This tests the access that our handlers declare and check. Every API that we serve
 * must have a request in {@link ForbiddenRequests}.
 */
@Timeout(240)
class AuthorizationIT {
    static final String TOPIC = "secret";
    static final String GROUP = "hidden";
    /** The client may do only three things. It may use this group, */
    static final String ALLOWED_GROUP = "allowed";
    /** describe this topic, */
    static final String VISIBLE_TOPIC = "visible";
    /** and create this topic. */
    static final String CREATABLE_TOPIC = "creatable";

    /** The broker itself must be allowed to join the cluster, so it authenticates to the controller as a super user. */
    private static final Map<String, String> KAFKA_AUTHORIZER = Map.of(
            "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "super.users", "User:admin",
            "listener.security.protocol.map", "CONTROLLER:SASL_PLAINTEXT,PLAINTEXT:PLAINTEXT",
            "sasl.mechanism.controller.protocol", "PLAIN",
            "listener.name.controller.sasl.enabled.mechanisms", "PLAIN",
            "listener.name.controller.plain.sasl.jaas.config",
                    "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"admin\""
                            + " password=\"secret\" user_admin=\"secret\";");

    @TempDir
    private Path home;

    private Set<Short> apis;

    /** Allows everything at first, and later only what Kafka's ACLs allow. */
    private static final class Rights implements Authorizer {
        private volatile boolean areLimited;

        @Override
        public boolean allows(
                RequestContext context, Operation operation, ResourceType type, String name, boolean audited) {
            return !areLimited
                    || type == ResourceType.GROUP && name.equals(ALLOWED_GROUP)
                    || type == ResourceType.TOPIC && name.equals(VISIBLE_TOPIC) && operation == Operation.DESCRIBE
                    || type == ResourceType.TOPIC && name.equals(CREATABLE_TOPIC) && operation == Operation.CREATE;
        }

        @Override
        public boolean allowsAny(RequestContext context, Operation operation, ResourceType type) {
            return !areLimited;
        }
    }

    @Test
    void everyApiRespondsLikeKafka() throws Exception {
        var ours = barnabas();
        var theirs = kafka();
        assertEquals("", Transcript.difference(theirs, ours));
    }

    private List<String> kafka() throws Exception {
        Uuid id;
        var open = new HashMap<>(KAFKA_AUTHORIZER);
        open.put("allow.everyone.if.no.acl.found", "true");
        try (var kafka = ChildBroker.started(Product.APACHE_KAFKA, home.resolve("kafka"), open);
                var session = new Session("setup", kafka.port())) {
            id = prepare(session);
            allow(session);
            kafka.stop();
        }
        try (var closed = ChildBroker.started(Product.APACHE_KAFKA, home.resolve("kafka"), KAFKA_AUTHORIZER)) {
            return ask(closed.port(), id);
        }
    }

    private List<String> barnabas() throws Exception {
        var properties = new HashMap<String, String>();
        properties.put("process.roles", "broker,controller");
        properties.put("node.id", "1");
        properties.put("controller.quorum.voters", "1@localhost:0");
        properties.put("controller.listener.names", "CONTROLLER");
        properties.put("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT");
        properties.put("listeners", "PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0");
        properties.put("admin.listeners", "");
        properties.put("log.dirs", home.resolve("ours").toString());
        properties.put("offsets.topic.replication.factor", "1");
        var authorizer = new Rights();
        try (var broker = Broker.start(BrokerConfig.of(properties), () -> {})) {
            int port = broker.port("PLAINTEXT");
            Uuid id;
            try (var session = new Session("setup", port)) {
                id = prepare(session);
            }
            authorizer.areLimited = true;
            apis = served(port);
            return ask(port, id);
        }
    }

    private static void allow(Session session) {
        byte literal = 3;
        byte allow = 3;
        var acls = new CreateAclsRequestData();
        var rights = Map.of(
                ALLOWED_GROUP, AclOperation.ALL,
                VISIBLE_TOPIC, AclOperation.DESCRIBE,
                CREATABLE_TOPIC, AclOperation.CREATE);
        rights.forEach((name, operation) -> acls.creations()
                .add(new CreateAclsRequestData.AclCreation()
                        .setResourceType((name.equals(ALLOWED_GROUP) ? ResourceType.GROUP : ResourceType.TOPIC).code())
                        .setResourceName(name)
                        .setResourcePatternType(literal)
                        .setPrincipal("User:ANONYMOUS")
                        .setHost("*")
                        .setOperation(operation.code())
                        .setPermissionType(allow)));
        CreateAclsResponseData created = session.quietly(acls, 3);
        created.results().forEach(result -> assertEquals(0, result.errorCode(), result.errorMessage()));
    }

    /** Creates topics with a record, and groups with a committed offset. */
    private static Uuid prepare(Session session) {
        Uuid id = session.topic(TOPIC, 1);
        session.topic(VISIBLE_TOPIC, 1);
        for (String group : List.of(GROUP, ALLOWED_GROUP)) {
            Session.await("the coordinator", () -> {
                FindCoordinatorResponseData found =
                        session.quietly(new FindCoordinatorRequestData().setCoordinatorKeys(List.of(group)), 4);
                return found.coordinators().get(0).errorCode() == 0;
            });
            var commit = new OffsetCommitRequestData().setGroupId(group);
            for (String name : List.of(TOPIC, VISIBLE_TOPIC)) {
                var topic = new OffsetCommitRequestData.OffsetCommitRequestTopic().setName(name);
                topic.partitions()
                        .add(new OffsetCommitRequestData.OffsetCommitRequestPartition().setCommittedOffset(1));
                commit.topics().add(topic);
            }
            Session.await("the commit", () -> {
                OffsetCommitResponseData committed = session.quietly(commit, 8);
                return committed.topics().get(0).partitions().get(0).errorCode() == 0;
            });
        }
        return id;
    }

    /** The APIs that we serve. */
    private static Set<Short> served(int port) {
        var served = new HashSet<Short>();
        try (var session = new Session("coverage", port)) {
            ApiVersionsResponseData versions = session.quietly(
                    new ApiVersionsRequestData().setClientSoftwareName("n").setClientSoftwareVersion("1"), 4);
            versions.apiKeys().forEach(api -> served.add(api.apiKey()));
        }
        var missing = new TreeSet<String>();
        served.forEach(key -> missing.add(ApiKeys.forId(key).name));
        ForbiddenRequests.all(Uuid.ZERO_UUID)
                .forEach(request ->
                        missing.remove(ApiKeys.forId(request.message().apiKey()).name));
        assertEquals(new TreeSet<>(), missing, "APIs without a request in ForbiddenRequests");
        return served;
    }

    /** Waits until all partitions have leaders and all groups are loaded. Kafka accepts requests a moment earlier. */
    private static void awaitStart(int port) {
        try (var session = new Session("start", port)) {
            session.awaitLeaders(VISIBLE_TOPIC, 1);
            var group = new OffsetFetchRequestData.OffsetFetchRequestGroup()
                    .setGroupId(ALLOWED_GROUP)
                    .setTopics(null);
            Session.await("the group", () -> {
                OffsetFetchResponseData found =
                        session.quietly(new OffsetFetchRequestData().setGroups(List.of(group)), 8);
                return found.groups().get(0).errorCode() == 0;
            });
        }
    }

    /** Sends each request on its own connection, because the broker closes some of them. */
    private List<String> ask(int port, Uuid topicId) {
        awaitStart(port);
        var lines = new ArrayList<String>();
        for (var request : ForbiddenRequests.all(topicId)) {
            if (!apis.contains(request.message().apiKey())) {
                continue;
            }
            for (int version : request.versions()) {
                try (var session = new Session("forbidden", port)) {
                    session.transcript().name(topicId.toString(), "id of the topic");
                    try {
                        session.call(request.message(), version);
                    } catch (IllegalStateException e) {
                        session.transcript().note(request.name() + " v" + version + ": " + e.getMessage());
                    }
                    session.transcript().lines().forEach(line -> lines.add(request.name() + " · " + masked(line)));
                }
            }
        }
        lines.add(subscribeToAll(port, topicId));
        return lines;
    }

    /**
     * Subscribes to all topics by a regular expression. The group must get only topics that the client may describe.
     */
    private static String subscribeToAll(int port, Uuid secretTopic) {
        var request = new ConsumerGroupHeartbeatRequestData()
                .setGroupId(ALLOWED_GROUP)
                .setMemberId("m")
                .setRebalanceTimeoutMs(60_000)
                .setSubscribedTopicRegex(".*")
                .setTopicPartitions(List.of());
        var topics = new HashSet<Uuid>();
        try (var session = new Session("regex", port)) {
            Session.await("an assignment", () -> {
                // Joining again returns the whole assignment each time.
                ConsumerGroupHeartbeatResponseData answer = session.quietly(request, 1);
                assertEquals(0, answer.errorCode(), answer.errorMessage());
                answer.assignment().topicPartitions().forEach(topic -> topics.add(topic.topicId()));
                return !topics.isEmpty();
            });
        }
        return "regex · " + topics.size() + " topics, the secret one among them: " + topics.contains(secretTopic);
    }

    /**
     * Kafka has no message for this error, or one that repeats the whole request, while we always explain it. The
     * leader epochs are higher because our broker was restarted.
     */
    private static String masked(String line) {
        return line.replaceAll("\"Request Request\\(.*? needs [A-Z_]+ permission.\"", "null")
                .replace("\"Cluster authorization failed.\"", "null")
                .replaceAll("\"leaderEpoch\":\\d+", "\"leaderEpoch\":*");
    }
}
