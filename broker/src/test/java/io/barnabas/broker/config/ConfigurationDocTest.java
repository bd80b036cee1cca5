package io.barnabas.broker.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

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

    private static String effective() {
        return "| key | type | default | may change while running |\n|---|---|---|---|\n"
                + ConfigTable.BROKER.all().stream()
                        .filter(key -> key.effect().isUsed())
                        .map(key -> "| " + key.name() + " | " + key.type() + " | "
                                + (key.required() ? "must be set" : shown(key.defaultText())) + " | "
                                + mode(key) + " |\n")
                        .collect(Collectors.joining());
    }

    private static String own() {
        var keys = Stream.of(ConfigTable.BROKER, ConfigTable.BROKER_DYNAMIC_ONLY)
                .flatMap(table -> table.all().stream())
                .filter(ConfigDefinition::own);
        var table = new StringBuilder("| Key | Meaning |\n|---|---|\n");
        namesByDescription(keys).forEach((meaning, names) -> table.append("| " + names + " | " + meaning + " |\n"));
        return table.toString();
    }

    private static String idle() {
        var keys = ConfigTable.BROKER.all().stream().filter(key -> !key.effect().isUsed() && !key.internal());
        var table = new StringBuilder("| subject | keys |\n|---|---|\n");
        namesByDescription(keys).forEach((subject, names) -> table.append("| " + subject + " | " + names + " |\n"));
        return table.toString();
    }

    private static Map<String, String> namesByDescription(Stream<ConfigDefinition> keys) {
        return keys.collect(Collectors.groupingBy(
                ConfigurationDocTest::description,
                LinkedHashMap::new,
                Collectors.mapping(key -> "`" + key.name() + "`", Collectors.joining(", "))));
    }

    private static String description(ConfigDefinition key) {
        var text = key.description();
        assertFalse(text.isEmpty(), key.name() + " needs a description in configs.tsv");
        return text.startsWith("see ")
                ? description(ConfigTable.ofBrokerChange(text.substring("see ".length()))
                        .orElseThrow())
                : text;
    }

    private static String topic() {
        return "| key | type | default | effect |\n|---|---|---|---|\n"
                + ConfigTable.TOPIC.all().stream()
                        .filter(key -> !key.internal())
                        .map(key -> "| " + key.name() + " | " + key.type() + " | " + shown(key.defaultText()) + " | "
                                + (key.effect().isUsed() ? "yes" : "none") + " |\n")
                        .collect(Collectors.joining());
    }

    private static String shown(String text) {
        return text == null || text.isEmpty() ? "none" : "`" + text + "`";
    }

    private static String mode(ConfigDefinition key) {
        return EffectiveKeys.needsRestart(key.name()) || EffectiveKeys.isIgnoredAtRunTime(key.name())
                ? "no"
                : switch (key.updateMode()) {
                    case READ_ONLY -> "no";
                    case PER_BROKER -> "per broker";
                    case CLUSTER_WIDE -> "for all brokers or per broker";
                };
    }

    private static String between(String text, String name, String content) {
        var start = "<!-- " + name + " -->\n";
        var end = "<!-- /" + name + " -->";
        return text.substring(0, text.indexOf(start) + start.length()) + content + text.substring(text.indexOf(end));
    }
}
