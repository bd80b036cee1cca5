package io.barnabas.broker.config;

import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.barnabas.broker.testing.TestBroker;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The rules in which Barnabas differs from Kafka. {@code TieringFactsTest} compares the others with Kafka's. */
class TieringChecksTest {
    private static final String ENABLE = "remote.storage.enable";
    private static final String KAFKAS_SWITCH = "remote.log.storage.system.enable";
    private static final Map<String, String> TIERED = Map.of(ENABLE, "true");
    private static final Map<String, String> COMPACTED = Map.of(ENABLE, "true", "cleanup.policy", "compact");
    private static final Optional<String> NOT_COMPACTED = Optional.of(
            "Remote log storage only supports topics with cleanup.policy=delete or cleanup.policy being an empty list.");

    private final BrokerConfig withStore = TestBroker.config(Map.of("remote.store.url", "file:/store"));

    @Test
    void kafkasSwitchAloneTurnsNothingOn() {
        var node = TestBroker.config(Map.of(KAFKAS_SWITCH, "true", "remote.store.url", ""));

        assertEquals(
                Optional.of("Tiered Storage functionality is disabled in the broker. Topic cannot be configured with"
                        + " remote log storage. Set remote.store.url on every node, also on the controllers."),
                TopicConfigs.refusal(node, Map.of(), TIERED));
        assertTrue(node.warnings().stream().anyMatch(warning -> warning.contains("set remote.store.url")));
    }

    @Test
    void theUrlIsEnough() {
        assertEquals(Optional.empty(), TopicConfigs.refusal(withStore, Map.of(), TIERED));
        assertEquals(TestBroker.config(Map.of()).warnings(), withStore.warnings());
    }

    @Test
    void aTopicThatIsWholeOnTheDisksMayBeCompactedAndTiered() {
        for (var existing : List.of(Map.<String, String>of(), Map.of("cleanup.policy", "compact"), COMPACTED)) {
            assertEquals(Optional.empty(), TopicConfigs.refusal(withStore, existing, COMPACTED));
        }
        assertEquals(Optional.empty(), TopicConfigs.refusal(withStore, COMPACTED, TIERED));
        assertEquals(NOT_COMPACTED, TopicConfigs.refusal(withStore, TIERED, COMPACTED));
    }

    @Test
    void theLocalRetentionOfACompactedTopicIsNotChecked() {
        var configs = Map.of(ENABLE, "true", "cleanup.policy", "compact", "local.retention.ms", "-1");

        assertEquals(Optional.empty(), TopicConfigs.refusal(withStore, Map.of(), configs));
    }

    @Test
    void aCompactedInternalTopicIsRefused() {
        assertEquals(NOT_COMPACTED, TieringChecks.refusalOfInternalTopic(withStore, COMPACTED));
        assertEquals(Optional.empty(), TieringChecks.refusalOfInternalTopic(withStore, TIERED));
    }

    @Test
    void storedConfigsCanBeMendedWithoutAStore() {
        var node = TestBroker.config(Map.of());
        var off = Map.of("remote.log.delete.on.disable", "true");

        assertEquals(Optional.empty(), TopicConfigs.refusal(node, TIERED, off));
        assertEquals(Optional.empty(), TopicConfigs.refusal(node, Map.of(ENABLE, "perhaps"), Map.of()));
    }
}
