package io.barnabas.broker.tool.cluster;

import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.barnabas.metadata.image.PreviousRelease;
import io.barnabas.protocol.message.ApiVersionsResponse.FinalizedFeatureKey;
import io.barnabas.protocol.message.NodeReportResponse.NodeHealth;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** What {@code cluster status} says about a downgrade of the nodes 1 and 2. */
class WayBackTest {
    private static final NodeHealth SINCE_REPAIRS = new NodeHealth().damage(List.of());
    private static final NodeHealth BEFORE_REPAIRS = new NodeHealth();

    private static Optional<WayBack> at(String feature, int level, Map<Integer, NodeHealth> healths) {
        var finalized = new FinalizedFeatureKey().name(feature).maxVersionLevel((short) level);
        return WayBack.of(List.of(finalized), healths, List.of(1, 2));
    }

    private static WayBack of(Map<Integer, NodeHealth> healths) {
        return at("barnabas.version", 2, healths).orElseThrow();
    }

    private static void assertClosed(WayBack way, String words) {
        assertEquals("closed", way.facts().get("state"));
        assertTrue(way.lines().get(0).endsWith(" is closed:"), way.lines().get(0));
        assertTrue(way.lines().get(1).contains(words), way.lines().get(1));
    }

    @Test
    void isOpenInAMixedCluster() {
        var way = of(Map.of(1, SINCE_REPAIRS, 2, BEFORE_REPAIRS));
        assertEquals(List.of("The way back to release " + PreviousRelease.NAME + " is open."), way.lines());
        assertEquals("open", way.facts().get("state"));
        assertEquals(Map.of(), way.facts().get("missedSchemas"));
    }

    @Test
    void isNotMentionedBeforeAnUpgrade() {
        assertEquals(Optional.empty(), at("barnabas.version", 1, Map.of(1, BEFORE_REPAIRS, 2, BEFORE_REPAIRS)));
    }

    @Test
    void isUnknownWhileANodeIsSilent() {
        var way = of(Map.of(1, SINCE_REPAIRS));
        assertEquals("unknown", way.facts().get("state"));
        assertTrue(
                way.lines().get(0).contains("not checked for node 2"),
                way.lines().get(0));
    }

    @Test
    void isClosedByAHigherLevelAndByANewFeature() {
        int level = PreviousRelease.highestLevel("barnabas.version") + 1;
        assertClosed(
                at("barnabas.version", level, Map.of(1, SINCE_REPAIRS)).orElseThrow(),
                "barnabas.version was raised to " + level);
        assertClosed(at("new.version", 1, Map.of(1, SINCE_REPAIRS)).orElseThrow(), "new.version was raised to 1");
    }
}
