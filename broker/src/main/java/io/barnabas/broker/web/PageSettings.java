package io.barnabas.broker.web;

import java.io.IOException;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.config.ClientProperties;
import io.barnabas.broker.schema.RegistryClient;
import io.barnabas.broker.schema.SchemaRegistry;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What the page may do beside showing the cluster.
 *
 * @param actors the visitors who may use its actions
 * @param allowsAnonymousAdministration whether they may administer a secured cluster without a login
 * @param hasBuiltInRegistry whether this node has {@code schema.registry.listeners}
 * @param registryUrl another registry, which then decodes the records
 * @param registryFile a client file with the registry's credentials
 * @param clusterName what the page calls the cluster
 */
public record PageSettings(
        RecordReaders actors,
        boolean allowsAnonymousAdministration,
        boolean hasBuiltInRegistry,
        Optional<String> registryUrl,
        Optional<String> registryFile,
        Optional<String> clusterName) {
    static final String ACTIONS = "admin.page.actions";
    static final String ANONYMOUS_ADMINISTRATION = "admin.page.allow.anonymous.administration";
    private static final Logger LOG = LoggerFactory.getLogger(PageSettings.class);

    static PageSettings of(BrokerConfig config) {
        return new PageSettings(
                RecordReaders.valueOf(config.text(ACTIONS).orElseThrow().toUpperCase(Locale.ROOT)),
                config.booleanValue(ANONYMOUS_ADMINISTRATION),
                !config.schemaRegistryListeners().isEmpty(),
                config.text("schema.registry.url").filter(url -> !url.isBlank()),
                config.text("schema.registry.config").filter(file -> !file.isBlank()),
                config.text("admin.page.cluster.name").filter(name -> !name.isBlank()));
    }

    Optional<SchemaRegistry> openRegistry() {
        return registryUrl.map(
                url -> new SchemaRegistry(() -> new RegistryClient(url, clientKeys()), PageSettings::logOutage));
    }

    /** The reason can contain the registry's URL or a file path, so visitors get only a general sentence. */
    static String logOutage(String reason) {
        LOG.warn("The schema registry cannot be used. {}", reason);
        return "The registry cannot be used now. The log of the node has the reason.";
    }

    private Map<String, String> clientKeys() throws IOException {
        try {
            return registryFile.isEmpty() ? Map.of() : ClientProperties.read(registryFile.get());
        } catch (IOException e) {
            throw new IOException("schema.registry.config: " + e.getMessage(), e);
        }
    }

    /** The URL may have a password. */
    @Override
    public String toString() {
        return ACTIONS + "=" + actors;
    }
}
