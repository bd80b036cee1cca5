package io.barnabas.compat.settings;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;

import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.config.ConfigException;
import io.barnabas.broker.config.ConfigTable;
import io.barnabas.broker.config.ConfigType;
import io.barnabas.broker.config.DynamicConfigs;
import io.barnabas.broker.config.EffectiveKeys;
import io.barnabas.broker.config.GroupConfigs;
import io.barnabas.broker.config.TopicConfigs;
import io.barnabas.broker.controlplane.publisher.TopicSettings;
import kafka.server.KafkaConfig;
import org.apache.kafka.coordinator.group.GroupConfig;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Checks the special values of {@code configs.tsv}, as far as that needs no running broker. */
class SpecialValuesTest {
    private static final Map<String, String> NODE = Map.of(
            "process.roles", "broker,controller",
            "node.id", "1",
            "controller.quorum.voters", "1@localhost:9093",
            "controller.listener.names", "CONTROLLER",
            "listeners", "PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093");

    @Test
    void everyKeyWithAnEffectHasARow() {
        assertEquals(Set.of(), missing("broker", ConfigTable.BROKER.usedNames()));
        assertEquals(Set.of(), missing("broker-dynamic", ConfigTable.BROKER_DYNAMIC_ONLY.usedNames()));
        assertEquals(Set.of(), missing("topic", ConfigTable.TOPIC.usedNames()));
        var ofGroups = new TreeSet<>(ConfigTable.GROUP.names());
        ofGroups.removeIf(name -> !EffectiveKeys.isEffective("group." + name));
        assertEquals(Set.of(), missing("group", ofGroups));
        SpecialValue.all()
                .forEach(value ->
                        assertEquals(value.text() == null, value.meaning().equals("-"), value::toString));
    }

    private static Set<String> missing(String scope, Set<String> keys) {
        var missing = new TreeSet<>(keys);
        SpecialValue.all().stream()
                .filter(value -> value.scope().equals(scope))
                .forEach(value -> missing.remove(value.name()));
        return missing;
    }

    @Test
    @Tag("slow")
    void barnabasAndKafkaRefuseWhatTheTableSays() {
        var wrong = new ArrayList<String>();
        for (var value : SpecialValue.all()) {
            if (value.text() == null) {
                continue;
            }
            boolean refused = value.meaning().equals("refused");
            var ours = refusal(value);
            if (ours.isPresent() != refused) {
                wrong.add("\nBarnabas: " + value + " " + ours);
            }
            // Kafka tries to load even a class without a name. Barnabas takes that for none.
            if (!value.key().own()
                    && value.key().type() != ConfigType.CLASS
                    && !value.scope().equals("broker-dynamic")) {
                var kafkas = refusalOfKafka(value);
                if (kafkas.isPresent() != refused) {
                    wrong.add("\nKafka: " + value + " " + kafkas);
                }
            }
        }
        assertEquals(List.of(), wrong);
    }

    /** A time that overflows lies in the past, so what should never happen would happen at once, or all the time. */
    @Test
    void theLargestTimesCanBeAddedToAClock() {
        for (var value : SpecialValue.all()) {
            if (!value.scope().equals("broker")
                    || !value.column().equals("largest")
                    || List.of("-", "refused").contains(value.meaning())) {
                continue;
            }
            var config = BrokerConfig.of(file(value));
            var log = TopicSettings.of(config, Map.of()).log();
            var times = new ArrayList<>(
                    List.of(config.preferredElectionMs(), log.fileDeleteDelayMs(), log.deleteRetentionMs()));
            if (value.name().endsWith(".ms")) {
                times.add(config.longValue(value.name()));
            }
            times.forEach(ms -> assertTrue(ms > 0 && ms < Long.MAX_VALUE / 2_000_000, value::toString));
        }
    }

    private static Map<String, String> file(SpecialValue value) {
        var file = new HashMap<>(NODE);
        if (value.scope().equals("broker")) {
            file.put(value.name(), value.text());
        }
        return file;
    }

    private static Optional<String> refusal(SpecialValue value) {
        BrokerConfig config;
        try {
            config = BrokerConfig.of(file(value));
        } catch (ConfigException e) {
            return Optional.of(e.getMessage());
        }
        var configs = Map.of(value.name(), value.text());
        return switch (value.scope()) {
            case "broker-dynamic" -> DynamicConfigs.refusal(config, configs, true);
            case "topic" -> TopicConfigs.refusal(config, Map.of(), configs);
            case "group" -> GroupConfigs.refusal(config, configs);
            default -> Optional.empty();
        };
    }

    private static Optional<String> refusalOfKafka(SpecialValue value) {
        try {
            var config = new KafkaConfig(file(value), false);
            var configs = Map.of(value.name(), value.text());
            switch (value.scope()) {
                case "topic" -> {
                    var properties = new Properties();
                    properties.putAll(configs);
                    LogConfig.fromProps(config.extractLogConfigMap(), properties);
                }
                case "group" ->
                    GroupConfig.validate(configs, config.groupCoordinatorConfig(), config.shareGroupConfig());
                default -> new LogConfig(config.extractLogConfigMap());
            }
            return Optional.empty();
        } catch (RuntimeException e) {
            return Optional.of(e.toString());
        }
    }
}
