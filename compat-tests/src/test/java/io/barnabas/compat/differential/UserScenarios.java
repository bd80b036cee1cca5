package io.barnabas.compat.differential;

import java.util.List;
import java.util.stream.Stream;

import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialDeletion;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialUpsertion;
import org.apache.kafka.common.message.CreateDelegationTokenRequestData;
import org.apache.kafka.common.message.CreateDelegationTokenRequestData.CreatableRenewers;
import org.apache.kafka.common.message.CreateDelegationTokenResponseData;
import org.apache.kafka.common.message.DescribeDelegationTokenRequestData;
import org.apache.kafka.common.message.DescribeDelegationTokenRequestData.DescribeDelegationTokenOwner;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.ExpireDelegationTokenRequestData;
import org.apache.kafka.common.message.ExpireDelegationTokenResponseData;
import org.apache.kafka.common.message.RenewDelegationTokenRequestData;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** Manages SCRAM credentials and delegation tokens. Each scenario leaves none behind. */
final class UserScenarios {
    private static final long HOUR_MS = 3_600_000;
    private static final byte TOKEN = 6;
    private static final byte USER = 7;
    private static final byte DESCRIBE = 8;
    private static final byte CREATE_TOKENS = 13;
    private static final byte DESCRIBE_TOKENS = 14;

    private UserScenarios() {}

    static void scram(SecuritySteps steps, int version) {
        steps.change(
                alter(
                        List.of(delete("nobody", 1), delete("", 1), delete("odd", 3), delete("replaced", 1)),
                        set("alice", 1, 4_096),
                        set("ü=,", 2, 16_384),
                        set("replaced", 1, 4_096),
                        set("few", 1, 4_095),
                        set("many", 2, 16_385),
                        set("none", 0, 4_096),
                        set("both", 1, 4_096),
                        set("both", 2, 4_096)),
                version);
        steps.change(alter(List.of(), set("alice", 2, 8_192)), version);
        steps.change(alter(List.of(), set("alice", 1, 5_000)), version);
        steps.describe(new DescribeUserScramCredentialsRequestData().setUsers(null), version);
        steps.describe(users(), version);
        steps.describe(users("alice", "bob", "ü=,", "", "ü=,"), version);
        steps.change(alter(List.of(delete("alice", 1), delete("alice", 2))), version);
        steps.change(alter(List.of(delete("alice", 1)), set("alice", 2, 4_096)), version);
        steps.change(alter(List.of(delete("alice", 1), delete("ü=,", 1))), version);
        steps.describe(users(), version);
        steps.change(alter(List.of(delete("alice", 2), delete("ü=,", 2))), version);
        steps.change(alter(List.of()), version);
        steps.describe(users(), version);
    }

    /** The versions of RenewDelegationToken and ExpireDelegationToken end at 2. */
    static void tokenLifetimes(SecuritySteps steps, int version) {
        int lower = Math.min(version, 2);
        var request = new CreateDelegationTokenRequestData().setRenewers(List.of(renewer("User", "bob")));
        var hmac = created(steps, "alice", request, version).hmac();
        var brief = created(steps, "alice", request.duplicate().setMaxLifetimeMs(2 * HOUR_MS), version)
                .hmac();
        for (long periodMs : List.of(-1L, 0L, 3 * HOUR_MS, 1_000 * HOUR_MS)) {
            steps.as("bob", renew(hmac, periodMs), lower);
            steps.as("alice", renew(brief, periodMs), lower);
        }
        steps.as("alice", expire(hmac, Long.MAX_VALUE), lower);
        steps.as("bob", expire(hmac, 5 * HOUR_MS), lower);
        steps.as("alice", all(), version);
        for (var other : List.of(hmac, new byte[64], new byte[0])) {
            steps.as("admin", renew(other, -1), lower);
            // Unlike in Kafka, an administrator may remove any token.
            steps.as("carol", expire(other, -1), lower);
            steps.as("admin", expire(other, HOUR_MS), lower);
        }
        long expiryMs =
                ((ExpireDelegationTokenResponseData) steps.as("alice", expire(brief, 0), lower)).expiryTimestampMs();
        Session.await("the token has expired", () -> System.currentTimeMillis() > expiryMs);
        steps.as("alice", renew(brief, -1), lower);
        steps.as("admin", renew(brief, -1), lower);
        steps.as("alice", expire(brief, HOUR_MS), lower);
        steps.as("alice", all(), version);
        steps.as("alice", expire(brief, -1), lower);
        steps.as("bob", expire(hmac, -1), lower);
        steps.as("alice", expire(hmac, -1), lower);
        steps.as("alice", request.setRenewers(List.of(renewer("Group", "ops"))), version);
        steps.as("alice", all(), version);
    }

    /** Only version 3 of CreateDelegationToken names an owner. */
    static void tokenRights(SecuritySteps steps, int version) {
        var forBob = new CreateDelegationTokenRequestData()
                .setOwnerPrincipalType("User")
                .setOwnerPrincipalName("bob");
        steps.as("alice", forBob, 3);
        steps.change(forBob, 3);
        steps.change(
                AclScenarios.create(
                        AclScenarios.acl("User:bob").setResourceType(USER).setOperation(CREATE_TOKENS)),
                3);
        var ofBob = created(steps, "alice", forBob, 3);
        var ofAdmin = created(steps, "admin", new CreateDelegationTokenRequestData(), 3);
        for (var user : List.of("alice", "bob", "carol", "admin")) {
            steps.as(user, all(), version);
        }
        for (var owners : List.<List<String>>of(List.of(), List.of("alice"), List.of("carol", "admin"))) {
            var named = owners.stream().map(name -> new DescribeDelegationTokenOwner()
                    .setPrincipalType("User")
                    .setPrincipalName(name));
            steps.as("admin", all().setOwners(named.toList()), version);
        }
        var ofToken = AclScenarios.acl(ofAdmin.tokenId()).setResourceType(TOKEN).setOperation(DESCRIBE);
        var ofOwner = AclScenarios.acl("User:bob").setResourceType(USER).setOperation(DESCRIBE_TOKENS);
        for (var acl : List.of(ofToken, ofOwner)) {
            steps.change(AclScenarios.create(acl.setPrincipal("User:carol")), 3);
            steps.as("carol", all(), version);
        }
        steps.as("alice", expire(ofBob.hmac(), -1), 2);
        steps.as("bob", expire(ofBob.hmac(), -1), 2);
        steps.as("admin", expire(ofAdmin.hmac(), -1), 2);
        steps.change(AclScenarios.delete(AclScenarios.any()), 3);
    }

    private static CreateDelegationTokenResponseData created(
            SecuritySteps steps, String user, CreateDelegationTokenRequestData request, int version) {
        var response = (CreateDelegationTokenResponseData) steps.as(user, request, version);
        assertEquals(0, response.errorCode());
        return response;
    }

    private static CreatableRenewers renewer(String type, String name) {
        return new CreatableRenewers().setPrincipalType(type).setPrincipalName(name);
    }

    private static RenewDelegationTokenRequestData renew(byte[] hmac, long periodMs) {
        return new RenewDelegationTokenRequestData().setHmac(hmac).setRenewPeriodMs(periodMs);
    }

    private static ExpireDelegationTokenRequestData expire(byte[] hmac, long periodMs) {
        return new ExpireDelegationTokenRequestData().setHmac(hmac).setExpiryTimePeriodMs(periodMs);
    }

    private static DescribeDelegationTokenRequestData all() {
        return new DescribeDelegationTokenRequestData().setOwners(null);
    }

    private static AlterUserScramCredentialsRequestData alter(
            List<ScramCredentialDeletion> deletions, ScramCredentialUpsertion... upsertions) {
        return new AlterUserScramCredentialsRequestData()
                .setDeletions(deletions)
                .setUpsertions(List.of(upsertions));
    }

    private static ScramCredentialUpsertion set(String user, int mechanism, int iterations) {
        return new ScramCredentialUpsertion()
                .setName(user)
                .setMechanism((byte) mechanism)
                .setIterations(iterations)
                .setSalt(new byte[] {1})
                .setSaltedPassword(new byte[32]);
    }

    private static ScramCredentialDeletion delete(String user, int mechanism) {
        return new ScramCredentialDeletion().setName(user).setMechanism((byte) mechanism);
    }

    private static DescribeUserScramCredentialsRequestData users(String... names) {
        return new DescribeUserScramCredentialsRequestData()
                .setUsers(Stream.of(names)
                        .map(name -> new DescribeUserScramCredentialsRequestData.UserName().setName(name))
                        .toList());
    }
}
