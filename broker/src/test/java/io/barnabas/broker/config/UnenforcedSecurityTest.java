package io.barnabas.broker.config;

import java.util.HashMap;
import java.util.Map;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class UnenforcedSecurityTest {
    private static final String STANDARD = "org.apache.kafka.metadata.authorizer.StandardAuthorizer";

    private static BrokerConfig with(String... pairs) {
        var values = new HashMap<>(Map.of(
                "process.roles", "broker,controller",
                "node.id", "1",
                "controller.quorum.voters", "1@localhost:9093",
                "controller.listener.names", "CONTROLLER",
                "listeners", "PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093"));
        for (int i = 0; i < pairs.length; i += 2) {
            values.put(pairs[i], pairs[i + 1]);
        }
        return BrokerConfig.of(values);
    }

    @Test
    void theMessageNamesEachKeyItsConsequenceAndASolution() {
        assertEquals(
                "Barnabas cannot load this kind of plugin, so it cannot enforce client.quota.callback.class (default quotas and"
                        + " log.dir.min.free.bytes can replace most such classes). Remove these"
                        + " settings, or set allow.unenforced.security.settings=true to run without this protection and without ACLs.",
                UnenforcedSecurity.refusal(with("client.quota.callback.class", "org.example.Quotas"))
                        .orElseThrow());
    }

    @ParameterizedTest
    @CsvSource({
        "client.quota.callback.class, org.example.Quotas",
    })
    void unenforcedSettingsAreRefusedUntilTheOperatorAcceptsThem(String key, String value) {
        assertTrue(UnenforcedSecurity.refusal(with(key, value)).orElse("").contains(key), key);
        assertFalse(UnenforcedSecurity.refusal(with(key, value, UnenforcedSecurity.ACCEPTED, "true"))
                .isPresent());
    }

    @ParameterizedTest
    @CsvSource({
        "authorizer.class.name, ''",
        "principal.builder.class, org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder",
        "principal.builder.class, org.example.Principals",
        "listener.name.plaintext.principal.builder.class, org.example.Principals",
        "listener.name.other.principal.builder.class, org.example.Principals",
        "max.connections.per.ip.overrides, '10.0.0.1:5,10.0.0.2:0'",
        "authorizer.class.name, " + STANDARD,
        "authorizer.class.name, kafka.security.authorizer.AclAuthorizer",
        "authorizer.class.name, org.example.Authorizer",
        "super.users, User:admin",
        "allow.everyone.if.no.acl.found, false",
        "sasl.enabled.mechanisms, PLAIN",
        "ssl.client.auth, required",
        "connections.max.reauth.ms, 1000",
        "delegation.token.secret.key, secret",
        "early.start.listeners, CONTROLLER",
    })
    void settingsThatAreEnforcedOrThatKafkaIgnoresAreAccepted(String key, String value) {
        assertEquals("", UnenforcedSecurity.refusal(with(key, value)).orElse(""));
    }

    @ParameterizedTest
    @CsvSource({
        "listener.name.plaintext.principal.builder.class, org.example.Principals",
    })
    void unenforcedSettingsAreAlsoRefusedAtRunTime(String key, String value) {
        var refusal = DynamicConfigs.refusal(with(), Map.of(key, value), true);
        assertTrue(refusal.orElse("").contains(key), refusal::toString);
        var accepting = with(UnenforcedSecurity.ACCEPTED, "true");
        assertEquals(
                "", DynamicConfigs.refusal(accepting, Map.of(key, value), true).orElse(""));
    }

    @ParameterizedTest
    @CsvSource({
        "metric.reporters, org.example.CruiseControlMetricsReporter, auto.balance.enable",
        "principal.builder.class, org.example.Principals, switches off principal.builder.class",
        "kafka.metrics.reporters, org.example.StatsD, Read the MBeans",
        "create.topic.policy.class.name, org.example.Names, switches off create.topic.policy.class.name",
    })
    void theStartNamesAPluginThatIsNotLoaded(String key, String value, String words) {
        var warnings =
                with(key, value, UnenforcedSecurity.ACCEPTED, "true").warnings().toString();
        assertTrue(warnings.contains(words), warnings);
    }

    @Test
    void aClassForTlsIsRefusedWhereAListenerWouldUseIt() {
        var key = "ssl.engine.factory.class";
        assertFalse(SecurityRefusals.of(with(key, "org.example.Engines")).isPresent());
        var withTls = with(
                key, "org.example.Engines", "listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:SSL");
        assertTrue(SecurityRefusals.of(withTls).orElse("").contains(key));
    }

    @Test
    void acceptingUnenforcedSettingsSwitchesTheAclsOffWithAWarning() {
        assertTrue(with("authorizer.class.name", STANDARD).enforcesAcls());
        var accepting = with("authorizer.class.name", STANDARD, UnenforcedSecurity.ACCEPTED, "true");
        assertFalse(accepting.enforcesAcls());
        assertTrue(accepting.warnings().toString().contains("=true switches off authorizer.class.name"));
    }

    @Test
    void acceptingUnenforcedSettingsSwitchesAnAuthorizerPluginOffWithAWarning() {
        assertTrue(with("authorizer.class.name", "org.example.Own").hasAuthorizerPlugin());
        var accepting = with("authorizer.class.name", "org.example.Own", UnenforcedSecurity.ACCEPTED, "true");
        assertFalse(accepting.hasAuthorizerPlugin());
        assertTrue(accepting.warnings().toString().contains("=true switches off authorizer.class.name"));
    }
}
