package io.barnabas.broker.config;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

import io.barnabas.broker.plugin.PluginInstance;
import io.barnabas.broker.plugin.PluginLoader;

/** The user's own config providers, while one file is resolved. Each is asked once for each path, as in Kafka. */
final class ProviderPlugins implements AutoCloseable {
    private static final String KIND = "common.config.provider.ConfigProvider";

    private final Map<String, String> written;
    private final PluginLoader loader;
    private final Map<String, PluginInstance> byName = new HashMap<>();
    private final Map<List<String>, Map<?, ?>> byNameAndPath = new HashMap<>();

    ProviderPlugins(Map<String, String> written, Map<String, String> environment) {
        this.written = written;
        loader = new PluginLoader(written, environment);
    }

    /**
     * @param keys all that the file wants from this path. Two calls might return a user and a password that do not match
     * @throws PluginException if the provider fails
     */
    Map<?, ?> values(String provider, String path, Set<String> keys) {
        return byNameAndPath.computeIfAbsent(List.of(provider, path), first -> {
            var instance = byName.computeIfAbsent(provider, this::create);
            var answer =
                    loader.kafka(KIND).method("get", String.class, Set.class).call(instance.object(), path, keys);
            var data = loader.kafka("common.config.ConfigData").method("data").call(answer);
            return data == null ? Map.of() : (Map<?, ?>) data;
        });
    }

    private PluginInstance create(String provider) {
        var key = "config.providers." + provider + ".class";
        var prefix = "config.providers." + provider + ".param.";
        var parameters = written.keySet().stream()
                .filter(name -> name.startsWith(prefix))
                .collect(Collectors.toMap(name -> name.substring(prefix.length()), written::get));
        return loader.create(key, written.get(key), KIND).configure(parameters);
    }

    @Override
    public void close() {
        byName.values().forEach(PluginInstance::close);
    }
}
