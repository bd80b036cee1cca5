package io.barnabas.broker.config;

import java.io.IOException;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.barnabas.broker.plugin.PluginException;
import io.barnabas.broker.text.TextReader;
import io.barnabas.storage.file.FileFailure;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Replaces variables such as {@code ${file:/run/secrets/tls.properties:password}} in a server.properties, like Kafka's
 * config providers. Values from requests must never get here: their sender could read the node's files.
 */
public final class ConfigProviders {
    private static final String KEY = "config.providers";
    private static final String KAFKAS = "org.apache.kafka.common.config.provider.";
    private static final Pattern VARIABLE = Pattern.compile("\\$\\{([^}:]*):(?:([^}:]*):)?([^}]*)}");
    private static final int MAX_FILE_BYTES = 1 << 20;

    private final Map<String, String> written;
    private final Map<String, String> environment;
    private final List<String> names;
    private final ProviderPlugins plugins;
    private final List<String> failures = new ArrayList<>();

    /**
     * A configuration after its providers have been asked.
     *
     * @param values with the variables replaced, as far as possible
     * @param failures a sentence for each variable that is left
     */
    public record Resolved(Map<String, String> values, List<String> failures) {}

    private ConfigProviders(Map<String, String> written, Map<String, String> environment) {
        this.written = written;
        this.environment = environment;
        plugins = new ProviderPlugins(written, environment);
        names = items(written.getOrDefault(KEY, ""));
    }

    public static Resolved resolve(Map<String, String> written, Map<String, String> environment) {
        if (!written.containsKey(KEY)) {
            return new Resolved(written, List.of());
        }
        var providers = new ConfigProviders(written, environment);
        var values = new TreeMap<>(written);
        try (providers.plugins) {
            values.replaceAll((key, text) -> VARIABLE.matcher(text)
                    .replaceAll(variable -> Matcher.quoteReplacement(providers.replace(key, variable))));
        }
        return new Resolved(values, providers.failures.stream().distinct().toList());
    }

    /**
     * A sentence for each secret with a variable whose provider is not listed, and which therefore keeps its text. The
     * sentence does not quote the variable, because it may be a part of a real password.
     */
    static List<String> secretsWithoutProvider(Map<String, String> written) {
        var names = items(written.getOrDefault(KEY, ""));
        return written.keySet().stream()
                .filter(key -> ConfigTable.BROKER
                        .find(ConfigSynonyms.withoutPrefix(key))
                        .filter(ConfigDefinition::sensitive)
                        .isPresent())
                .filter(key -> VARIABLE.matcher(written.get(key))
                        .results()
                        .anyMatch(variable -> !names.contains(variable.group(1))))
                .sorted()
                .map(key -> "The secret " + key + " has a variable whose provider is not in " + KEY + ".")
                .toList();
    }

    /** Whether a key that works without TLS and SASL still has a variable of the user's own provider. */
    static boolean lacksValueOfPlugin(Map<String, String> resolved) {
        return resolved.keySet().stream()
                .filter(key -> EffectiveKeys.isEffectiveInFile(key) && !key.contains("ssl.") && !key.contains("sasl."))
                .flatMap(key -> VARIABLE.matcher(resolved.get(key)).results())
                .anyMatch(variable -> !resolved.getOrDefault(KEY + "." + variable.group(1) + ".class", KAFKAS)
                        .strip()
                        .startsWith(KAFKAS));
    }

    static boolean hasVariable(String text) {
        return VARIABLE.matcher(text).find();
    }

    /** Whether a key describes a provider. The table of broker keys cannot list those, because users choose the names. */
    static boolean isKeyOfProvider(String key) {
        return key.startsWith(KEY + ".");
    }

    private String replace(String key, MatchResult variable) {
        var provider = variable.group(1);
        if (!names.contains(provider)) {
            return variable.group();
        }
        try {
            return lookUp(provider, Objects.requireNonNullElse(variable.group(2), ""), variable.group(3));
        } catch (IOException | IllegalArgumentException e) {
            failures.add("The variable " + variable.group() + " in " + key + " has no value: " + e.getMessage() + ".");
            return variable.group();
        }
    }

    private String lookUp(String provider, String path, String name) throws IOException {
        var classKey = KEY + "." + provider + ".class";
        var type = written.getOrDefault(classKey, "").trim();
        return switch (type) {
            case KAFKAS + "FileConfigProvider" -> property(allowed(provider, path), name);
            case KAFKAS + "DirectoryConfigProvider" -> entry(allowed(provider, path), name);
            case KAFKAS + "EnvVarConfigProvider" -> variable(provider, path, name);
            case "" -> throw new IOException(classKey + " is not set");
            default -> ofPlugin(provider, path, name);
        };
    }

    private String ofPlugin(String provider, String path, String name) throws IOException {
        var wanted = written.values().stream()
                .flatMap(text -> VARIABLE.matcher(text).results())
                .filter(variable -> variable.group(1).equals(provider)
                        && Objects.requireNonNullElse(variable.group(2), "").equals(path))
                .map(variable -> variable.group(3))
                .collect(Collectors.toSet());
        try {
            if (plugins.values(provider, path, wanted).get(name) instanceof String value) {
                return value;
            }
        } catch (PluginException e) {
            throw new IOException(e.getMessage().replaceFirst("\\.$", ""), e);
        }
        throw new IOException("its provider does not know it");
    }

    private Path allowed(String provider, String text) throws IOException {
        var path = Path.of(text).normalize();
        var key = KEY + "." + provider + ".param.allowed.paths";
        var roots = items(written.getOrDefault(key, ""));
        if (!roots.isEmpty()
                && roots.stream()
                        .noneMatch(root -> path.startsWith(Path.of(root).normalize()))) {
            throw new IOException(key + " does not include " + path);
        }
        return path;
    }

    private static String property(Path file, String name) throws IOException {
        var properties = new Properties();
        properties.load(new StringReader(TextReader.withoutMark(read(file), StandardCharsets.UTF_8)));
        var value = properties.getProperty(name);
        if (value == null) {
            throw new IOException(file + " has no key " + name);
        }
        return value;
    }

    private static String entry(Path directory, String name) throws IOException {
        var file = directory.resolve(name).normalize();
        if (!directory.equals(file.getParent())) {
            throw new IOException(name + " is not the name of a file in " + directory);
        }
        return read(file);
    }

    private String variable(String provider, String path, String name) throws IOException {
        var key = KEY + "." + provider + ".param.allowlist.pattern";
        if (!path.isEmpty()) {
            throw new IOException("it must have the form ${" + provider + ":NAME}");
        }
        if (!name.matches(written.getOrDefault(key, ".*"))) {
            throw new IOException(key + " does not match " + name);
        }
        if (!environment.containsKey(name)) {
            throw new IOException("the environment has no " + name);
        }
        return environment.get(name);
    }

    private static String read(Path file) throws IOException {
        byte[] bytes;
        try (var in = Files.newInputStream(file)) {
            bytes = in.readNBytes(MAX_FILE_BYTES + 1);
        } catch (IOException e) {
            throw new IOException(FileFailure.explain(e, file), e);
        }
        if (bytes.length > MAX_FILE_BYTES) {
            throw new IOException(file + " is larger than 1 MiB");
        }
        try {
            return UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
        } catch (CharacterCodingException e) {
            throw new IOException(file + " is not in UTF-8", e);
        }
    }

    private static List<String> items(String text) {
        return Stream.of(text.split(",", -1))
                .map(String::trim)
                .filter(item -> !item.isEmpty())
                .toList();
    }
}
