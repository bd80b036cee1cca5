package io.barnabas.compat.differential;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

import io.barnabas.compat.cluster.BrokerPair;
import io.barnabas.compat.cluster.ChildBroker;
import io.barnabas.compat.cluster.Extras;
import io.barnabas.compat.cluster.SetUp;
import io.barnabas.storage.testing.Wait;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Apache Kafka and Barnabas throttle the same clients, with the same errors and throttle times. The windows last an
 * hour and the quotas are tiny, so that the time between two requests hardly matters. The controller is another node.
 */
@Tag("slow")
@Timeout(240)
class QuotasIT {
    private static final String PRODUCE = "producer_byte_rate";
    private static final String FETCH = "consumer_byte_rate";
    private static final String MUTATIONS = "controller_mutation_rate";
    private static final String CLIENTS = "CLIENTS";
    /** Stands for the default entity. */
    private static final String ANY = "<default>";

    private static final String USER = "ANONYMOUS";
    private static final int WINDOW_S = 3_600;
    private static final Pattern THROTTLE = Pattern.compile("throttleTimeMs=(\\d+)");
    /** The texts of other errors are compared elsewhere. */
    private static final Pattern ERRORS = Pattern.compile("errorCode=89, errorMessage=[^,)]*|errorCode=-?\\d+");

    private static final AtomicInteger PROBES = new AtomicInteger();

    @TempDir
    private static Path home;

    private static BrokerPair brokers;

    @BeforeAll
    static void start() {
        var settings = Map.of(
                "quota.window.num",
                "2",
                "quota.window.size.seconds",
                Integer.toString(WINDOW_S),
                "controller.quota.window.num",
                "2",
                "controller.quota.window.size.seconds",
                Integer.toString(WINDOW_S));
        brokers = BrokerPair.started(
                home, SetUp.SEPARATE_CONTROLLER, settings, Extras.NONE.withListener(CLIENTS, "PLAINTEXT"));
    }

    @AfterAll
    static void stop() {
        brokers.close();
    }

    @Test
    void producers() {
        alike(node -> {
            node.createTopic("produced");
            for (int version : new int[] {3, 5, 6, 12}) {
                node.set(client("produce-" + version), PRODUCE, 1.0);
                node.note("produce-" + version, produce("produced", 10_000), version);
            }
            node.set(client("within"), PRODUCE, 10.0);
            node.note("within", produce("produced", 10_000), 12);
            node.note("without", produce("produced", 100_000), 12);
            node.set(client("refused"), PRODUCE, 1.0);
            node.note("refused", produce("missing", 10_000), 12);
        });
    }

    /** Each request exceeds every quota by far, so that its throttle time tells which one applies. */
    @Test
    void precedence() {
        var entities = List.of(
                Map.of("user", USER, "client-id", "ranked"),
                Map.of("user", USER, "client-id", ANY),
                Map.of("user", USER),
                Map.of("user", ANY, "client-id", "ranked"),
                Map.of("user", ANY, "client-id", ANY),
                Map.of("user", ANY),
                client("ranked"),
                client(ANY));
        alike(node -> {
            node.createTopic("ranked");
            node.call("writer", produce("ranked", 500_000), 12);
            for (int rank = 0; rank < entities.size(); rank++) {
                node.set(entities.get(rank), FETCH, rank + 1.0);
            }
            for (var entity : entities) {
                for (var clientId : List.of("ranked", "other", "")) {
                    node.note(clientId, fetch("ranked", 0), 12);
                }
                node.set(entity, FETCH, null);
            }
        });
    }

    @Test
    void consumers() {
        alike(node -> {
            node.createTopic("fetched");
            for (int i = 0; i < 3; i++) {
                node.call("writer", produce("fetched", 30_000), 12);
            }
            for (int version : new int[] {4, 7, 8, 12}) {
                var clientId = "fetch-" + version;
                node.set(client(clientId), FETCH, 10.0);
                node.note(clientId, fetch("fetched", 0), version);
                node.note(clientId, fetch("fetched", 1), version);
            }
            node.set(client("session"), FETCH, 10.0);
            int id = ((FetchResponseData)
                            node.note("session", fetch("fetched", 0).setSessionEpoch(0), 12))
                    .sessionId();
            node.note("session", fetch("fetched", 1).setSessionId(id).setSessionEpoch(1), 12);
            node.note("session", fetch("fetched", 1).setSessionEpoch(0), 12);
            node.set(client("session"), FETCH, null);
            node.note("session", new FetchRequestData().setSessionId(id).setSessionEpoch(2), 12);
        });
    }

    @Test
    void requestTime() {
        alike(node -> {
            node.createTopic("timed");
            var requests = Map.of(
                    "a-metadata", new MetadataRequestData().setTopics(List.of()),
                    "b-produce", produce("timed", 10),
                    "c-follower", fetch("timed", 0).setReplicaId(7));
            requests.keySet().stream().sorted().forEach(clientId -> {
                node.set(client(clientId), "request_percentage", 1e-12);
                node.note(clientId, requests.get(clientId), 12);
            });
        });
    }

    /** The bucket holds 7.2 partitions. */
    @Test
    void mutations() {
        alike(node -> {
            for (var clientId : List.of("new", "old-1", "old-2", "old-3", "validating", "automatic")) {
                node.set(client(clientId), MUTATIONS, 0.001);
            }
            node.note("new", create(8, "first"), 6);
            node.note("new", create(1, "second", "first", "in valid"), 7);
            node.note("new", grow("first", 9), 3);
            node.note("new", delete("first"), 5);
            node.note("validating", create(8, "a").setValidateOnly(true), 7);
            node.note("validating", create(1, "a"), 7);

            node.note("old-1", create(4, "old-a", "old-b"), 5);
            node.note("old-2", grow("old-a", 13), 2);
            node.note("old-3", delete("old-a"), 4);

            node.call("automatic", create(7, "nearly-all"), 7);
            Wait.until(() -> node.exists("automatic", "created-automatically"));
            node.exists("automatic", "refused-automatically");
            node.note("automatic", create(1, "too-many"), 7);
            node.note("free", create(1, "refused-automatically"), 7);
        });
    }

    @Test
    void connectionsOfAddresses() {
        alike(node -> {
            node.configure("max.connections.per.ip.overrides", "127.0.0.2:2,127.0.0.3:0");
            Wait.until(() -> node.served("127.0.0.3", 1) == 0);
            node.lines.add("limited: " + node.served("127.0.0.2", 4));
            node.lines.add("others: " + node.served("127.0.0.4", 4));
            Wait.until(() -> node.served("127.0.0.2", 1) == 1);
            node.configure("max.connections.per.ip.overrides", "");
            Wait.until(() -> node.served("127.0.0.3", 3) == 3);

            node.configure("max.connections.per.ip", "0");
            node.configure("max.connections.per.ip.overrides", "10.0.0.0/8:5");
            node.configure("max.connections.per.ip.overrides", "10.0.0.1");
        });
    }

    private static void alike(Consumer<Node> steps) {
        List<Node> nodes = brokers.both(broker -> {
            try (var admin = Admin.create(Map.of("bootstrap.servers", broker.bootstrapServers()))) {
                var node = new Node(broker, admin);
                steps.accept(node);
                return node;
            }
        });
        var kafka = nodes.get(0);
        var ours = nodes.get(1);
        assertEquals("", Transcript.difference(kafka.lines, ours.lines));
        for (int i = 0; i < kafka.throttleTimes.size(); i++) {
            long apartMs = Math.abs(kafka.throttleTimes.get(i) - ours.throttleTimes.get(i));
            assertTrue(
                    apartMs <= Math.max(kafka.lastedMs(), ours.lastedMs()),
                    kafka.throttleTimes + " in Kafka, but " + ours.throttleTimes);
        }
    }

    /** One of the brokers, and what it has answered. */
    private static final class Node {
        final List<String> lines = new ArrayList<>();
        final List<Long> throttleTimes = new ArrayList<>();
        private final long beganNs = System.nanoTime();
        private final ChildBroker broker;
        private final Admin admin;

        Node(ChildBroker broker, Admin admin) {
            this.broker = broker;
            this.admin = admin;
        }

        /** A throttle time shrinks by the time that has passed since the quota was first used. */
        long lastedMs() {
            return (System.nanoTime() - beganNs) / 1_000_000;
        }

        /** Uses a new connection, because the last one may be paused. */
        ApiMessage call(String clientId, ApiMessage request, int version) {
            try (var connection = new Connection(broker.port())) {
                connection.sendFrame(Connection.frame(request, (short) version, 1, clientId));
                return connection.receive(request.apiKey(), (short) version, 1);
            }
        }

        ApiMessage note(String clientId, ApiMessage request, int version) {
            var response = call(clientId, request, version);
            long throttleMs = Long.parseLong(THROTTLE.matcher(response.toString())
                    .results()
                    .findFirst()
                    .orElseThrow()
                    .group(1));
            throttleTimes.add(throttleMs);
            lines.add(clientId + ", " + request.getClass().getSimpleName() + " v" + version
                    + (throttleMs > 0 ? ": throttled " : ": ") + summary(response));
            return response;
        }

        void createTopic(String name) {
            call("writer", create(1, name), 7);
            Wait.until(() -> ((FetchResponseData) call("writer", fetch(name, 0), 12))
                            .responses()
                            .get(0)
                            .partitions()
                            .get(0)
                            .errorCode()
                    == 0);
        }

        boolean exists(String clientId, String topic) {
            var request = new MetadataRequestData()
                    .setAllowAutoTopicCreation(true)
                    .setTopics(List.of(new MetadataRequestData.MetadataRequestTopic().setName(topic)));
            return ((MetadataResponseData) call(clientId, request, 12))
                            .topics()
                            .find(topic)
                            .errorCode()
                    == 0;
        }

        /** Sets a quota, or removes it for null. Returns when the broker and the controller apply it. */
        void set(Map<String, String> names, String key, Double limit) {
            alter(names, key, limit);
            // Changes take effect in order, so a later one that shows proves this one.
            var probe = "probe-" + PROBES.incrementAndGet();
            alter(client(probe), PRODUCE, 1.0);
            Wait.until(() -> ((ProduceResponseData) call(probe, produce("missing", 10_000), 12)).throttleTimeMs() > 0);
        }

        private void alter(Map<String, String> names, String key, Double limit) {
            var entity = new HashMap<>(names);
            entity.replaceAll((type, name) -> name.equals(ANY) ? null : name);
            var change = new ClientQuotaAlteration(
                    new ClientQuotaEntity(entity), List.of(new ClientQuotaAlteration.Op(key, limit)));
            assertEquals(
                    "done", outcome(admin.alterClientQuotas(List.of(change)).all()));
        }

        void configure(String key, String value) {
            var change = new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
            var resource = new ConfigResource(ConfigResource.Type.BROKER, "1");
            lines.add(key + "=" + value + ": "
                    + outcome(admin.incrementalAlterConfigs(Map.of(resource, List.of(change)))
                            .all()));
        }

        /** Opens connections from a loopback address, and returns how many of them are served at the same time. */
        int served(String address, int connections) {
            var sockets = new ArrayList<Socket>();
            int served = 0;
            try {
                for (int i = 0; i < connections; i++) {
                    var socket = new Socket(
                            InetAddress.getLoopbackAddress(), broker.port(CLIENTS), InetAddress.getByName(address), 0);
                    sockets.add(socket);
                    served += isServed(socket) ? 1 : 0;
                }
                for (var socket : sockets) {
                    socket.close();
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return served;
        }
    }

    private static boolean isServed(Socket socket) throws IOException {
        try {
            socket.setSoTimeout(30_000);
            socket.getOutputStream()
                    .write(Connection.frame(new ApiVersionsRequestData(), (short) 0, 1, "app")
                            .array());
            return socket.getInputStream().read() >= 0;
        } catch (SocketException reset) {
            return false;
        }
    }

    private static String outcome(KafkaFuture<Void> result) {
        try {
            result.get();
            return "done";
        } catch (ExecutionException e) {
            return e.getCause().getClass().getSimpleName();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    /** The errors of a response, and the sizes of its records. */
    private static String summary(ApiMessage response) {
        if (response instanceof FetchResponseData fetched) {
            return "error " + fetched.errorCode() + (fetched.sessionId() == 0 ? ", " : ", in a session, ")
                    + fetched.responses().stream()
                            .flatMap(topic -> topic.partitions().stream())
                            .map(part -> part.errorCode() + "/" + part.records().sizeInBytes())
                            .toList();
        }
        return ERRORS.matcher(response.toString())
                .results()
                .map(MatchResult::group)
                .sorted()
                .toList()
                .toString();
    }

    private static Map<String, String> client(String id) {
        return Map.of("client-id", id);
    }

    private static ProduceRequestData produce(String topic, int bytes) {
        var records = MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[bytes]));
        var request = new ProduceRequestData().setAcks((short) 1).setTimeoutMs(30_000);
        request.topicData()
                .add(new ProduceRequestData.TopicProduceData()
                        .setName(topic)
                        .setPartitionData(List.of(new ProduceRequestData.PartitionProduceData().setRecords(records))));
        return request;
    }

    /** Asks for one batch. */
    private static FetchRequestData fetch(String topic, long offset) {
        var partition =
                new FetchRequestData.FetchPartition().setFetchOffset(offset).setPartitionMaxBytes(1);
        return new FetchRequestData()
                .setTopics(List.of(
                        new FetchRequestData.FetchTopic().setTopic(topic).setPartitions(List.of(partition))));
    }

    private static CreateTopicsRequestData create(int partitions, String... topics) {
        var request = new CreateTopicsRequestData().setTimeoutMs(30_000);
        for (var topic : topics) {
            request.topics()
                    .add(new CreateTopicsRequestData.CreatableTopic()
                            .setName(topic)
                            .setNumPartitions(partitions)
                            .setReplicationFactor((short) 1));
        }
        return request;
    }

    private static CreatePartitionsRequestData grow(String topic, int partitions) {
        var request = new CreatePartitionsRequestData().setTimeoutMs(30_000);
        request.topics()
                .add(new CreatePartitionsRequestData.CreatePartitionsTopic()
                        .setName(topic)
                        .setCount(partitions)
                        .setAssignments(null));
        return request;
    }

    private static DeleteTopicsRequestData delete(String topic) {
        return new DeleteTopicsRequestData().setTimeoutMs(30_000).setTopicNames(List.of(topic));
    }
}
