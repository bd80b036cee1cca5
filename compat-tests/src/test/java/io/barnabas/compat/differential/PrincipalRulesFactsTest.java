package io.barnabas.compat.differential;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

import io.barnabas.broker.config.PrincipalRules;
import org.apache.kafka.common.security.ssl.SslPrincipalMapper;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** Compares {@code ssl.principal.mapping.rules} with Kafka's own class. */
class PrincipalRulesFactsTest {
    private static final List<String> NAMES = List.of(
            "",
            "CN=Duke",
            "CN=Duke,OU=JavaSoft,O=Sun Microsystems,C=US",
            "CN=a/b,OU=Users",
            "CN=Doe\\, Jane,OU=Users",
            "CN=$1\\\\,OU=Users",
            "CN=two\nlines",
            "CN=İSTANBUL straße,OU=Users",
            "OU=Users");

    @ParameterizedTest
    @ValueSource(
            strings = {
                "DEFAULT",
                " DEFAULT , ",
                "RULE:^CN=(.*?),OU=Users$/$1/",
                "RULE:^CN=(.*?),OU=(.*?)$/$1@$2/L,DEFAULT",
                "RULE:^CN=([^,]*).*$/$1/U ,\n  RULE:^OU=(.*)/unit-$1/,,DEFAULT",
                "RULE:^CN=(a)\\/(b),.*/$2\\/$1/",
                "RULE:^CN=((\\\\, *|\\w)+)(,.*|$)/$1/",
                "RULE:^CN=(\\w{1,4}),?.*/$1,$0/",
                "RULE:^CN=(.*)/$1@$4/",
                "RULE:^CN=(.*)/$12/",
                "RULE:^CN=(.*)/\\$1/",
                "RULE:^CN=(?<name>.*)/${name}/",
                "RULE:(.*)/x$1/",
                "RULE:CN=(.*?)/$1/",
                "RULE:^CN=.*/$1/,DEFAULT",
                "RULE:.*//"
            })
    void namesTheSameUsers(String rules) {
        var ours = PrincipalRules.parse(rules, "key");
        for (var name : NAMES) {
            assertEquals(ofKafka(rules, name), ours.userOf(name), name);
        }
    }

    private static Optional<String> ofKafka(String rules, String name) {
        var mapper = SslPrincipalMapper.fromRules(rules);
        try {
            return Optional.of(mapper.getName(name));
        } catch (IOException | IndexOutOfBoundsException e) {
            return Optional.empty();
        }
    }
}
