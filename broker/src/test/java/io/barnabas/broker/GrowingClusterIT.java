package io.barnabas.broker;

import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

import io.barnabas.broker.controlplane.quorum.InitialVoters;
import io.barnabas.broker.format.DirectoryIdentity;
import io.barnabas.broker.testing.ClusterPlan;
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

    /** Starts the first node as the only voter of a quorum to which the others can be added. */
    private TestCluster firstOf(int... ids) throws Exception {
        var cluster = new TestCluster(
                new ClusterPlan(home).combined(ids).dynamicQuorum().changingBrokerPorts());
        cluster.start(1);
        return cluster;
    }

    private static List<Integer> voters(Admin admin) throws Exception {
        return admin.describeMetadataQuorum().quorumInfo().get(DEADLINE_S, TimeUnit.SECONDS).voters().stream()
                .map(QuorumInfo.ReplicaState::replicaId)
                .sorted()
                .toList();
    }

    private static org.apache.kafka.common.Uuid directoryId(TestCluster cluster, int id) throws Exception {
        return org.apache.kafka.common.Uuid.fromString(DirectoryIdentity.read(cluster.directory(id))
                .directoryId()
                .orElseThrow()
                .toString());
    }

    private static void addVoter(Admin admin, TestCluster cluster, int id) throws Exception {
        var endpoint =
                new RaftVoterEndpoint("CONTROLLER", "127.0.0.1", cluster.plan().controllerPort(id));
        admin.addRaftVoter(id, directoryId(cluster, id), Set.of(endpoint)).all().get(DEADLINE_S, TimeUnit.SECONDS);
    }

    /** Starts a node whose directory is empty, and which joins the quorum. */
    private static TestBroker join(TestCluster cluster, int id, boolean joinsByItself) throws Exception {
        InitialVoters.write(cluster.config(id), List.of());
        return cluster.start(id, Map.of("controller.quorum.auto.join.enable", Boolean.toString(joinsByItself)));
    }

    private static void createTopic(Admin admin, String name, int replicas) throws Exception {
        admin.createTopics(List.of(new NewTopic(name, 1, (short) replicas)))
                .all()
                .get(DEADLINE_S, TimeUnit.SECONDS);
    }

    @Test
    void aClusterGrowsFromOneNodeToThreeAndSurvivesTheLossOfTheFirst() throws Exception {
        try (var cluster = firstOf(1, 2, 3);
                var admin = Admin.create(join(cluster, 2, false).clientSettings())) {
            createTopic(admin, "t", 1);
            assertEquals(List.of(1), voters(admin));
            assertEquals(List.of(2), observers(admin));
            addVoter(admin, cluster, 2);
            join(cluster, 3, true);
            while (!voters(admin).equals(List.of(1, 2, 3))) {
                TimeUnit.MILLISECONDS.sleep(20);
            }
            assertEquals(List.of(), observers(admin));

            // The third node loses its disk. After the first node has stopped, the cluster needs the third node's vote.
            cluster.stop(3);
            cluster.replaceFirstDisk(3);
            join(cluster, 3, false);
            createTopic(admin, "u", 1);
            admin.removeRaftVoter(1, directoryId(cluster, 1)).all().get(DEADLINE_S, TimeUnit.SECONDS);
            assertEquals(List.of(2, 3), voters(admin));
            createTopic(admin, "v", 2);
            try (var removed = Admin.create(cluster.node(1).clientSettings())) {
                createTopic(removed, "w", 3);
                assertEquals(
                        Set.of("t", "u", "v", "w"), removed.listTopics().names().get(DEADLINE_S, TimeUnit.SECONDS));
            }
            cluster.stop(1);
            createTopic(admin, "x", 2);
        }
    }

    @Test
    void aVoterStaysIfTheOthersWouldHaveNoMajority() throws Exception {
        try (var cluster = firstOf(1, 2, 3);
                var admin = Admin.create(cluster.node(1).clientSettings())) {
            join(cluster, 2, false);
            addVoter(admin, cluster, 2);
            join(cluster, 3, false);
            addVoter(admin, cluster, 3);
            cluster.stop(3);

            var removal = admin.removeRaftVoter(2, directoryId(cluster, 2)).all();
            var refusal = assertThrows(ExecutionException.class, () -> removal.get(DEADLINE_S, TimeUnit.SECONDS));
            assertTrue(refusal.getMessage().contains("[3] do not answer"), refusal::getMessage);
            createTopic(admin, "t", 1);

            admin.removeRaftVoter(3, directoryId(cluster, 3)).all().get(DEADLINE_S, TimeUnit.SECONDS);
            assertEquals(List.of(1, 2), voters(admin));
        }
    }

    /**
     * The address of the second controller is only in the metadata log. The first one must know it before there is a
     * leader, because it stops last and has the longer log.
     */
    @Test
    void aGrownClusterStartsAgainAfterAllNodesHaveStopped() throws Exception {
        try (var cluster = firstOf(1, 2)) {
            try (var admin = Admin.create(join(cluster, 2, true).clientSettings())) {
                while (!voters(admin).equals(List.of(1, 2))) {
                    TimeUnit.MILLISECONDS.sleep(20);
                }
            }
            cluster.stop(2, 1);
            cluster.plan()
                    .set("controller.quorum.bootstrap.servers", cluster.plan().address(1, "CONTROLLER"));
            cluster.startAll();
            try (var admin = Admin.create(cluster.node(1).clientSettings())) {
                createTopic(admin, "u", 1);
            }
        }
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
