package io.barnabas.broker.controlplane.quorum;

import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.config.DynamicConfigs;
import io.barnabas.broker.config.EffectiveKeys;
import io.barnabas.metadata.image.ConfigsImage.ResourceType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The metadata of an adopted cluster may have configs that Kafka 3 knew. */
class RemovedKeysTest {
    private final BrokerConfig config = BrokerConfig.of(Map.of(
            "process.roles", "broker,controller",
            "node.id", "1",
            "controller.quorum.voters", "1@localhost:9093",
            "controller.listener.names", "CONTROLLER",
            "listeners", "PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093"));
    private final TableConfigRules rules = new TableConfigRules(config);

    @ParameterizedTest
    @CsvSource({
        "TOPIC, message.format.version, retention.ms",
        "TOPIC, message.timestamp.difference.max.ms, retention.ms",
        "TOPIC, message.downconversion.enable, retention.ms",
        "GROUP, a.removed.key, consumer.session.timeout.ms",
        "CLIENT_METRICS, a.removed.key, interval.ms"
    })
    void aStoredKeyBlocksNothingButCannotBeSet(ResourceType type, String removed, String known) {
        var stored = Map.of(removed, "1");
        assertEquals(Optional.empty(), rules.refusal(type, "r", stored, Map.of(removed, "1", known, "50000")));
        assertEquals(Optional.empty(), rules.refusal(type, "r", stored, Map.of()));
        assertTrue(rules.refusal(type, "r", stored, Map.of(removed, "1", known, "x"))
                .isPresent());
        assertTrue(rules.refusal(type, "r", stored, Map.of(removed, "2")).isPresent());
        assertTrue(rules.refusal(type, "r", Map.of(), stored).isPresent());
    }

    @Test
    void aStoredKeyOfBrokersBlocksNothing() {
        var stored = Map.of("log.message.downconversion.enable", "false", "log.retention.ms", "50000");
        for (boolean ofOneBroker : List.of(false, true)) {
            assertEquals(
                    Optional.empty(),
                    DynamicConfigs.refusal(config, DynamicConfigs.usable(stored, ofOneBroker), ofOneBroker));
        }
        assertEquals(List.of("log.message.downconversion.enable"), EffectiveKeys.unknownToBrokers(stored));
    }

    @Test
    void removedKeysOfTopicsAreNamed() {
        assertEquals(
                List.of("message.format.version"),
                EffectiveKeys.removedFromTopics(Map.of("message.format.version", "3.0-IV1", "retention.ms", "1")));
    }
}
