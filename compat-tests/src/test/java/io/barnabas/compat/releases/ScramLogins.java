package io.barnabas.compat.releases;

import java.util.Map;
import java.util.Set;

import io.barnabas.compat.cluster.ChildBroker;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.security.token.delegation.DelegationToken;

/** Logs in at the listener {@link #USERS}. A login is the options of a JAAS entry. */
final class ScramLogins {
    static final String USERS = "USERS";
    static final String SCRAM = "org.apache.kafka.common.security.scram.ScramLoginModule required";

    private ScramLogins() {}

    static Set<String> topics(ChildBroker broker, String login) throws Exception {
        try (var admin = connect(broker, login)) {
            return admin.listTopics().names().get();
        }
    }

    static Admin connect(ChildBroker broker, String login) {
        return Admin.create(settings(broker, login));
    }

    static Map<String, Object> settings(ChildBroker broker, String login) {
        return Map.of(
                "bootstrap.servers",
                broker.bootstrapServers(USERS),
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                "SCRAM-SHA-256",
                "sasl.jaas.config",
                SCRAM + " " + login + ";");
    }

    static String password(String user, String password) {
        return "username=\"" + user + "\" password=\"" + password + "\"";
    }

    static String token(DelegationToken token) {
        return password(token.tokenInfo().tokenId(), token.hmacAsBase64String()) + " tokenauth=\"true\"";
    }

    static UserScramCredentialUpsertion user(String name, String password) {
        return new UserScramCredentialUpsertion(
                name, new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4_096), password);
    }
}
