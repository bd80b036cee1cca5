package io.barnabas.compat.plugins.sample;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

import org.apache.kafka.common.config.ConfigData;
import org.apache.kafka.common.config.provider.ConfigProvider;

/** Its values repeat what it was asked. */
public final class EchoProvider implements ConfigProvider {
    private String parameters;

    @Override
    public void configure(Map<String, ?> configs) {
        parameters = new TreeMap<>(configs).toString();
    }

    @Override
    public ConfigData get(String path) {
        throw new UnsupportedOperationException();
    }

    @Override
    public ConfigData get(String path, Set<String> keys) {
        if (path.equals("broken")) {
            throw new IllegalStateException("the vault is sealed");
        }
        return new ConfigData(keys.stream()
                .collect(Collectors.toMap(key -> key, key -> parameters + path + new TreeSet<>(keys) + key)));
    }

    @Override
    public void close() {}
}
