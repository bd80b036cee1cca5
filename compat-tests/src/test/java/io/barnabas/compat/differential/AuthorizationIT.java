package io.barnabas.compat.differential;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.barnabas.compat.cluster.BrokerPair;
import io.barnabas.compat.cluster.ChildBroker;
import io.barnabas.compat.cluster.Extras;
import io.barnabas.compat.cluster.KafkaAnswers;
import io.barnabas.compat.cluster.SetUp;
import io.barnabas.compat.differential.GuardedCluster.Listener;
import io.barnabas.compat.differential.GuardedRequests.Subjects;
import io.barnabas.compat.differential.Users.Rights;
import io.barnabas.compat.plugins.SamplePlugins;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static io.barnabas.compat.differential.GuardedCluster.GROUP;
import static io.barnabas.compat.differential.GuardedCluster.SECRET;
import static io.barnabas.compat.differential.GuardedCluster.TOPIC;
import static io.barnabas.compat.differential.GuardedCluster.TRANSACTION;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

/**
 * Users with different rights send every request of {@link GuardedRequests}, in every version, to a broker and to a
 * controller in a process of its own. The responses must be those of an Apache Kafka with its StandardAuthorizer.
 */
@Tag("slow")
@Timeout(300)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class AuthorizationIT {
    private static final String MISSING = "nothing";
    private static final String BY_REGEX = "subscribers";
    private static final Rights NONE = Rights.only(List.of());
    private static final Rights FEW = Rights.only(List.of(
            new Right(AclOperation.READ, ResourceType.GROUP, BY_REGEX),
            new Right(AclOperation.READ, ResourceType.GROUP, BY_REGEX + GuardedStreamsRequests.OF_STREAMS),
            new Right(AclOperation.READ, ResourceType.GROUP, GROUP),
            new Right(AclOperation.DESCRIBE, ResourceType.GROUP, SECRET + GuardedRequests.OF_CONSUMERS),
            new Right(AclOperation.DESCRIBE, ResourceType.GROUP, SECRET + GuardedStreamsRequests.OF_STREAMS),
            new Right(AclOperation.DESCRIBE, ResourceType.TOPIC, TOPIC),
            new Right(AclOperation.DESCRIBE, ResourceType.TOPIC, MISSING),
            new Right(AclOperation.DESCRIBE, ResourceType.TRANSACTIONAL_ID, TRANSACTION)));
    /** Kafka's controller advertises these APIs, but does not handle them. Ours uses the handlers of the broker. */
    private static final Set<ApiMessageType> NOT_ON_CONTROLLER =
            Set.of(ApiMessageType.DESCRIBE_USER_SCRAM_CREDENTIALS, ApiMessageType.DESCRIBE_DELEGATION_TOKEN);

    private static final Pattern REFUSAL = Pattern.compile("rrorCode\":(29|30|31|53|65)\\b");
    private static final Pattern NAME = Pattern.compile(
            String.join("|", TOPIC, GROUP, TRANSACTION, SECRET, "\"" + GuardedRequests.TOKEN_OWNER + "\""));

    private static final Map<ChildBroker, GuardedCluster> CLUSTERS = new HashMap<>();
    /** The APIs that we serve. */
    private static final Map<Listener, List<ApiMessageType>> APIS = new EnumMap<>(Listener.class);

    private static BrokerPair pair;

    @BeforeAll
    static void start(@TempDir Path home, TestInfo test) {
        var users = new Users();
        users.add(FEW);
        for (var request : GuardedRequests.about(
                new Subjects(TOPIC, GROUP, TRANSACTION, version -> TOPIC, topic -> GuardedCluster.UNKNOWN_ID))) {
            Stream.of(Listener.values())
                    .flatMap(listener -> columns(request, listener).stream())
                    .forEach(users::add);
        }
        var extras =
                Extras.NONE.withListener("PLAINTEXT", "SASL_PLAINTEXT").withListener("CONTROLLER", "SASL_PLAINTEXT");
        var settings = test.getTestClass().orElseThrow() == AuthorizerSubclassIT.class
                ? SamplePlugins.withAuthorizerSubclass(settings(users))
                : settings(users);
        pair = BrokerPair.started(
                KafkaAnswers.of(AuthorizationIT.class), home, SetUp.SEPARATE_CONTROLLER, settings, extras);
        var clusters = pair.each(broker -> new GuardedCluster(users, broker.port(), broker.controllerPort()));
        for (int i = 0; i < clusters.size(); i++) {
            CLUSTERS.put(pair.running().get(i), clusters.get(i));
        }
        Stream.of(Listener.values()).forEach(listener -> APIS.put(listener, ours().apis(listener)));
    }

    private static Map<String, String> settings(Users users) {
        return Map.ofEntries(
                Map.entry("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer"),
                Map.entry("super.users", "User:" + Users.ADMIN),
                Map.entry("sasl.enabled.mechanisms", "PLAIN"),
                Map.entry("sasl.mechanism.controller.protocol", "PLAIN"),
                Map.entry("sasl.mechanism.inter.broker.protocol", "PLAIN"),
                Map.entry("listener.name.controller.plain.sasl.jaas.config", users.jaas()),
                Map.entry("listener.name.plaintext.plain.sasl.jaas.config", users.jaas()),
                Map.entry("delegation.token.secret.key", "key"),
                Map.entry("offsets.topic.num.partitions", "1"),
                Map.entry("transaction.state.log.num.partitions", "1"),
                Map.entry("group.share.session.timeout.ms", "600000"),
                Map.entry("group.share.max.session.timeout.ms", "600000"),
                Map.entry("share.coordinator.state.topic.num.partitions", "1"),
                Map.entry("group.streams.session.timeout.ms", "600000"),
                Map.entry("group.streams.max.session.timeout.ms", "600000"),
                Map.entry("group.streams.initial.rebalance.delay.ms", "0"),
                Map.entry("group.consumer.session.timeout.ms", "600000"),
                Map.entry("group.consumer.max.session.timeout.ms", "600000"));
    }

    @AfterAll
    static void stop() {
        if (pair != null) {
            pair.close();
        }
        CLUSTERS.values().forEach(GuardedCluster::close);
        CLUSTERS.clear();
    }

    @Test
    @Order(1)
    void everyApiIsInTheTable() {
        var missing = new TreeSet<ApiMessageType>();
        APIS.values().forEach(missing::addAll);
        GuardedRequests.about(ours().ofMatrix(Listener.BROKER)).forEach(request -> missing.remove(request.api()));
        assertEquals(new TreeSet<>(), missing);
    }

    /** Ids are an exception, as in Kafka: nobody can guess them, and an unknown one has its own error. */
    @Test
    @Order(1)
    void aUserWithoutRightsCannotTellWhatExists() {
        var cluster = ours();
        var existing = new Subjects(SECRET, SECRET, SECRET, version -> SECRET, topic -> GuardedCluster.UNKNOWN_ID);
        var ofExisting = askAll(cluster, NONE, existing).stream().map(line -> line.replace(SECRET, MISSING));
        var ofMissing = askAll(cluster, NONE, cluster.named(MISSING, MISSING, MISSING));
        assertEquals("", Transcript.difference(ofMissing, ofExisting.toList()));
    }

    @Test
    @Order(1)
    void aUserWithFewRightsGetsKafkasAnswers() {
        assertAlike("few-rights", cluster -> Stream.of(
                        cluster.named(SECRET, SECRET, SECRET),
                        cluster.named(SECRET, GROUP, TRANSACTION),
                        cluster.named(TOPIC, GROUP, TRANSACTION),
                        cluster.named(MISSING, MISSING, MISSING))
                .flatMap(subjects -> askAll(cluster, FEW, subjects).stream())
                .toList());
    }

    @Test
    @Order(1)
    void aRefusedProducerWithoutAcksIsDisconnected() {
        var request = Session.produce(TOPIC, 0, 0, Session.records(Compression.NONE, "a"));
        var closed = "the broker closed the connection without a response";
        for (var cluster : CLUSTERS.values()) {
            assertEquals(closed, cluster.ask(FEW, Listener.BROKER, request, 9));
        }
    }

    @Test
    @Order(1)
    void aRegexMatchesOnlyTopicsThatTheMemberMayDescribe() {
        var join = GuardedRequests.joinConsumers(BY_REGEX).setSubscribedTopicRegex(".*");
        for (var cluster : CLUSTERS.values()) {
            var assigned = new ArrayList<>();
            Session.await("an assignment", () -> {
                ConsumerGroupHeartbeatResponseData answer =
                        cluster.session(FEW, Listener.BROKER).quietly(join, 1);
                assertEquals(0, answer.errorCode(), answer.errorMessage());
                answer.assignment().topicPartitions().forEach(topic -> assigned.add(topic.topicId()));
                return !assigned.isEmpty();
            });
            assertEquals(List.of(cluster.id(TOPIC)), assigned);
        }
    }

    @Test
    @Order(1)
    void aStreamsGroupCreatesNoTopicThatItsMemberMayNotCreate() {
        var join = GuardedStreamsRequests.join(BY_REGEX + GuardedStreamsRequests.OF_STREAMS, TOPIC);
        var changelog = new StreamsGroupHeartbeatRequestData.TopicInfo().setName(MISSING);
        join.topology().subtopologies().get(0).setStateChangelogTopics(List.of(changelog));
        for (var cluster : CLUSTERS.values()) {
            StreamsGroupHeartbeatResponseData answer =
                    cluster.session(FEW, Listener.BROKER).quietly(join, 1);
            assertEquals(
                    "Internal topics are missing: nothing; Unauthorized to CREATE on topics nothing.",
                    answer.status().get(0).statusDetail());
            cluster.session(FEW, Listener.BROKER)
                    .quietly(join.duplicate().setMemberEpoch(-1).setTopology(null), 1);
        }
    }

    /** Runs after the other tests, because its users delete what they may delete. */
    @Test
    @Order(2)
    void eachApiNeedsExactlyTheRightsThatItNeedsInKafka() throws IOException {
        var flaws = new ConcurrentSkipListSet<String>();
        assertAlike("exact-rights", cluster -> {
            var lines = new ArrayList<String>();
            for (var listener : Listener.values()) {
                for (var request : requests(cluster.ofMatrix(listener), listener)) {
                    request.versions()
                            .forEach(version -> lines.addAll(row(cluster, listener, request, version, flaws)));
                }
            }
            return lines;
        });
        assertEquals("", String.join("\n", flaws));
        assertFalse(Files.readString(pair.peer().output()).contains("failed unexpectedly"));
    }

    /** No right; each needed right withdrawn; exactly the needed rights; and everything, but a needed right denied. */
    private static List<Rights> columns(GuardedRequest request, Listener listener) {
        var needed = request.rights(listener == Listener.CONTROLLER);
        var withdrawn = needed.stream()
                .map(lost -> Rights.only(
                        needed.stream().filter(right -> !right.equals(lost)).toList()));
        return Stream.of(
                        Stream.of(NONE),
                        withdrawn,
                        Stream.of(Rights.only(needed)),
                        needed.stream().map(Rights::allBut))
                .flatMap(Function.identity())
                .distinct()
                .toList();
    }

    /** @param flaws gets what is wrong even if Kafka agrees */
    private static List<String> row(
            GuardedCluster cluster, Listener listener, GuardedRequest request, int version, Set<String> flaws) {
        var needed = request.rights(listener == Listener.CONTROLLER);
        var lines = new ArrayList<String>();
        var withLess = new ArrayList<String>();
        for (var rights : columns(request, listener)) {
            var answer = cluster.ask(rights, listener, request.message(version), version);
            var line = line(listener, request, version, rights, answer);
            lines.add(line);
            // Rights on the cluster show the names of all topics or groups in some responses.
            if (answer.contains(SECRET)
                    && rights.allowed().stream().noneMatch(right -> right.type() == ResourceType.CLUSTER)) {
                flaws.add("Reveals a hidden name: " + line);
            }
            if (!rights.equals(Rights.only(needed))) {
                withLess.add(outline(answer));
            } else if (!needed.isEmpty() && (isRefusal(answer) || withLess.contains(outline(answer)))) {
                flaws.add("Needs other rights: " + line);
            }
        }
        return lines;
    }

    private static List<String> askAll(GuardedCluster cluster, Rights rights, Subjects subjects) {
        var lines = new ArrayList<String>();
        for (var listener : Listener.values()) {
            for (var request : requests(subjects, listener)) {
                for (int version : request.versions()) {
                    var answer = cluster.ask(rights, listener, request.message(version), version);
                    lines.add(line(listener, request, version, rights, answer));
                }
            }
        }
        return lines;
    }

    private static List<GuardedRequest> requests(Subjects subjects, Listener listener) {
        return GuardedRequests.about(subjects).stream()
                .filter(request -> listener == Listener.BROKER || !NOT_ON_CONTROLLER.contains(request.api()))
                .filter(request -> APIS.get(listener).contains(request.api()))
                .toList();
    }

    /** Refusals are compared in full. A user who may do almost everything sees internal topics, in Kafka's own order. */
    private static String line(Listener listener, GuardedRequest request, int version, Rights rights, String answer) {
        if (request.api() == ApiMessageType.ALTER_SHARE_GROUP_OFFSETS) {
            // Kafka reveals the id of a topic that it refuses.
            answer = answer.replaceAll("\"topicId\":\"[^\"]*\"", "");
        }
        boolean isRough =
                !isRefusal(answer) && (request.isRough() || !rights.denied().isEmpty());
        return listener + " " + request.api() + " v" + version + ", " + request.name() + " with " + rights + ":"
                + (isRough ? outline(answer) : masked(answer));
    }

    private static boolean isRefusal(String answer) {
        return REFUSAL.matcher(answer).find();
    }

    /** Whether a response refuses anything, and the resources that it names. */
    private static String outline(String answer) {
        return (isRefusal(answer) ? "refused " : "allowed ")
                + NAME.matcher(answer)
                        .results()
                        .map(MatchResult::group)
                        .distinct()
                        .sorted()
                        .toList();
    }

    /** Kafka has no message for CLUSTER_AUTHORIZATION_FAILED, or one that repeats the whole request. */
    private static String masked(String answer) {
        return answer.replaceAll("\"Request Request\\(.*? needs [A-Z_]+ permission.\"", "null")
                .replace("\"Cluster authorization failed.\"", "null")
                .replaceAll("\"producerId\":\\d+", "\"producerId\":*");
    }

    private static GuardedCluster ours() {
        return CLUSTERS.get(pair.peer());
    }

    private static void assertAlike(String name, Function<GuardedCluster, List<String>> scenario) {
        var results = pair.play(name, broker -> scenario.apply(CLUSTERS.get(broker)));
        System.out.println("Compared " + results.kafka().size() + " responses");
        assertEquals("", Transcript.difference(results));
    }
}
