package io.barnabas.broker.config;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Checks that the code reads each key that has an effect: by its own name, or by the name of the topic key whose
 * default it is.
 */
@Tag("slow")
class EffectiveKeysTest {
    /** Files that name keys without acting on them. */
    private static final Set<String> TABLES =
            Set.of("EffectiveKeys.java", "ConfigSynonyms.java", "ConfigChecks.java", "DynamicConfigs.java");

    private static final Map<String, Set<ConfigType>> TYPES_BY_READER = Map.of(
            "intValue", Set.of(ConfigType.SHORT, ConfigType.INT),
            "longValue", Set.of(ConfigType.SHORT, ConfigType.INT, ConfigType.LONG),
            "booleanValue", Set.of(ConfigType.BOOLEAN),
            "list", Set.of(ConfigType.LIST),
            "value", Set.of(ConfigType.values()));

    @Test
    void everyEffectiveKeyIsReadSomewhere() throws IOException {
        var sources = sources("..");
        // To search all sources for each part of each key would take seconds.
        var quoted = new HashSet<>(List.of(sources.split("\"", -1)));
        var idle = new ArrayList<String>();
        for (var key : ConfigTable.BROKER.usedNames()) {
            if (!isNamedIn(quoted, key)
                    && !isReadForGroups(sources, key)
                    && topicKeys(key).stream().noneMatch(topicKey -> sources.contains('"' + topicKey + '"'))) {
                idle.add(key);
            }
        }
        for (var key : ConfigTable.BROKER_DYNAMIC_ONLY.usedNames()) {
            assertTrue(sources.contains('"' + key + '"'), key);
        }
        assertEquals(List.of(), idle);
    }

    /** Keys are strings, so the compiler does not see a mistyped name or a wrong type. The tools read only texts. */
    @Test
    void everyKeyThatIsReadExistsWithThatType() throws IOException {
        var reads = Pattern.compile(
                        "\\b(" + String.join("|", TYPES_BY_READER.keySet()) + ")\\(\\s*\"([a-z0-9]+\\.[a-z0-9.]+)\"\\)")
                .matcher(sources("src"))
                .results()
                .toList();
        assertTrue(reads.size() > 100, "the readers of configs have other names now");
        var wrong = reads.stream().filter(read -> !hasKey(read.group(2), TYPES_BY_READER.get(read.group(1))));
        assertEquals(List.of(), wrong.map(MatchResult::group).toList());
    }

    private static boolean hasKey(String name, Set<ConfigType> types) {
        return Stream.of(ConfigTable.BROKER, ConfigTable.BROKER_DYNAMIC_ONLY, ConfigTable.TOPIC, ConfigTable.GROUP)
                .flatMap(table -> table.find(name).stream())
                .anyMatch(key -> types.contains(key.type()));
    }

    @Test
    void dynamicKeysAreAcceptedAtRunTime() {
        var current = BrokerConfig.of(Map.of(
                "process.roles", "broker,controller",
                "node.id", "1",
                "controller.quorum.voters", "1@localhost:9093",
                "controller.listener.names", "CONTROLLER",
                "listeners", "PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093"));
        var refused = new ArrayList<String>();
        for (var name : ConfigTable.BROKER.usedNames()) {
            var key = ConfigTable.BROKER.get(name);
            if (key.dynamic() && !EffectiveKeys.needsRestart(name)) {
                var value = key.defaultText() == null ? "1" : key.defaultText();
                var prefix = name.startsWith("ssl.") || name.startsWith("sasl.") ? "listener.name.plaintext." : "";
                DynamicConfigs.refusal(current, Map.of(prefix + name, value), true)
                        .ifPresent(reason -> refused.add(name + ": " + reason));
            }
        }
        assertEquals(List.of(), refused);
    }

    /** {@link EffectiveGroupConfigs} finds the default and the range of a group's key from that key's name. */
    private static boolean isReadForGroups(String sources, String key) {
        var ofGroup = key.replaceFirst("^group\\.(share|streams)\\.(min\\.|max\\.)?", "$1.");
        return ConfigTable.GROUP.contains(ofGroup)
                && (sources.contains("Value(\"" + ofGroup + '"') || sources.contains("list(\"" + ofGroup + '"'));
    }

    /** The keys of security and quotas are put together from parts, such as "ssl.keystore." and "type". */
    private static boolean isNamedIn(Set<String> quoted, String key) {
        return key.matches("(ssl|sasl|quota|controller\\.quota)\\..*") ? hasParts(quoted, key) : quoted.contains(key);
    }

    private static boolean hasParts(Set<String> quoted, String text) {
        return quoted.contains(text)
                || IntStream.range(1, text.length())
                        .filter(at -> text.charAt(at) == '.' || text.charAt(at - 1) == '.')
                        .anyMatch(at -> quoted.contains(text.substring(0, at)) && hasParts(quoted, text.substring(at)));
    }

    private static List<String> topicKeys(String brokerKey) {
        return ConfigSynonyms.topicFamilies().entrySet().stream()
                .filter(family -> family.getValue().contains(brokerKey))
                .map(Map.Entry::getKey)
                .toList();
    }

    private static String sources(String folder) throws IOException {
        try (var files = Files.walk(Path.of(folder), 12)) {
            return files.filter(path -> path.toString().contains("src/main/java")
                            && path.toString().endsWith(".java"))
                    .filter(path -> !TABLES.contains(path.getFileName().toString()))
                    .map(EffectiveKeysTest::text)
                    .collect(Collectors.joining());
        }
    }

    private static String text(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
