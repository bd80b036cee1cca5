package io.barnabas.broker;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

import io.barnabas.broker.controlplane.quorum.FirstQuorum;
import io.barnabas.broker.testing.CapturedLog;
import io.barnabas.broker.testing.ClusterPlan;
import io.barnabas.broker.testing.RawClient;
import io.barnabas.broker.testing.TestCluster;
import io.barnabas.metadata.quorum.JRaftQuorum;
import io.barnabas.protocol.message.DescribeClusterResponse.DescribeClusterBroker;
import io.barnabas.protocol.message.MetadataRequest;
import io.barnabas.protocol.message.MetadataResponse;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static io.barnabas.storage.testing.Wait.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

/** Somebody changes {@code controller.quorum.voters} of a cluster, as charts do when they scale it. */
@Tag("long")
@Tag("suite-cluster")
class ChangedVotersIT {
    private static final long DEADLINE_S = 60;

    @TempDir
    Path home;

    /** With this timeout, new nodes would have elected a leader by the time that they warn. */
    private static Map<String, String> fixed(TestCluster nodes, Integer... ids) {
        var voters = nodes.plan().voters(List.of(ids));
        return Map.of("controller.quorum.voters", voters, "controller.quorum.fetch.timeout.ms", "1000");
    }

    private static Map<String, String> changing(TestCluster nodes) {
        return Map.of(
                "controller.quorum.voters", "",
                "controller.quorum.bootstrap.servers",
                        nodes.plan().voters(List.of(1, 2, 3)).replaceAll("[0-9]+@", ""),
                "controller.quorum.auto.join.enable", "true");
    }

    @Test
    void newNodesThatAreAMajorityFoundNoSecondQuorumAndCanGetVotesLater() throws Exception {
        try (var nodes = new TestCluster(new ClusterPlan(home).combined(1, 2, 3));
                var ofNew = CapturedLog.of(FirstQuorum.class.getName());
                var ofOld = CapturedLog.of(JRaftQuorum.class.getName())) {
            nodes.launch(1, fixed(nodes, 1));
            create(nodes, 1, "old", 1);
            nodes.stop(1);

            nodes.launch(2, fixed(nodes, 1, 2, 3));
            nodes.launch(3, fixed(nodes, 1, 2, 3));
            await(
                    "both say what they wait for",
                    () -> ofNew.lines("waits for node 1").size() == 2);
            assertEquals(-1, nodes.controllers(2).controllerId());
            assertEquals(-1, nodes.controllers(3).controllerId());

            nodes.launch(1, fixed(nodes, 1, 2, 3));
            nodes.node(2);
            create(nodes, 3, "new", 3);
            assertEquals(Set.of("old", "new"), topics(nodes, 3));
            assertEquals(List.of(1), voters(nodes, 1));
            assertEquals(2, ofNew.lines("add-controller").size());
            assertFalse(ofOld.lines("continues with the voters [1]").isEmpty());

            // The remedy that the warnings name. A new node goes first, because it has no log that names the voters.
            for (int id : List.of(2, 1, 3)) {
                nodes.stop(id);
                nodes.launch(id, changing(nodes));
                assertEquals(Set.of("old", "new"), topics(nodes, id));
            }
            await("all are voters", () -> voters(nodes, 1).equals(List.of(1, 2, 3)));
        }
    }

    @Test
    void threeFixedVotersSurviveAShorterListAndBecomeChangingOnes() throws Exception {
        try (var nodes = new TestCluster(new ClusterPlan(home).combined(1, 2, 3))) {
            for (int id = 1; id <= 3; id++) {
                nodes.launch(id, fixed(nodes, 1, 2, 3));
            }
            nodes.node(2);
            nodes.node(3);
            create(nodes, 1, "old", 3);

            nodes.stop(1);
            nodes.launch(1, fixed(nodes, 1, 2));
            assertEquals(Set.of("old"), topics(nodes, 1));

            for (int id = 1; id <= 3; id++) {
                nodes.stop(id);
                nodes.launch(id, changing(nodes));
                create(nodes, id, "by-" + id, 3);
            }
            await("all have registered an address", () -> voters(nodes, 1).equals(List.of(1, 2, 3)));
        }
    }

    private static void create(TestCluster nodes, int id, String topic, int replicas) throws Exception {
        try (var admin = Admin.create(nodes.node(id).clientSettings())) {
            admin.createTopics(List.of(new NewTopic(topic, 1, (short) replicas)))
                    .all()
                    .get(DEADLINE_S, TimeUnit.SECONDS);
            await("the topic is known", () -> admin.listTopics().names().get().contains(topic));
        }
    }

    private static Set<String> topics(TestCluster nodes, int id) throws Exception {
        try (var client = new RawClient(nodes.node(id).port())) {
            return client.call(new MetadataRequest().topics(null), 12, MetadataResponse.class).topics().stream()
                    .map(MetadataResponse.MetadataResponseTopic::name)
                    .collect(Collectors.toSet());
        }
    }

    private static List<Integer> voters(TestCluster nodes, int id) throws Exception {
        return nodes.controllers(id).brokers().stream()
                .map(DescribeClusterBroker::brokerId)
                .toList();
    }
}
