package io.barnabas.broker;

import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.controlplane.quorum.InitialVoters;
import io.barnabas.broker.format.DirectoryIdentity;
import io.barnabas.broker.testing.TestBroker;
import io.barnabas.broker.testing.TestCluster;
import io.barnabas.harness.FreePorts;
import io.barnabas.protocol.Uuid;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.admin.RaftVoterEndpoint;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Nodes join a running cluster. */
@Timeout(120)
@Tag("long")
@Tag("suite-cluster")
class GrowingClusterIT {
    private static final long DEADLINE_S = 30;

    @TempDir
    private Path home;

    @Test
    void aFourthBrokerTakesOverAPartition() throws Exception {
        try (var cluster = TestCluster.start(home, Map.of("min.insync.replicas", "2"));
                var admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()))) {
            admin.createTopics(List.of(new NewTopic("t", 1, (short) 3))).all().get(DEADLINE_S, TimeUnit.SECONDS);
            var fourth = cluster.addBroker(4);
            try (var asked = Admin.create(fourth.clientSettings());
                    var producer = new KafkaProducer<>(
                            Map.of("bootstrap.servers", fourth.bootstrapServers()),
                            new StringSerializer(),
                            new StringSerializer())) {
                assertEquals(
                        List.of(1, 2, 3, 4),
                        asked.describeCluster().nodes().get(DEADLINE_S, TimeUnit.SECONDS).stream()
                                .map(Node::id)
                                .sorted()
                                .toList());
                assertEquals(List.of(4), observers(asked));
                var partition = new TopicPartition("t", 0);
                asked.alterPartitionReassignments(
                                Map.of(partition, Optional.of(new NewPartitionReassignment(List.of(4, 1, 2)))))
                        .all()
                        .get(DEADLINE_S, TimeUnit.SECONDS);
                for (int written = 0; !isIn(asked, List.of(4, 1, 2)) || written < 100; written++) {
                    producer.send(new ProducerRecord<>("t", "v" + written)).get(DEADLINE_S, TimeUnit.SECONDS);
                }
            }
        }
    }

    @Test
    void aBrokerConnectsToAControllerThatIsNotABroker() throws Exception {
        int adminPort = FreePorts.take(1).get(0);
        var ofController = Map.of(
                "process.roles", "controller",
                "listeners", "CONTROLLER://127.0.0.1:0",
                "admin.listeners", "127.0.0.1:" + adminPort);
        try (var controller = TestBroker.start(home.resolve("controller"), ofController)) {
            awaitReady(adminPort);
            var directory = home.resolve("broker");
            var clusterId = DirectoryIdentity.clusterId(DirectoryIdentity.read(home.resolve("controller")));
            DirectoryIdentity.format(directory, clusterId, 2, Uuid.random());
            var ofBroker = Map.of(
                    "process.roles", "broker",
                    "node.id", "2",
                    "listeners", "PLAINTEXT://127.0.0.1:0",
                    "controller.quorum.voters", "",
                    "controller.quorum.bootstrap.servers",
                            "127.0.0.1:" + controller.broker().port("CONTROLLER"));
            for (int start = 1; start <= 2; start++) {
                try (var broker = TestBroker.start(directory, ofBroker);
                        var admin = Admin.create(broker.clientSettings())) {
                    admin.createTopics(List.of(new NewTopic("t" + start, 1, (short) 1)))
                            .all()
                            .get(DEADLINE_S, TimeUnit.SECONDS);
                    assertEquals(
                            start,
                            admin.listTopics()
                                    .names()
                                    .get(DEADLINE_S, TimeUnit.SECONDS)
                                    .size());
                    var topics = get(adminPort, "/api/topics");
                    assertTrue(
                            topics.body().contains("\"t" + start + "\""),
                            () -> "The controller's web page asks the broker: " + topics.body());
                }
            }
        }
    }

    private static HttpResponse<String> get(int port, String path) throws Exception {
        return HttpClient.newHttpClient()
                .send(
                        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                                .build(),
                        HttpResponse.BodyHandlers.ofString());
    }

    /** The endpoints open shortly after the node has started. */
    private static void awaitReady(int adminPort) throws Exception {
        while (true) {
            try {
                assertEquals(200, get(adminPort, "/readyz").statusCode());
                return;
            } catch (ConnectException e) {
                TimeUnit.MILLISECONDS.sleep(20);
            }
        }
    }

    /** The configuration uses controller.quorum.bootstrap.servers, so that voters can be added. */
    private Map<String, String> node(int id, List<Integer> controllerPorts) {
        return Map.of(
                "node.id",
                Integer.toString(id),
                "listeners",
                "PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:" + controllerPorts.get(id - 1),
                "controller.quorum.voters",
                "",
                "controller.quorum.bootstrap.servers",
                controllerPorts.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(",")));
    }

    private static List<Integer> voters(Admin admin) throws Exception {
        return admin.describeMetadataQuorum().quorumInfo().get(DEADLINE_S, TimeUnit.SECONDS).voters().stream()
                .map(QuorumInfo.ReplicaState::replicaId)
                .sorted()
                .toList();
    }

    private Path directory(int id) {
        return home.resolve("node-" + id);
    }

    private org.apache.kafka.common.Uuid directoryId(int id) throws Exception {
        return org.apache.kafka.common.Uuid.fromString(DirectoryIdentity.read(directory(id))
                .directoryId()
                .orElseThrow()
                .toString());
    }

    private void addVoter(Admin admin, int id, int port) throws Exception {
        admin.addRaftVoter(id, directoryId(id), Set.of(new RaftVoterEndpoint("CONTROLLER", "127.0.0.1", port)))
                .all()
                .get(DEADLINE_S, TimeUnit.SECONDS);
    }

    /** Starts a node whose directory is empty, and which joins the quorum. */
    private TestBroker join(int id, boolean joinsByItself, String clusterId, List<Integer> ports) throws Exception {
        var properties = new HashMap<>(node(id, ports));
        properties.put("process.roles", "broker,controller");
        properties.put("controller.listener.names", "CONTROLLER");
        properties.put("log.dirs", directory(id).toString());
        InitialVoters.write(BrokerConfig.of(properties), List.of());
        DirectoryIdentity.format(directory(id), clusterId, id, Uuid.random());
        properties.put("controller.quorum.auto.join.enable", Boolean.toString(joinsByItself));
        return TestBroker.start(directory(id), properties);
    }

    private static void createTopic(Admin admin, String name, int replicas) throws Exception {
        admin.createTopics(List.of(new NewTopic(name, 1, (short) replicas)))
                .all()
                .get(DEADLINE_S, TimeUnit.SECONDS);
    }

    @Test
    void aClusterGrowsFromOneNodeToThreeAndSurvivesTheLossOfTheFirst() throws Exception {
        var ports = FreePorts.take(3);
        var clusterId = Uuid.random().toString();
        DirectoryIdentity.format(directory(1), clusterId, 1, Uuid.random());
        var first = TestBroker.start(directory(1), node(1, ports));
        var second = join(2, false, clusterId, ports);
        TestBroker third = null;
        try (var admin = Admin.create(second.clientSettings())) {
            createTopic(admin, "t", 1);
            assertEquals(List.of(1), voters(admin));
            assertEquals(List.of(2), observers(admin));
            addVoter(admin, 2, ports.get(1));
            third = join(3, true, clusterId, ports);
            while (!voters(admin).equals(List.of(1, 2, 3))) {
                TimeUnit.MILLISECONDS.sleep(20);
            }
            assertEquals(List.of(), observers(admin));

            // The third node loses its disk. After the first node has stopped, the cluster needs the third node's vote.
            third.close();
            Files.move(directory(3), home.resolve("lost"));
            third = join(3, false, clusterId, ports);
            createTopic(admin, "u", 1);
            admin.removeRaftVoter(1, directoryId(1)).all().get(DEADLINE_S, TimeUnit.SECONDS);
            assertEquals(List.of(2, 3), voters(admin));
            createTopic(admin, "v", 2);
            try (var removed = Admin.create(first.clientSettings())) {
                createTopic(removed, "w", 3);
                assertEquals(
                        Set.of("t", "u", "v", "w"), removed.listTopics().names().get(DEADLINE_S, TimeUnit.SECONDS));
            }
            first.close();
            createTopic(admin, "x", 2);
        } finally {
            first.close();
            second.close();
            if (third != null) {
                third.close();
            }
        }
    }

    @Test
    void aVoterStaysIfTheOthersWouldHaveNoMajority() throws Exception {
        var ports = FreePorts.take(3);
        var clusterId = Uuid.random().toString();
        DirectoryIdentity.format(directory(1), clusterId, 1, Uuid.random());
        try (var first = TestBroker.start(directory(1), node(1, ports));
                var second = join(2, false, clusterId, ports);
                var admin = Admin.create(first.clientSettings())) {
            addVoter(admin, 2, ports.get(1));
            try (var third = join(3, false, clusterId, ports)) {
                addVoter(admin, 3, ports.get(2));
            }

            var removal = admin.removeRaftVoter(2, directoryId(2)).all();
            var refusal = assertThrows(ExecutionException.class, () -> removal.get(DEADLINE_S, TimeUnit.SECONDS));
            assertTrue(refusal.getMessage().contains("[3] do not answer"), refusal::getMessage);
            createTopic(admin, "t", 1);

            admin.removeRaftVoter(3, directoryId(3)).all().get(DEADLINE_S, TimeUnit.SECONDS);
            assertEquals(List.of(1, 2), voters(admin));
        }
    }

    /**
     * The address of the second controller is only in the metadata log. The first one must know it before there is a
     * leader, because it stops last and has the longer log.
     */
    @Test
    void aGrownClusterStartsAgainAfterAllNodesHaveStopped() throws Exception {
        var ports = FreePorts.take(2);
        var clusterId = Uuid.random().toString();
        DirectoryIdentity.format(directory(1), clusterId, 1, Uuid.random());
        try (var first = TestBroker.start(directory(1), node(1, ports));
                var second = join(2, true, clusterId, ports);
                var admin = Admin.create(second.clientSettings())) {
            while (!voters(admin).equals(List.of(1, 2))) {
                TimeUnit.MILLISECONDS.sleep(20);
            }
        }
        var bootstrap = Map.of("controller.quorum.bootstrap.servers", "127.0.0.1:" + ports.get(0));
        var starting = new CompletableFuture<TestBroker>();
        var thread = new Thread(() -> {
            try {
                starting.complete(start(1, ports, bootstrap));
            } catch (Exception e) {
                starting.completeExceptionally(e);
            }
        });
        thread.start();
        try (var second = start(2, ports, bootstrap);
                var first = starting.get(DEADLINE_S, TimeUnit.SECONDS);
                var admin = Admin.create(first.clientSettings())) {
            createTopic(admin, "u", 1);
        }
    }

    private TestBroker start(int id, List<Integer> ports, Map<String, String> changes) throws Exception {
        var properties = new HashMap<>(node(id, ports));
        properties.putAll(changes);
        return TestBroker.start(directory(id), properties);
    }

    private static boolean isIn(Admin admin, List<Integer> brokers) throws Exception {
        var partition = admin.describeTopics(List.of("t"))
                .allTopicNames()
                .get(DEADLINE_S, TimeUnit.SECONDS)
                .get("t")
                .partitions()
                .get(0);
        return partition.replicas().stream().map(Node::id).toList().equals(brokers)
                && partition.isr().size() == brokers.size();
    }

    private static List<Integer> observers(Admin admin) throws Exception {
        return admin.describeMetadataQuorum().quorumInfo().get(DEADLINE_S, TimeUnit.SECONDS).observers().stream()
                .map(QuorumInfo.ReplicaState::replicaId)
                .collect(Collectors.toList());
    }
}
