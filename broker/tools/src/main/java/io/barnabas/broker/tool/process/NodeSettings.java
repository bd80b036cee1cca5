package io.barnabas.broker.tool.process;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

import io.barnabas.broker.config.ConfigFile;
import io.barnabas.broker.config.ConfigProviders;
import io.barnabas.broker.config.ConfigTable;

/**
 * The keys that tell nodes apart. The others are not checked, so this also works for a configuration of Apache Kafka,
 * or one with a mistake.
 */
public record NodeSettings(Map<String, String> values) {
    static final Set<String> DIRECTORY_KEYS = Set.of("log.dirs", "log.dir", "metadata.log.dir");

    /**
     * Reads a file with the reader of the broker.
     *
     * @throws ConfigException if the file cannot be read
     */
    public static NodeSettings read(Path file, Map<String, String> overrides) {
        var values = new HashMap<>(ConfigFile.read(file));
        values.putAll(overrides);
        return new NodeSettings(ConfigProviders.resolve(values, System.getenv()).values());
    }

    /** Turns words of the form KEY=VALUE into a map. The last value of a key counts. */
    public static Map<String, String> overrides(List<String> words) {
        var overrides = new HashMap<String, String>();
        for (var word : words) {
            int equals = word.indexOf('=');
            if (equals > 0) {
                overrides.put(word.substring(0, equals), word.substring(equals + 1));
            }
        }
        return overrides;
    }

    /** The value of a key; empty if it is not set. */
    public String text(String key) {
        return values.getOrDefault(key, "").trim();
    }

    /** The items of a value that has commas between them. */
    public List<String> list(String key) {
        return items(text(key));
    }

    private static List<String> items(String text) {
        return Stream.of(text.split(",", -1))
                .map(String::trim)
                .filter(item -> !item.isEmpty())
                .toList();
    }

    /** False if the node has the default directory, as any file without these keys would say. */
    public boolean namesDirectories() {
        return DIRECTORY_KEYS.stream().anyMatch(key -> !text(key).isEmpty());
    }

    /** The directories that the node writes to, as they are written: they may be relative. */
    public List<Path> directories() {
        var logs = Stream.of(
                        text("log.dirs"),
                        text("log.dir"),
                        ConfigTable.BROKER.get("log.dir").defaultText())
                .filter(text -> !text.isEmpty())
                .limit(1)
                .flatMap(text -> items(text).stream());
        var metadata = text("metadata.log.dir");
        if (metadata.isEmpty()) {
            return logs.map(Path::of).toList();
        }
        // The log.dirs of a controller may be the default, and belong to another node.
        return text("process.roles").equals("controller")
                ? List.of(Path.of(metadata))
                : Stream.concat(logs, Stream.of(metadata))
                        .distinct()
                        .map(Path::of)
                        .toList();
    }

    /** The directories of a node that runs in this working directory. */
    public List<Path> directoriesFrom(Path workingDirectory) {
        return directories().stream()
                .map(dir -> workingDirectory.resolve(dir).normalize())
                .toList();
    }
}
