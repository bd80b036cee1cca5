package io.barnabas.compat.differential;

import java.util.List;

import org.apache.kafka.common.message.CreateDelegationTokenRequestData;
import org.apache.kafka.common.message.DescribeDelegationTokenRequestData;
import org.apache.kafka.common.message.ExpireDelegationTokenRequestData;
import org.apache.kafka.common.message.RenewDelegationTokenRequestData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;

/** Requests about ACLs, tokens and SASL to a broker without security. {@link SecurityAdminIT} has a secured one. */
final class UnusedFeatureScenarios {
    private UnusedFeatureScenarios() {}

    static List<Scenario> all() {
        return List.of(
                new Scenario("acls-without-authorizer", UnusedFeatureScenarios::acls),
                new Scenario("delegation-tokens-on-plaintext", UnusedFeatureScenarios::delegationTokens),
                new Scenario("sasl-on-plaintext", UnusedFeatureScenarios::sasl));
    }

    /** The scenarios whose requests Kafka's controller handles correctly too. */
    static List<Scenario> ofController() {
        return all().stream()
                .filter(scenario ->
                        List.of("acls-without-authorizer", "sasl-on-plaintext").contains(scenario.name()))
                .toList();
    }

    private static void acls(Session session) {
        for (int version = 1; version <= 3; version++) {
            session.call(AclScenarios.describe(AclScenarios.any()), version);
            session.call(AclScenarios.create(AclScenarios.acl("a"), AclScenarios.acl("b")), version);
            session.call(AclScenarios.delete(AclScenarios.any(), AclScenarios.any()), version);
            session.call(AclScenarios.create(), version);
            session.call(AclScenarios.delete(), version);
        }
    }

    private static void delegationTokens(Session session) {
        for (int version = 1; version <= 3; version++) {
            session.call(new CreateDelegationTokenRequestData(), version);
            session.call(new DescribeDelegationTokenRequestData().setOwners(null), version);
        }
        for (int version = 1; version <= 2; version++) {
            session.call(new RenewDelegationTokenRequestData().setHmac(new byte[] {1}), version);
            session.call(new ExpireDelegationTokenRequestData().setHmac(new byte[] {1}), version);
        }
    }

    private static void sasl(Session session) {
        for (int version = 0; version <= 1; version++) {
            session.call(new SaslHandshakeRequestData().setMechanism("PLAIN"), version);
        }
        for (int version = 0; version <= 2; version++) {
            session.call(new SaslAuthenticateRequestData().setAuthBytes(new byte[] {0}), version);
        }
    }
}
