package io.barnabas.broker.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class ConfigProvidersTest {
    private static final String KAFKAS = "org.apache.kafka.common.config.provider.";

    @TempDir
    Path dir;

    private final Map<String, String> file = new HashMap<>(Map.of(
            "config.providers", "file,dir,env",
            "config.providers.file.class", KAFKAS + "FileConfigProvider",
            "config.providers.dir.class", KAFKAS + "DirectoryConfigProvider",
            "config.providers.env.class", KAFKAS + "EnvVarConfigProvider",
            "process.roles", "broker,controller",
            "node.id", "1",
            "controller.quorum.voters", "1@localhost:9093",
            "controller.listener.names", "CONTROLLER",
            "listeners", "PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093"));

    @BeforeEach
    void writeSecrets() throws IOException {
        Files.writeString(dir.resolve("secrets.properties"), "a = k\u00f6ln $1 \\\\\r\nnested=${env:PATH}\n");
        Files.writeString(dir.resolve("b"), "two\nlines\n");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "${file:DIR/secrets.properties:a}",
                "x ${dir:DIR:b} y ${file:DIR/secrets.properties:a}",
                "${file:DIR/secrets.properties:nested}",
                "${env:PATH}",
                "${env::PATH}",
                "${other:DIR:b} ${PATH} ${",
                "${file:DIR/secrets.properties:absent}",
                "${dir:DIR/sub:../b}",
            })
    void valuesAreThoseOfKafka(String text) {
        file.put("key", text.replace("DIR", dir.toString()));
        var ofKafka = new AbstractConfig(new ConfigDef(), file, false).originalsStrings();
        assertEquals(
                ofKafka.get("key"),
                ConfigProviders.resolve(file, System.getenv()).values().get("key"));
    }

    @ParameterizedTest
    @CsvSource({
        "config.providers.file.param.allowed.paths, DIR/sub, ${file:DIR/sub/../secrets.properties:a}, does not include",
        "config.providers.env.param.allowlist.pattern, KAFKA_.*, ${env:PATH}, does not match PATH",
        "config.providers.env.class, org.example.Vault, ${env:PATH}, the class org.example.Vault is missing",
        "broker.rack, a, ${file:DIR/secrets.properties:absent}, has no key absent",
        "broker.rack, a, ${file:DIR/absent:a}, absent",
    })
    void aVariableWithoutValueStopsASecuredNodeAndWarnsOnAnother(String key, String value, String text, String why) {
        file.put(key, value.replace("DIR", dir.toString()));
        file.put("ssl.key.password", text.replace("DIR", dir.toString()));
        var plain = BrokerConfig.of(file);
        assertEquals(Optional.empty(), SecurityRefusals.of(plain));
        assertTrue(plain.warnings().toString().contains(why), plain.warnings()::toString);

        file.put("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:SSL");
        var refusal = SecurityRefusals.of(BrokerConfig.of(file)).orElseThrow();
        assertTrue(refusal.contains(" in ssl.key.password has no value") && refusal.contains(why), refusal);
    }

    @ParameterizedTest
    @CsvSource({
        "listener.name.plaintext.plain.sasl.jaas.config, Module required user_admin=\"${vault:hidden}\";",
        "listener.name.plaintext.oauthbearer.sasl.oauthbearer.client.credentials.client.secret, ${vault:hidden}",
        "delegation.token.secret.key, ${vault:/hidden:key}",
    })
    void aSecretWithoutItsProviderStopsASecuredNodeAndWarnsOnAnother(String key, String text) {
        file.put(key, text);
        for (int run = 0; run < 2; run++) {
            file.put("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT");
            var plain = BrokerConfig.of(file);
            assertEquals(Optional.empty(), SecurityRefusals.of(plain));
            assertTrue(plain.warnings().toString().contains(key + " has a variable"), plain.warnings()::toString);

            file.put("listener.security.protocol.map", "PLAINTEXT:SASL_SSL,CONTROLLER:PLAINTEXT");
            var refusal = SecurityRefusals.of(BrokerConfig.of(file)).orElseThrow();
            assertTrue(refusal.contains(key) && !refusal.contains("hidden"), refusal);
            file.remove("config.providers");
        }
    }

    @Test
    void textThatOnlyLooksLikeAVariableIsAllowedInOtherKeysAndFromAProvider() {
        file.put("listener.security.protocol.map", "PLAINTEXT:SASL_SSL,CONTROLLER:PLAINTEXT");
        file.put("broker.rack", "${vault:a}");
        file.put("admin.metrics.token", "${file:" + dir + "/secrets.properties:nested}");
        assertEquals(Optional.empty(), SecurityRefusals.of(BrokerConfig.of(file)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"${file:DIR/secrets.properties:absent}", "${vault:token}"})
    void aMetricsTokenWithoutValueStopsEveryNode(String text) {
        file.put("admin.metrics.token", text.replace("DIR", dir.toString()));
        assertTrue(SecurityRefusals.of(BrokerConfig.of(file)).orElse("").contains("admin.metrics.token"));
    }

    @Test
    void dynamicConfigsAreNotResolved() {
        var variable = "${dir:" + dir + ":b}";
        var config = BrokerConfig.of(file).withDynamic(Map.of(), Map.of("listener.name.a.ssl.key.password", variable));
        assertEquals(Optional.of(variable), config.securityOf("A").text("ssl.key.password"));
        assertEquals(List.of(), config.warnings());
    }

    @Test
    void aLineOfAPrivateKeyDoesNotGetIntoAWarning() {
        file.put("MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQg", "");
        var warnings = BrokerConfig.of(file).warnings();
        assertEquals(1, warnings.size());
        assertFalse(warnings.get(0).contains("MIGH"), warnings::toString);
    }
}
