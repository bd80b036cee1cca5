package io.barnabas.metadata.controller;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.barnabas.metadata.controller.decision.Decision;
import io.barnabas.metadata.controller.limits.SecurityLimits;
import io.barnabas.metadata.controller.security.ClientQuotasDecider;
import io.barnabas.metadata.controller.security.CreateAclsDecider;
import io.barnabas.metadata.controller.security.DeleteAclsDecider;
import io.barnabas.metadata.controller.security.ScramDecider;
import io.barnabas.metadata.controller.security.TokenRules;
import io.barnabas.metadata.controller.security.TokensDecider;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.metadata.image.TokenFingerprint;
import io.barnabas.metadata.image.TokensImage;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.acl.AclBinding;
import io.barnabas.protocol.message.AlterClientQuotasRequest;
import io.barnabas.protocol.message.AlterClientQuotasResponse;
import io.barnabas.protocol.message.AlterUserScramCredentialsRequest;
import io.barnabas.protocol.message.AlterUserScramCredentialsRequest.ScramCredentialUpsertion;
import io.barnabas.protocol.message.AlterUserScramCredentialsResponse;
import io.barnabas.protocol.message.CreateAclsRequest;
import io.barnabas.protocol.message.CreateAclsResponse;
import io.barnabas.protocol.message.CreateDelegationTokenRequest;
import io.barnabas.protocol.message.CreateDelegationTokenResponse;
import io.barnabas.protocol.message.DeleteAclsRequest;
import io.barnabas.protocol.message.DeleteAclsResponse;
import io.barnabas.protocol.message.ExpireDelegationTokenRequest;
import io.barnabas.protocol.metadata.DelegationTokenRecord;
import io.barnabas.protocol.metadata.FeatureLevelRecord;
import io.barnabas.protocol.metadata.RemoveDelegationTokenRecord;
import io.barnabas.protocol.metadata.UserScramCredentialRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The limits of the deciders, and what no request to Apache Kafka can show. The compatibility tests have the rest. */
class SecurityDecidersTest {
    private static final String ALICE = "User:alice";
    private static final String TOO_LONG = "x".repeat(SecurityLimits.MAX_LENGTH + 1);
    private static final MetadataImage LATEST = atLevel(33);

    private long lastId;
    private long nowMs = 1_000;

    private final TokenRules rules = new TokenRules() {
        @Override
        public long nowMs() {
            return nowMs;
        }

        @Override
        public long maxLifetimeMs() {
            return Long.MAX_VALUE;
        }

        @Override
        public long renewalMs() {
            return 100;
        }

        @Override
        public byte[] hmac(String tokenId) {
            return tokenId.getBytes(UTF_8);
        }

        @Override
        public DelegationTokenRecord find(TokensImage tokens, byte[] hmac) {
            return tokens.byId(new String(hmac, UTF_8));
        }

        @Override
        public String fingerprint() {
            return "f00d";
        }
    };

    private static MetadataImage atLevel(int level) {
        return MetadataImage.EMPTY.apply(
                new FeatureLevelRecord().name("metadata.version").featureLevel((short) level));
    }

    private Uuid newId() {
        return new Uuid(9, ++lastId);
    }

    private Decision<CreateAclsResponse> createAcls(MetadataImage image, Stream<String> topics, String host) {
        var creations = topics.map(topic -> new CreateAclsRequest.AclCreation()
                .resourceType((byte) 2)
                .resourceName(topic)
                .resourcePatternType((byte) 3)
                .principal(ALICE)
                .host(host)
                .operation((byte) 3)
                .permissionType((byte) 3));
        return CreateAclsDecider.create(
                image, new CreateAclsRequest().creations(creations.toList()), ALICE, this::newId, Deciders.room(image));
    }

    private static Decision<DeleteAclsResponse> deleteAcls(
            MetadataImage image, Stream<String> names, String principal) {
        var filters = names.map(name -> new DeleteAclsRequest.DeleteAclsFilter()
                .resourceTypeFilter(AclBinding.ANY)
                .resourceNameFilter(name)
                .patternTypeFilter(AclBinding.ANY)
                .principalFilter(principal)
                .hostFilter(null)
                .operation(AclBinding.ANY)
                .permissionType(AclBinding.ANY));
        return DeleteAclsDecider.delete(image, new DeleteAclsRequest().filters(filters.toList()), ALICE);
    }

    private static Stream<String> names(int count) {
        return IntStream.range(0, count).mapToObj(Integer::toString);
    }

    private static Stream<String> anyName(int times) {
        return Collections.<String>nCopies(times, null).stream();
    }

    private static void assertRefused(ErrorCode expected, Decision<?> decision, short actual) {
        assertEquals(expected, ErrorCode.of(actual));
        assertEquals(List.of(), decision.records());
    }

    private static void assertAclsRefused(ErrorCode expected, Decision<CreateAclsResponse> decision) {
        assertRefused(expected, decision, decision.response().results().get(0).errorCode());
    }

    @Test
    @Tag("slow")
    void aclsHaveLimits() {
        assertAclsRefused(ErrorCode.INVALID_REQUEST, createAcls(LATEST, Stream.of(TOO_LONG), "*"));
        assertAclsRefused(ErrorCode.POLICY_VIOLATION, createAcls(LATEST, names(Decision.MAX_RECORDS + 1), "*"));
        var full = LATEST.applyAll(
                createAcls(LATEST, names(Decision.MAX_RECORDS), "*").records());
        assertEquals(
                Decision.MAX_RECORDS,
                deleteAcls(full, anyName(1), null).records().size());
        assertEquals(
                Decision.MAX_RECORDS,
                deleteAcls(full, names(Decision.MAX_RECORDS), null).records().size());
        var fuller = full.applyAll(createAcls(full, Stream.of("one more"), "*").records());
        for (var refused : List.of(
                deleteAcls(fuller, anyName(1), null),
                deleteAcls(full, anyName(11), null),
                deleteAcls(full, anyName(2_001), "User:nobody"))) {
            assertRefused(
                    ErrorCode.INVALID_REQUEST,
                    refused,
                    refused.response().filterResults().get(0).errorCode());
        }
    }

    @Test
    void theLogNamesTheRequesterAndCannotBeForged() {
        assertEquals(
                "User:alice added the ACL ALLOW User:alice from * to READ on TOPIC:LITERAL:a?ERROR",
                createAcls(LATEST, Stream.of("a\nERROR"), "*").note());
        assertTrue(createAcls(LATEST, names(25), "*").note().endsWith("; and made 15 more changes"));
    }

    private static Decision<AlterUserScramCredentialsResponse> setUsers(
            MetadataImage image, Stream<String> names, int bytes) {
        var upsertions = names.map(name -> new ScramCredentialUpsertion()
                .name(name)
                .mechanism((byte) 1)
                .iterations(4_096)
                .saltedPassword(new byte[bytes]));
        return ScramDecider.alter(
                image,
                new AlterUserScramCredentialsRequest().upsertions(upsertions.toList()),
                ALICE,
                upsertion -> new UserScramCredentialRecord().name(upsertion.name()),
                Deciders.room(image));
    }

    private static void assertUsersRefused(ErrorCode expected, Decision<AlterUserScramCredentialsResponse> decision) {
        assertRefused(expected, decision, decision.response().results().get(0).errorCode());
    }

    @Test
    void usersHaveLimits() {
        assertUsersRefused(ErrorCode.UNACCEPTABLE_CREDENTIAL, setUsers(LATEST, Stream.of(TOO_LONG), 32));
        assertUsersRefused(ErrorCode.UNACCEPTABLE_CREDENTIAL, setUsers(LATEST, names(1), 0));
        assertUsersRefused(ErrorCode.UNACCEPTABLE_CREDENTIAL, setUsers(LATEST, names(1), 1_025));
        assertUsersRefused(ErrorCode.POLICY_VIOLATION, setUsers(LATEST, names(Decision.MAX_RECORDS + 1), 32));
    }

    private static Decision<AlterClientQuotasResponse> setQuotas(Stream<String> users) {
        var entries = users.map(user -> new AlterClientQuotasRequest.EntryData()
                .entity(List.of(new AlterClientQuotasRequest.EntityData()
                        .entityType("user")
                        .entityName(user)))
                .ops(List.of(new AlterClientQuotasRequest.OpData()
                        .key("request_percentage")
                        .value(5))));
        return ClientQuotasDecider.alter(
                LATEST,
                new AlterClientQuotasRequest().entries(entries.toList()),
                ALICE,
                Set.of(),
                Deciders.room(LATEST));
    }

    @Test
    void quotasHaveLimits() {
        var named = setQuotas(Stream.of(TOO_LONG));
        assertRefused(
                ErrorCode.INVALID_REQUEST,
                named,
                named.response().entries().get(0).errorCode());
        var many = setQuotas(names(Decision.MAX_RECORDS + 1));
        assertRefused(
                ErrorCode.POLICY_VIOLATION,
                many,
                many.response().entries().get(0).errorCode());
    }

    private Decision<CreateDelegationTokenResponse> createToken(MetadataImage image, String requester, int renewers) {
        var renewer = new CreateDelegationTokenRequest.CreatableRenewers()
                .principalType("User")
                .principalName("r");
        var request = new CreateDelegationTokenRequest().renewers(Collections.nCopies(renewers, renewer));
        return new TokensDecider(image, rules, requester).create(request, requester, newId(), Deciders.room(image));
    }

    private static void assertTokenRefused(ErrorCode expected, Decision<CreateDelegationTokenResponse> decision) {
        assertRefused(expected, decision, decision.response().errorCode());
    }

    @Test
    void oneUserCannotUseUpTheTokensOfOthers() {
        var image = LATEST.applyAll(names(SecurityLimits.MAX_TOKENS_OF_REQUESTER)
                .map(id -> new DelegationTokenRecord().tokenId(id).requester(ALICE))
                .toList());
        assertTokenRefused(ErrorCode.POLICY_VIOLATION, createToken(image, ALICE, 0));
        assertEquals(
                0,
                createToken(image, "User:bob", SecurityLimits.MAX_RENEWERS)
                        .response()
                        .errorCode());
        assertTokenRefused(ErrorCode.POLICY_VIOLATION, createToken(image, "User:bob", SecurityLimits.MAX_RENEWERS + 1));
        assertTokenRefused(ErrorCode.POLICY_VIOLATION, createToken(image, TOO_LONG, 0));
    }

    @Test
    void anAdministratorRemovesTheTokensOfOthersButDoesNotProlongThem() {
        var created = createToken(LATEST, ALICE, 0);
        var tokens = new TokensDecider(LATEST.applyAll(created.records()), rules, "User:admin");
        var request = new ExpireDelegationTokenRequest().hmac(created.response().hmac());
        short mismatch = ErrorCode.DELEGATION_TOKEN_OWNER_MISMATCH.code();

        assertEquals(
                mismatch,
                tokens.expire(request.expiryTimePeriodMs(1_000), true)
                        .response()
                        .errorCode());
        assertEquals(
                mismatch,
                tokens.expire(request.expiryTimePeriodMs(-1), false).response().errorCode());
        assertEquals(
                List.of(new RemoveDelegationTokenRecord()
                        .tokenId(created.response().tokenId())),
                tokens.expire(request, true).records());
    }

    @Test
    void olderClustersAndThoseWithoutASecretRefuse() {
        assertAclsRefused(ErrorCode.UNSUPPORTED_VERSION, createAcls(atLevel(31), names(1), "10.0.0.0/8"));
        assertUsersRefused(ErrorCode.UNSUPPORTED_VERSION, setUsers(atLevel(10), names(1), 32));
        assertTokenRefused(ErrorCode.UNSUPPORTED_VERSION, createToken(atLevel(13), ALICE, 0));
        assertTokenRefused(
                ErrorCode.DELEGATION_TOKEN_AUTH_DISABLED,
                new TokensDecider(LATEST, null, ALICE)
                        .create(new CreateDelegationTokenRequest(), ALICE, newId(), Deciders.room(LATEST)));
    }

    @Test
    void aControllerBeginsWithItsUsersAndSweepsTokens() {
        var committed = new CommittedMetadata();
        var config = new ControllerConfig(
                1,
                Deciders.CLUSTER,
                List.of(1),
                new TopicDefaults(1, (short) 1),
                Map.of("metadata.version", (short) 30),
                Deciders.SUPPORTED,
                (short) 0,
                Deciders.SESSION_MS,
                0,
                300_000,
                new FakeRules());
        var firstUsers = new ArrayList<Set<String>>();
        Proposals log = (batch, term) -> {
            long index = committed.image().index() + 1;
            committed.apply(index, batch);
            firstUsers.add(committed.image().scram().users());
            return CompletableFuture.completedFuture(index);
        };
        try (var controller = new Controller(config, committed, log, () -> nowMs, bound -> 0, this::newId)) {
            controller.beginWith(List.of(new UserScramCredentialRecord().name("admin")));
            controller.sweepTokens(50, () -> nowMs);
            controller.leaderStarted(1);
            controller.runWaiting();
            assertEquals(Set.of("admin"), firstUsers.get(0));

            var created =
                    controller.securityChangesBy(ALICE).createToken(new CreateDelegationTokenRequest(), ALICE, rules);
            runAfter(controller, 0);
            assertEquals(Long.MAX_VALUE, created.toCompletableFuture().join().maxTimestampMs());
            assertEquals("f00d", TokenFingerprint.of(controller.image()));
            runAfter(controller, 100);
            assertEquals(1, controller.image().tokens().all().size());
            runAfter(controller, 50);
            assertTrue(controller.image().tokens().isEmpty());

            controller.beginWith(List.of(new UserScramCredentialRecord().name("too late")));
            controller.leaderStarted(2);
            runAfter(controller, 0);
            assertEquals(Set.of("admin"), controller.image().scram().users());
        }
    }

    /** The second round learns that the changes of the first are committed. */
    private void runAfter(Controller controller, long ms) {
        nowMs += ms;
        controller.runWaiting();
        controller.runWaiting();
    }
}
