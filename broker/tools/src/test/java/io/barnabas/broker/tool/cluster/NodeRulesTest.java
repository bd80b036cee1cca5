package io.barnabas.broker.tool.cluster;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

import io.barnabas.broker.format.Release;
import io.barnabas.broker.planner.BrokerState;
import io.barnabas.broker.planner.ClusterLayout;
import io.barnabas.broker.planner.PartitionState;
import io.barnabas.metadata.image.BarnabasVersion;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.ApiVersionsResponse;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Who gets a vote, who may leave, and who holds up an upgrade. */
class NodeRulesTest {
    private static final List<Integer> ALL = List.of(1, 2, 3);

    private static ClusterMembers members(boolean isFixed, List<Integer> voters, List<Integer> silent) {
        var byId = new TreeMap<Integer, ClusterMembers.Voter>();
        voters.forEach(id -> byId.put(id, new ClusterMembers.Voter(Uuid.ZERO, silent.contains(id) ? 0 : 60_000)));
        return new ClusterMembers(
                "c", new TreeMap<>(Map.of(1, "a:1", 2, "b:1", 3, "c:1")), List.of(), byId, 1, isFixed);
    }

    private static BrokerState up(int id) {
        return BrokerState.of(id, null);
    }

    private static BrokerState down(int id) {
        return BrokerState.of(id, null).asDown();
    }

    private static ClusterLayout layout(List<Integer> replicas, List<Integer> inSync, BrokerState... brokers) {
        return new ClusterLayout(List.of(brokers), List.of(new PartitionState("t", 0, replicas, inSync, 1)));
    }

    private static void assertSays(String expected, Optional<String> reason) {
        assertTrue(reason.orElse("").contains(expected), reason::toString);
    }

    @Test
    void votersBecomeThreeOrFive() {
        assertEquals(List.of(), LocalVoters.toPromote(List.of(1), List.of(1, 2)));
        assertEquals(List.of(2, 3), LocalVoters.toPromote(List.of(1), ALL));
        assertEquals(List.of(3), LocalVoters.toPromote(List.of(1, 2), ALL), "after a kill between the two");
        assertEquals(List.of(), LocalVoters.toPromote(ALL, List.of(1, 2, 3, 4)));
        assertEquals(List.of(4, 5), LocalVoters.toPromote(ALL, List.of(6, 5, 4)));
        assertEquals(List.of(), LocalVoters.toPromote(List.of(1, 2, 3, 4), List.of()));
        assertEquals(List.of(), LocalVoters.toPromote(List.of(1, 2, 3, 4, 5), List.of(6, 7)));
    }

    @Test
    void theOtherVotersMustHaveAMajority() {
        var three = members(false, ALL, List.of());
        assertEquals(Optional.empty(), RemovalRules.ofQuorum(3, three, Set.of(1, 2), List.of()));
        assertSays("these do not: 2.", RemovalRules.ofQuorum(3, three, Set.of(1), List.of()));
        assertEquals(Optional.empty(), RemovalRules.ofQuorum(3, three, Set.of(1), List.of(4)));
        assertSays("only voter", RemovalRules.ofQuorum(1, members(false, List.of(1), List.of()), Set.of(), List.of()));
        var fixed = members(true, ALL, List.of());
        assertSays("controller.quorum.voters fixes", RemovalRules.ofQuorum(3, fixed, Set.of(1, 2), List.of()));
        assertEquals(Optional.empty(), RemovalRules.ofQuorum(4, fixed, Set.of(1, 2), List.of()));
    }

    @Test
    void theOtherBrokersMustHoldAllReplicas() {
        assertEquals(Optional.empty(), RemovalRules.ofReplicas(3, layout(ALL, ALL, up(1), up(2), up(3), up(4)), 3, 2));
        for (var useless : List.of(down(4), up(4).asCordoned())) {
            assertSays(
                    "t-0 has 3 replicas, and the other brokers can hold only 2",
                    RemovalRules.ofReplicas(3, layout(ALL, ALL, up(1), up(2), up(3), useless), 1, 1));
        }
        var small = layout(List.of(3), List.of(3), up(1), up(3));
        assertEquals(Optional.empty(), RemovalRules.ofReplicas(3, small, 1, 1));
        assertSays("min.insync.replicas", RemovalRules.ofReplicas(3, small, 1, 2));
        assertSays("default.replication.factor", RemovalRules.ofReplicas(3, small, 2, 1));
        assertSays("no other broker", RemovalRules.ofReplicas(3, layout(ALL, ALL, down(1), down(2), up(3)), 1, 1));
    }

    @Test
    void aRefusalNamesTheCordonsThatAreInTheWay() {
        assertSays(
                "only 2. Broker 4 is cordoned. Lift that with \"barnabas config unset broker 4 cordoned.log.dirs\", add",
                RemovalRules.ofReplicas(3, layout(ALL, ALL, up(1), up(2), up(3), up(4).asCordoned()), 1, 1));
        var two = layout(ALL, ALL, up(1), up(2), up(3), up(4).asCordoned(), up(5).asCordoned());
        assertSays(
                "Brokers 4, 5 are cordoned. Lift that with \"barnabas config unset broker N cordoned.log.dirs\"",
                RemovalRules.ofReplicas(3, two, 1, 1));
        // Broker 2 has a replica already, 3 leaves, and 4 is down.
        var harmless = layout(ALL, ALL, up(1), up(2).asCordoned(), up(3).asCordoned(), down(4).asCordoned());
        assertSays("only 2. Add a node", RemovalRules.ofReplicas(3, harmless, 1, 1));
    }

    @Test
    void aDeadNodeStaysWhileItMayHaveTheOnlyCopy() {
        for (var inSync : List.of(List.of(3), List.<Integer>of())) {
            assertSays(
                    "no running broker has all records of t-0",
                    RemovalRules.ofReplicas(3, layout(List.of(3, 1), inSync, up(1), up(2), down(3)), 1, 1));
        }
        assertEquals(
                Optional.empty(),
                RemovalRules.ofReplicas(3, layout(List.of(3, 1), List.of(1), up(1), up(2), down(3)), 1, 1));
    }

    private static ApiVersionsResponse node(int supported, int finalized) {
        var answer = new ApiVersionsResponse().finalizedFeaturesEpoch(finalized);
        var levels = Release.latest().levels();
        levels.put(BarnabasVersion.FEATURE, BarnabasVersion.LATEST);
        levels.forEach((name, level) -> {
            boolean isMetadata = name.equals("metadata.version");
            answer.supportedFeatures()
                    .add(new ApiVersionsResponse.SupportedFeatureKey()
                            .name(name)
                            .maxVersion(isMetadata ? (short) supported : level));
            answer.finalizedFeatures()
                    .add(new ApiVersionsResponse.FinalizedFeatureKey()
                            .name(name)
                            .maxVersionLevel(isMetadata ? (short) finalized : level));
        });
        return answer;
    }

    @Test
    void anUpgradeNamesEveryNodeThatIsNotReadyAndLowersNothing() {
        int newest = Release.latest().level();
        var answers = Map.of(1, node(newest, 30), 2, node(30, 29));
        var raises = UpgradeAction.raises(answers);
        assertEquals(List.of(new UpgradeAction.Raise("metadata.version", 30, newest)), raises);
        assertEquals(
                List.of("Node 2 does not support", "Node 3 does not answer.", "Node 8 does not answer."),
                UpgradeAction.obstacles(members(false, List.of(1, 7, 8), List.of(8)), answers, raises).stream()
                        .map(sentence -> sentence.substring(0, 23))
                        .toList());
        assertEquals(List.of(), UpgradeAction.raises(Map.of(1, node(newest + 1, newest + 1))));
    }

    @Test
    void aBrokerThatDoesNotNameOurFeatureHoldsUpTheUpgrade() {
        int newest = Release.latest().level();
        var answers = Map.of(1, node(newest, newest), 2, node(newest, newest), 3, node(newest, newest));
        answers.values().forEach(answer -> answer.finalizedFeatures()
                .removeIf(each -> each.name().equals("barnabas.version")));
        answers.get(2).supportedFeatures().removeIf(each -> each.name().equals("barnabas.version"));
        var raises = UpgradeAction.raises(answers);
        assertEquals(List.of(new UpgradeAction.Raise("barnabas.version", 0, 1)), raises);
        assertEquals(
                List.of("Node 2 does not support barnabas.version 1. Restart it with the new version."),
                UpgradeAction.obstacles(members(false, List.of(1), List.of()), answers, raises));
    }

    @Test
    void anEarlierReleaseIsNamedAlthoughItHasTheNewestLevels() {
        int newest = Release.latest().level();
        var old = node(newest, newest);
        var current = node(newest, newest);
        current.apiKeys().add(new ApiVersionsResponse.ApiVersion().apiKey(ApiKey.SHARE_GROUP_HEARTBEAT.id()));
        assertEquals(Optional.empty(), UpgradeAction.earlierReleases(Map.of(1, current)));
        assertSays("Node 2 runs an earlier release", UpgradeAction.earlierReleases(Map.of(1, current, 2, old)));
        assertSays(
                "Nodes 2, 3 run an earlier release", UpgradeAction.earlierReleases(Map.of(1, current, 3, old, 2, old)));
    }
}
