package io.barnabas.compat.differential;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.config.TopicConfigs;
import kafka.server.KafkaConfig;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** Compares the checks of a tiered topic's configs with those of Kafka's own classes, in all combinations. */
@Tag("slow")
class TieringFactsTest {
    private static final Map<String, String> NODE = Map.of(
            "process.roles", "broker,controller",
            "node.id", "1",
            "controller.quorum.bootstrap.servers", "localhost:9093",
            "listeners", "PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093",
            "controller.listener.names", "CONTROLLER",
            "log.local.retention.ms", "7",
            "remote.store.url", "file:/store");

    /** Each row is a key and its values. Each key is also left out. */
    private static final List<List<String>> CHOICES = List.of(
            List.of("remote.storage.enable", "true"),
            List.of("remote.log.copy.disable", "true"),
            List.of("remote.log.delete.on.disable", "true"),
            List.of("retention.UNIT", "-1", "0", "5"),
            List.of("local.retention.UNIT", "-2", "-1", "0", "5", "6"),
            List.of("remote.copy.lag.UNIT", "-1", "0", "5", "6"));

    private final BrokerConfig ours = BrokerConfig.of(NODE);
    private final Map<String, Object> kafkas = new KafkaConfig(new HashMap<>(NODE), false).extractLogConfigMap();

    @Test
    void theSameTopicConfigsAreRefusedWithTheSameMessage() {
        for (var units : List.of(List.of("ms"), List.of("bytes"), List.of("ms", "bytes"))) {
            for (var proposed : combinations(units)) {
                for (var existing : List.of(Map.<String, String>of(), Map.of("remote.storage.enable", "true"))) {
                    assertEquals(
                            refusalOfKafka(existing, proposed),
                            TopicConfigs.refusal(ours, existing, proposed),
                            () -> existing + " to " + proposed);
                }
            }
        }
    }

    private static List<Map<String, String>> combinations(List<String> units) {
        var all = new ArrayList<Map<String, String>>(List.of(Map.of()));
        for (var choice : CHOICES) {
            for (var without : List.copyOf(all)) {
                for (var value : choice.subList(1, choice.size())) {
                    var configs = new HashMap<>(without);
                    units.forEach(unit -> configs.put(choice.get(0).replace("UNIT", unit), value));
                    all.add(configs);
                }
            }
        }
        return all;
    }

    private Optional<String> refusalOfKafka(Map<String, String> existing, Map<String, String> proposed) {
        try {
            LogConfig.validate(existing, proposed, kafkas, true);
            return Optional.empty();
        } catch (KafkaException e) {
            return Optional.of(e.getMessage());
        }
    }
}
