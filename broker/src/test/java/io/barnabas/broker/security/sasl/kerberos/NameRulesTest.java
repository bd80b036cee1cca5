package io.barnabas.broker.security.sasl.kerberos;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.barnabas.broker.client.security.SecuritySettings;
import io.barnabas.broker.client.security.SettingsException;
import org.apache.kafka.common.security.kerberos.KerberosName;
import org.apache.kafka.common.security.kerberos.KerberosShortNamer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class NameRulesTest {
    private static final String REALM = "EXAMPLE.COM";
    private static final List<String> RULES = List.of(
            "DEFAULT",
            "RULE:[1:$1]",
            "RULE:[1:$1@$0]",
            "RULE:[1:$1@$0](.*@OTHER\\.COM)s/@.*//",
            "RULE:[1:$1@$0](.*@OTHER\\.COM)s/@.*///L",
            "RULE:[2:$1@$0](kafka@.*)s/.*/broker/",
            "RULE:[2:$1%$2](.*admin)s/(.*)%(.*)/$2-$1/U",
            "RULE:[2:$2]s/a/b/g",
            "RULE:[2:$2]s/a/b/g/L",
            "RULE:[1:$1](Al.*)/L",
            "RULE:[3:$3]");
    private static final List<String> PRINCIPALS = List.of(
            "Alice@EXAMPLE.COM",
            "Alice@OTHER.COM",
            "alice@example.com",
            "Alice/admin@EXAMPLE.COM",
            "kafka/Banana.example.com@OTHER.COM",
            "HOST$1@EXAMPLE.COM",
            "a/b/c@EXAMPLE.COM",
            "a\\@b@EXAMPLE.COM");

    @Test
    void anyTwoRulesGiveKafkasName() {
        for (var first : RULES) {
            for (var second : RULES) {
                var ours = rules(first + " , " + second);
                var kafkas = KerberosShortNamer.fromUnparsedRules(REALM, List.of(first, second));
                for (var principal : PRINCIPALS) {
                    assertEquals(name(kafkas, principal), ours.userOf(principal), first + second + principal);
                }
            }
        }
    }

    private static Optional<String> name(KerberosShortNamer namer, String principal) {
        try {
            return Optional.of(namer.shortName(KerberosName.parse(principal)));
        } catch (IOException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    @Test
    void aRuleThatLeavesNothingGivesNoUser() {
        assertEquals(Optional.empty(), rules("RULE:[1:$1]s/.*//,DEFAULT").userOf("alice@" + REALM));
    }

    @ParameterizedTest
    @ValueSource(strings = {"default", "RULE:[:$1]", "RULE:[1:$2]", "RULE:[1:$]", "RULE:[1:$1]([)", "RULE:[1:$1]s/a/b"})
    void aBrokenRuleIsNamedAtTheStart(String rule) {
        var error = assertThrows(SettingsException.class, () -> rules("DEFAULT," + rule));
        assertTrue(error.getMessage().startsWith(NameRules.KEY + " has the rule " + rule + ", "), error.getMessage());
    }

    private static NameRules rules(String text) {
        return new NameRules(SecuritySettings.of(Map.of(NameRules.KEY, text)), REALM);
    }
}
