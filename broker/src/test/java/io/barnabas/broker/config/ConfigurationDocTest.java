package io.barnabas.broker.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

/** Checks the tables in docs/reference/configuration.md. Run with -Ddocs.write=true to update them. */
class ConfigurationDocTest {

    private static final Path FILE = Path.of("../docs/reference/configuration.md");

    @Test
    void theTablesMatchTheCode() throws IOException {
        var text = Files.readString(FILE);
        var expected = between(text, "effective", effective());
        expected = between(expected, "own", own());
        expected = between(expected, "idle", idle());
        expected = between(expected, "topic", topic());
        if (Boolean.getBoolean("docs.write")) {
            Files.writeString(FILE, expected);
        }
        assertEquals(
                expected,
                Files.readString(FILE),
                "docs/reference/configuration.md is stale: run with -Ddocs.write=true");
    }

    @Test
    void theWebUiGetsTheSameMeaningsAsPlainText() {
        assertEquals(
                Optional.of("Whether the controller moves replicas by itself."),
                ConfigMeanings.of("auto.balance.enable", true));
        assertEquals(
                Optional.of("The default of retention.ms. "
                        + ConfigMeanings.markdown("retention.ms").orElseThrow()),
                ConfigMeanings.of("log.retention.ms", true));
        assertEquals(
                Optional.of("The threads of each log directory. A change has no effect on a running broker."),
                ConfigMeanings.of("num.io.threads", true));
        assertEquals(Optional.of("The older name of node.id."), ConfigMeanings.of("broker.id", true));
        assertEquals(Optional.empty(), ConfigMeanings.of("key.of.a.plugin", false));
    }

    private static String effective() {
        return brokerKeys(key -> !key.own() && key.effect().isUsed());
    }

    private static String own() {
        return brokerKeys(ConfigDefinition::own);
    }

    private static String brokerKeys(Predicate<ConfigDefinition> isListed) {
        return "| key | type | default | dynamic | meaning |\n|---|---|---|---|---|\n"
                + Stream.of(ConfigTable.BROKER, ConfigTable.BROKER_DYNAMIC_ONLY)
                        .flatMap(table -> table.all().stream())
                        .filter(isListed)
                        .sorted(Comparator.comparing(ConfigDefinition::name))
                        .map(key -> row(key, mode(key) + " | " + meaning(key)))
                        .collect(Collectors.joining());
    }

    private static String idle() {
        var names = ConfigTable.BROKER.all().stream()
                .filter(key -> !key.effect().isUsed() && !key.internal())
                .collect(Collectors.groupingBy(
                        ConfigDefinition::subject,
                        LinkedHashMap::new,
                        Collectors.mapping(key -> "`" + key.name() + "`", Collectors.joining(", "))));
        assertNull(names.get(""), "These keys need a subject in configs.tsv");
        var table = new StringBuilder("| subject | keys |\n|---|---|\n");
        names.forEach((subject, keys) -> table.append("| " + subject + " | " + keys + " |\n"));
        return table.toString();
    }

    private static String topic() {
        return "| key | type | default | meaning |\n|---|---|---|---|\n"
                + ConfigTable.TOPIC.all().stream()
                        .filter(key -> !key.internal())
                        .map(key -> row(key, written(key)))
                        .collect(Collectors.joining());
    }

    private static String row(ConfigDefinition key, String rest) {
        return "| " + key.name() + " | " + key.type() + " | "
                + (key.required() ? "must be set" : shown(key.defaultText())) + " | " + rest + " |\n";
    }

    /** The meaning of a topic key stands only in its own row. */
    private static String meaning(ConfigDefinition key) {
        return ConfigMeanings.topicKeyOf(key.name())
                .map(topicKey -> "The default of the topic key `" + topicKey + "`.")
                .orElseGet(() -> written(key));
    }

    private static String written(ConfigDefinition key) {
        return ConfigMeanings.markdown(key.name())
                .orElseThrow(() -> new AssertionError(key.name() + " needs a line in config-meanings.properties"));
    }

    private static String shown(String text) {
        return text == null || text.isEmpty() ? "none" : "`" + text + "`";
    }

    private static String mode(ConfigDefinition key) {
        if (ConfigTable.BROKER_DYNAMIC_ONLY.all().contains(key)) {
            return "only";
        }
        return EffectiveKeys.needsRestart(key.name()) || EffectiveKeys.isIgnoredAtRunTime(key.name())
                ? "no"
                : switch (key.updateMode()) {
                    case READ_ONLY -> "no";
                    case PER_BROKER -> "per broker";
                    case CLUSTER_WIDE -> "yes";
                };
    }

    private static String between(String text, String name, String content) {
        var start = "<!-- " + name + " -->\n";
        var end = "<!-- /" + name + " -->";
        return text.substring(0, text.indexOf(start) + start.length()) + content + text.substring(text.indexOf(end));
    }
}
