package io.barnabas.compat.differential;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.barnabas.compat.differential.GuardedRequests.Subjects;
import io.barnabas.compat.differential.Users.Rights;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiMessage;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** One product with the users, ACLs, topics, groups and transactions of {@link AuthorizationIT}. */
final class GuardedCluster implements AutoCloseable {
    /** The users of the matrix have rights to these. */
    static final String TOPIC = "orders";

    static final String GROUP = "readers";
    static final String TRANSACTION = "payments";
    /** The name of a topic, a group and a transactional id to which no user has a right. */
    static final String SECRET = "canary";

    static final Uuid UNKNOWN_ID = new Uuid(7, 7);

    private final Users users;
    private final Map<Listener, Integer> ports;
    private final Map<String, Uuid> ids = new HashMap<>();
    private final Map<List<Object>, Session> sessions = new HashMap<>();

    enum Listener {
        BROKER,
        CONTROLLER
    }

    GuardedCluster(Users users, int brokerPort, int controllerPort) {
        this.users = users;
        ports = Map.of(Listener.BROKER, brokerPort, Listener.CONTROLLER, controllerPort);
        var admin = session(Users.ADMIN, Listener.BROKER);
        Stream.concat(Stream.of(TOPIC, SECRET), Stream.of(Listener.values()).flatMap(listener -> IntStream.rangeClosed(
                                0, 6)
                        .mapToObj(version -> doomed(listener, version))))
                .forEach(topic -> ids.put(topic, admin.topic(topic, 1)));
        for (var group : List.of(GROUP, SECRET)) {
            commit(admin, group, TOPIC);
            commit(admin, group, SECRET);
        }
        join(admin, GROUP + GuardedRequests.OF_CONSUMERS, TOPIC);
        join(admin, SECRET + GuardedRequests.OF_CONSUMERS, SECRET);
        Session.await("an assignment in a share group", () -> {
            ShareGroupHeartbeatResponseData answer = admin.quietly(GuardedShareGroups.join(GROUP, TOPIC), 1);
            return answer.assignment() != null
                    && !answer.assignment().topicPartitions().isEmpty();
        });
        admin.quietly(GuardedStreamsRequests.join(GROUP + GuardedStreamsRequests.OF_STREAMS, TOPIC), 1);
        admin.quietly(GuardedStreamsRequests.join(SECRET + GuardedStreamsRequests.OF_STREAMS, SECRET), 1);
        begin(admin, TRANSACTION);
        begin(admin, SECRET);
        admin.quietly(GuardedRequests.createToken(GuardedRequests.TOKEN_OWNER), 3);
        createAcls(admin);
    }

    private static String doomed(Listener listener, int version) {
        return GuardedRequests.DOOMED + listener + version;
    }

    private void commit(Session admin, String group, String topic) {
        Session.await("a commit", () -> {
            admin.quietly(GuardedRequests.find(4, group), 4);
            OffsetCommitResponseData answer = admin.quietly(GuardedRequests.commit(group, topic, id(topic)), 8);
            return answer.topics().get(0).partitions().get(0).errorCode() == 0;
        });
    }

    private static void join(Session admin, String group, String topic) {
        Session.await("an assignment", () -> {
            ConsumerGroupHeartbeatResponseData answer =
                    admin.quietly(GuardedRequests.joinConsumers(group).setSubscribedTopicNames(List.of(topic)), 1);
            return answer.assignment() != null
                    && !answer.assignment().topicPartitions().isEmpty();
        });
    }

    private static void begin(Session admin, String transaction) {
        Session.await("a producer id", () -> {
            admin.quietly(GuardedRequests.find(4, transaction).setKeyType((byte) 1), 4);
            InitProducerIdResponseData answer = admin.quietly(GuardedRequests.initProducer(transaction), 4);
            return answer.errorCode() == 0;
        });
    }

    private void createAcls(Session admin) {
        var acls = users.acls();
        CreateAclsResponseData created = admin.quietly(new CreateAclsRequestData().setCreations(acls), 3);
        created.results().forEach(result -> assertEquals(0, result.errorCode(), result.errorMessage()));
        byte any = 1;
        var all = new DescribeAclsRequestData()
                .setResourceNameFilter(null)
                .setPrincipalFilter(null)
                .setHostFilter(null)
                .setResourceTypeFilter(any)
                .setPatternTypeFilter(any)
                .setOperation(any)
                .setPermissionType(any);
        for (var listener : Listener.values()) {
            Session.await("the ACLs", () -> {
                DescribeAclsResponseData found = session(Users.ADMIN, listener).quietly(all, 3);
                return found.resources().stream()
                                .mapToInt(resource -> resource.acls().size())
                                .sum()
                        == acls.size();
            });
        }
    }

    Uuid id(String topic) {
        return ids.getOrDefault(topic, UNKNOWN_ID);
    }

    /** The resources to which the users of the matrix have rights. */
    Subjects ofMatrix(Listener listener) {
        return new Subjects(TOPIC, GROUP, TRANSACTION, version -> doomed(listener, version), this::id);
    }

    Subjects named(String topic, String group, String transaction) {
        return new Subjects(topic, group, transaction, version -> topic, this::id);
    }

    /** The APIs of Kafka that a listener serves. */
    List<ApiMessageType> apis(Listener listener) {
        ApiVersionsResponseData answer = session(Users.ADMIN, listener).quietly(new ApiVersionsRequestData(), 0);
        var apis = new ArrayList<>(List.of(ApiMessageType.values()));
        apis.removeIf(api -> answer.apiKeys().find(api.apiKey()) == null);
        return apis;
    }

    Session session(Rights rights, Listener listener) {
        return session(users.with(rights), listener);
    }

    Session session(String user, Listener listener) {
        return sessions.computeIfAbsent(List.of(user, listener), key -> Users.logIn(user, ports.get(listener)));
    }

    /** Returns the response as text, in which ids are replaced by the names of their topics. */
    String ask(Rights rights, Listener listener, ApiMessage request, int version) {
        var transcript = new Transcript();
        ids.forEach((topic, id) -> transcript.name(id.toString(), "id of " + topic));
        try {
            ApiMessage response = session(rights, listener).quietly(request, version);
            transcript.add("", response, (short) version);
            return String.join("\n", transcript.lines());
        } catch (IllegalStateException closed) {
            sessions.remove(List.<Object>of(users.with(rights), listener)).close();
            return closed.getMessage();
        }
    }

    @Override
    public void close() {
        sessions.values().forEach(Session::close);
    }
}
