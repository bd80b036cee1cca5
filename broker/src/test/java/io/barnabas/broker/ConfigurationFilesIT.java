package io.barnabas.broker;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;

import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.config.ConfigException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Starts a broker with typical configuration files of Apache Kafka. The broker refuses those with security settings
 * that it cannot enforce. {@code compat-tests} starts Apache Kafka with the same files.
 */
@Tag("slow")
class ConfigurationFilesIT {
    @TempDir
    Path home;

    private Broker start(String file, Map<String, String> more) {
        var properties = new Properties();
        try (var in = getClass().getResourceAsStream("configurations/" + file + ".properties")) {
            properties.load(in);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        var values = new HashMap<String, String>();
        for (var key : properties.stringPropertyNames()) {
            var value =
                    properties.getProperty(key).replace("CONTROLLER_PORT", "0").replace("PORT", "0");
            values.put(key, value.replace("DATA", home.toString()));
        }
        values.put("admin.listeners", "");
        values.putAll(more);
        return Broker.start(BrokerConfig.of(values), () -> {});
    }

    @ParameterizedTest
    @ValueSource(strings = {"bootstrap-servers", "broker-id-beside-node-id", "leftovers-of-zookeeper"})
    void aBrokerStarts(String file) {
        try (var broker = start(file, Map.of())) {
            assertTrue(broker.port("PLAINTEXT") > 0);
        }
    }

    @Test
    void anAuthorizerThatCannotBeLoadedPreventsTheStart() {
        var own = "org.example.Authorizer";
        var refusal =
                assertThrows(ConfigException.class, () -> start("authorizer", Map.of("authorizer.class.name", own)));
        assertTrue(refusal.getMessage().contains("authorizer.class.name"), refusal::getMessage);
        start("authorizer", Map.of("authorizer.class.name", own, "allow.unenforced.security.settings", "true"))
                .close();
    }

    @Test
    void anAuthorizerThatAllowsEverythingWithoutAclsIsAccepted() {
        start("authorizer", Map.of("allow.everyone.if.no.acl.found", "true")).close();
    }
}
