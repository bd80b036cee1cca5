package io.barnabas.broker.security.sasl;

import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

import io.barnabas.broker.client.security.JaasLookup;
import io.barnabas.broker.client.security.SettingsException;
import io.barnabas.broker.network.GuardedListener;
import io.barnabas.broker.telemetry.Telemetry;
import io.barnabas.broker.testing.CapturedLog;
import io.barnabas.storage.runtime.Clock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** How the configuration becomes the mechanisms of each listener. */
class SaslListenersTest {
    private static final String MAP = "listener.security.protocol.map";

    @Test
    void eachListenerHasItsOwnSettings() {
        try (var logins = logins(Map.of(
                MAP,
                "PLAINTEXT:PLAINTEXT,SASL:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT",
                "listener.name.controller.sasl.enabled.mechanisms",
                " SCRAM-SHA-512 , SCRAM-SHA-512,",
                "listener.name.controller.sasl.server.max.receive.size",
                "1000",
                "connections.max.reauth.ms",
                "5",
                "listener.name.sasl.plain.connections.max.reauth.ms",
                "7"))) {
            assertNull(logins.ofListener("PLAINTEXT"));
            assertEquals(
                    List.of("SCRAM-SHA-512"), logins.ofListener("CONTROLLER").mechanismNames());
            assertEquals(1_000, logins.ofListener("CONTROLLER").maxFrameBytes());
            var ofClients = logins.ofListener("SASL").mechanisms();
            assertEquals(7, ofClients.get("PLAIN").maxSessionMs());
            assertEquals(5, ofClients.get("SCRAM-SHA-256").maxSessionMs());
        }
    }

    @ParameterizedTest
    @CsvSource({
        "sasl.enabled.mechanisms, AWS_MSK_IAM",
        "listener.name.sasl.sasl.enabled.mechanisms, ''",
        "listener.name.sasl.plain.sasl.server.callback.handler.class, com.example.Ldap",
        "listener.name.sasl.scram-sha-256.sasl.server.callback.handler.class, com.example.Ldap",
        "principal.builder.class, com.example.Teams",
        "listener.name.plaintext.principal.builder.class, com.example.Teams",
        "listener.name.sasl.plain.sasl.login.class, com.example.Login",
        "listener.name.sasl.plain.sasl.login.callback.handler.class, com.example.Vault",
        "listener.name.sasl.plain.sasl.jaas.config, ''",
        "listener.name.sasl.scram-sha-256.sasl.jaas.config, com.sun.security.auth.module.JndiLoginModule required;"
    })
    void refusesWhatItCannotHonour(String key, String value) {
        var refusal = assertThrows(SettingsException.class, () -> logins(Map.of(key, value)));
        assertTrue(refusal.getMessage().contains(key), refusal.getMessage());
    }

    @Test
    void noBuilderIsLoadedWhereSecurityIsUnenforced() {
        try (var logins = logins(
                Map.of("principal.builder.class", "com.example.Teams", "allow.unenforced.security.settings", "true"))) {
            assertTrue(logins.builders().isEmpty());
        }
    }

    @Test
    void warnsOfWeakAndUselessSettings() {
        try (var log = CapturedLog.of(SaslListeners.class.getName())) {
            logins(Map.of(
                            "sasl.jaas.config",
                            JaasLookup.SCRAM_MODULE + " required;",
                            "listener.name.sasl.plain.sasl.jaas.config",
                            JaasLookup.PLAIN_MODULE + " required username=\"admin\" password=\"hidden\";"))
                    .close();
            assertEquals(2, log.lines("without TLS").size());
            assertEquals(1, log.lines("Nobody can log in with PLAIN").size());
            assertEquals(
                    1,
                    log.lines("sasl.jaas.config has no effect on SCRAM-SHA-256").size());
            assertEquals(List.of(), log.lines("hidden"));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "0, 9223372036854775807,",
        "50, 9223372036854775807, 50",
        "0, 130, 30",
        "20, 130, 20",
        "50, -9223372036854775808, 0",
        "9223372036854775807, 9223372036854775806, 3153600000000"
    })
    void aSessionEndsAtTheEarlierLimit(long maxSessionMs, long expiresAtMs, Long lifetimeMs) {
        assertEquals(
                lifetimeMs == null ? OptionalLong.empty() : OptionalLong.of(lifetimeMs),
                new SecuredListener.Offer(null, maxSessionMs, null).lifetimeMs(expiresAtMs, 100));
    }

    private static SaslListeners logins(Map<String, String> overrides) {
        return SaslListeners.of(GuardedListener.config(overrides), new Telemetry(), Clock.SYSTEM);
    }
}
