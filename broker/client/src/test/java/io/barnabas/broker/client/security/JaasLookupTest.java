package io.barnabas.broker.client.security;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;

import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.security.JaasContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static io.barnabas.broker.client.security.JaasLookup.PLAIN_MODULE;
import static io.barnabas.broker.client.security.JaasLookup.SCRAM_MODULE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class JaasLookupTest {
    private static final String FILE = "java.security.auth.login.config";
    private static final String ALLOWED = "org.apache.kafka.allowed.login.modules";

    @TempDir
    private Path folder;

    @AfterEach
    void forgetProperties() {
        List.of(FILE, ALLOWED).forEach(System::clearProperty);
    }

    @Test
    void inlineSettingsMeanWhatTheyMeanInKafka() {
        var pieces = List.of(
                " a=\"hunter\"",
                " user_b.c-d='hunter x'",
                " e=hunter",
                " f = \"\"",
                " \"g@h\"=\"hunter\\\"\\n\\101\"",
                " i=\"hunter;ü\"",
                "/* hunter */",
                "\n",
                "\t",
                "// hunter\n",
                " j=7",
                "hunter",
                "\"",
                "=",
                ";");
        var random = new Random(1);
        int accepted = 0;
        for (int i = 0; i < 2000; i++) {
            var text = new StringBuilder(PLAIN_MODULE).append(i % 2 == 0 ? " required " : "\n OPTIONAL ");
            random.ints(random.nextInt(5), 0, pieces.size()).forEach(piece -> text.append(pieces.get(piece)));
            var config = text.append(';').toString();
            var kafkas = asKafkaReads(config);
            if (kafkas.isPresent()) {
                assertEquals(kafkas.get(), ofClient(config).options(), config);
                accepted++;
            } else {
                var error = assertThrows(SettingsException.class, () -> ofClient(config), config);
                assertFalse(error.getMessage().contains("hunter"), error.getMessage());
            }
        }
        assertTrue(accepted > 500 && accepted < 1500, accepted + " were accepted");
    }

    /** Kafka takes a sign that stands in place of a name as an option without a name, which is of no use. */
    private static Optional<Map<String, ?>> asKafkaReads(String config) {
        try {
            var context = JaasContext.loadClientContext(Map.of("sasl.jaas.config", new Password(config)));
            var options = new HashMap<>(context.configurationEntries().get(0).getOptions());
            return options.containsKey(null) ? Optional.empty() : Optional.of(options);
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    @Test
    void aForeignModuleIsRefusedByName() {
        for (var module : List.of("com.sun.security.auth.module.JndiLoginModule", "org.example.OwnModule")) {
            var error = assertThrows(SettingsException.class, () -> ofClient(module + " required key=\"hunter\";"));
            assertTrue(error.getMessage().startsWith("sasl.jaas.config names the login module " + module + ", which"));
        }
        var error = assertThrows(SettingsException.class, () -> ofClient("hunter required;"));
        assertFalse(error.getMessage().contains("hunter"));
    }

    @Test
    void theJvmCanLimitTheModules() {
        System.setProperty(ALLOWED, "x.Y, " + SCRAM_MODULE);
        assertThrows(SettingsException.class, () -> ofClient(PLAIN_MODULE + " required;"));
        assertEquals(Map.of(), ofClient(SCRAM_MODULE + " required;").options());
    }

    @Test
    void aListenerLooksInlineThenInItsSectionThenInTheCommonOne() throws IOException {
        useFile("""
                // Users of all listeners
                KafkaServer {
                  %1$s required user_common="${java.version}" username="plain" password="one";
                  %2$s required username="scram" user_intruder="x";
                };
                inner.KafkaServer { %1$s required user_inner="x"; };
                """);
        var settings = SecuritySettings.of(Map.of(
                "listener.name.outer.plain.sasl.jaas.config", PLAIN_MODULE + " required user_outer=x;",
                "listener.name.inner.sasl.jaas.config", PLAIN_MODULE + " required user_ignored=x;",
                "sasl.jaas.config", PLAIN_MODULE + " required user_ignored=x;"));

        assertEquals(Map.of("outer", "x"), ofServer(settings, "OUTER", "PLAIN").optionsAfter("user_"));
        assertEquals(Map.of("inner", "x"), ofServer(settings, "INNER", "PLAIN").optionsAfter("user_"));
        assertEquals(
                Map.of("common", System.getProperty("java.version")),
                ofServer(settings, "OTHER", "PLAIN").optionsAfter("user_"));
        assertEquals(
                Optional.of("scram"),
                ofServer(settings, "OTHER", "SCRAM-SHA-256").option("username"));
        assertThrows(SettingsException.class, () -> ofServer(settings, "OTHER", "GSSAPI"));
    }

    @Test
    void aClientFindsItsSectionInAFileFromWindows() throws IOException {
        useFile("\uFEFFKafkaClient {\r\n\t%1$s required\r\n\tpassword=\" blank \";\r\n};");
        var entry = JaasLookup.ofClient(SecuritySettings.of(Map.of("sasl.mechanism", "PLAIN")));
        assertEquals(Optional.of(" blank "), entry.option("password"));
        assertFalse(entry.toString().contains("blank"));
    }

    @Test
    void anErrorInTheFileNamesTheLineAndNothingInIt() throws IOException {
        useFile("KafkaClient {\n%1$s required\npassword=\"a\" \"b\" hunter;\n};");
        var error = assertThrows(SettingsException.class, () -> JaasLookup.ofClient(SecuritySettings.of(Map.of())));
        assertEquals(
                "The JAAS file " + folder.resolve("jaas.conf") + " has an error in or before line 3.",
                error.getMessage());
        assertNull(error.getCause());
    }

    @Test
    void missingSettingsNameTheKeyWithBothPrefixes() {
        var error = assertThrows(
                SettingsException.class, () -> ofServer(SecuritySettings.of(Map.of()), "SASL_SSL", "PLAIN"));
        assertTrue(error.getMessage().contains("Set listener.name.sasl_ssl.plain.sasl.jaas.config, or"));
    }

    private void useFile(String format) throws IOException {
        var file = Files.writeString(folder.resolve("jaas.conf"), format.formatted(PLAIN_MODULE, SCRAM_MODULE));
        System.setProperty(FILE, file.toString());
    }

    private static JaasEntry ofClient(String config) {
        return JaasLookup.ofClient(SecuritySettings.of(Map.of("sasl.mechanism", "PLAIN", "sasl.jaas.config", config)));
    }

    private static JaasEntry ofServer(SecuritySettings settings, String listener, String mechanism) {
        return JaasLookup.ofServer(settings.ofListener(listener), listener, mechanism);
    }
}
