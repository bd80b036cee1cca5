package io.barnabas.broker.web;

import java.io.IOException;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

import io.barnabas.broker.client.schema.RegistryClient;
import io.barnabas.broker.client.schema.SchemaException;
import io.barnabas.broker.client.schema.SchemaRegistry;
import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.config.ClientProperties;

/**
 * What the page may do beside showing the cluster.
 *
 * @param actors the visitors who may use its actions
 * @param registryUrl empty if records are not decoded
 * @param registryFile a client file with the registry's credentials
 */
public record PageSettings(RecordReaders actors, Optional<String> registryUrl, Optional<String> registryFile) {
    static final String ACTIONS = "admin.page.actions";

    static PageSettings of(BrokerConfig config) {
        return new PageSettings(
                RecordReaders.valueOf(config.text(ACTIONS).orElseThrow().toUpperCase(Locale.ROOT)),
                config.text("schema.registry.url").filter(url -> !url.isBlank()),
                config.text("schema.registry.config").filter(file -> !file.isBlank()));
    }

    Optional<SchemaRegistry> openRegistry() {
        return registryUrl.map(url -> new SchemaRegistry(() -> new RegistryClient(url, clientKeys())));
    }

    private Map<String, String> clientKeys() {
        try {
            return registryFile.isEmpty() ? Map.of() : ClientProperties.read(registryFile.get());
        } catch (IOException e) {
            throw new SchemaException("schema.registry.config: " + e.getMessage());
        }
    }

    /** The URL may have a password. */
    @Override
    public String toString() {
        return ACTIONS + "=" + actors;
    }
}
