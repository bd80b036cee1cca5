package io.barnabas.broker.security.acl;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.config.ConfigException;
import io.barnabas.broker.request.Access;
import io.barnabas.broker.request.AclsNotLoaded;
import io.barnabas.broker.request.Authorizer;
import io.barnabas.broker.request.ClientPrincipal;
import io.barnabas.broker.request.Connection;
import io.barnabas.broker.request.Cost;
import io.barnabas.broker.request.Declaration;
import io.barnabas.broker.request.Handler;
import io.barnabas.broker.request.Ordering;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.broker.request.ResourceType;
import io.barnabas.broker.telemetry.Telemetry;
import io.barnabas.broker.testing.CapturedLog;
import io.barnabas.metadata.image.MetadataChange;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.acl.AclBinding;
import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.MetadataRequest;
import io.barnabas.protocol.message.MetadataResponse;
import io.barnabas.protocol.metadata.RemoveAccessControlEntryRecord;
import io.barnabas.protocol.pacing.LogRateLimit;
import io.barnabas.protocol.wire.ApiMessage;
import io.barnabas.storage.runtime.Clock;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The authorizer of a node, its audit log, and the check of responses, without a network. */
class EnforcedAclsTest {
    private static final byte LITERAL = 3;
    private static final byte DENY = 2;
    private static final byte ALLOW = 3;

    private final Telemetry telemetry = new Telemetry();
    private final EnforcedAcls acls = acls(Map.of());
    private MetadataImage image = MetadataImage.EMPTY;

    private EnforcedAcls acls(Map<String, String> overrides) {
        var settings = new HashMap<>(Map.of(
                "process.roles", "broker,controller",
                "node.id", "1",
                "controller.quorum.voters", "1@localhost:9093",
                "controller.listener.names", "CONTROLLER",
                "listeners", "PLAINTEXT://127.0.0.1:9092,CONTROLLER://127.0.0.1:9093",
                "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "super.users", " User:root ; User:CN=a,OU=b;"));
        settings.putAll(overrides);
        return EnforcedAcls.of(BrokerConfig.of(settings), telemetry, Clock.SYSTEM);
    }

    private RequestContext of(String user) {
        var connection =
                new Connection(1, "PLAINTEXT", InetAddress.getLoopbackAddress(), Runnable::run, acls.authorizer());
        connection.authenticatedAs(ClientPrincipal.user(user, ClientPrincipal.Proof.CREDENTIALS));
        return new RequestContext(connection, ApiKey.METADATA, (short) 12, 1, "");
    }

    private boolean mayRead(String user, String topic) {
        return of(user).allows(AclOperation.READ, ResourceType.TOPIC, topic);
    }

    private Uuid add(String user, String topic, byte permission) {
        var id = Uuid.random();
        apply(new AclBinding(
                        ResourceType.TOPIC.code(),
                        topic,
                        LITERAL,
                        "User:" + user,
                        "*",
                        AclOperation.READ.code(),
                        permission)
                .toRecord(id));
        return id;
    }

    private void apply(ApiMessage record) {
        var change = MetadataChange.of(image, List.of(record), image.index() + 1);
        image = change.after();
        acls.apply(change);
    }

    @Test
    void itIsOffWithoutItsClassOrIfTheOperatorSaysSo() {
        assertSame(
                Authorizer.ALLOW_ALL, acls(Map.of("authorizer.class.name", "")).authorizer());
        assertSame(
                Authorizer.ALLOW_ALL,
                acls(Map.of("allow.unenforced.security.settings", "true")).authorizer());
    }

    @Test
    void aSuperUserNeedsAType() {
        var refusal = assertThrows(ConfigException.class, () -> acls(Map.of("super.users", "User:a;admin")));
        assertTrue(refusal.getMessage().contains("Write User:admin"), refusal.getMessage());
    }

    @Test
    void onlySuperUsersPassUntilTheAclsAreLoaded() {
        add("alice", "t", ALLOW);
        assertTrue(mayRead("root", "t") && mayRead("CN=a,OU=b", "t"));
        assertThrows(AclsNotLoaded.class, () -> mayRead("alice", "t"));
        assertFalse(of("alice").allowsQuietly(AclOperation.READ, ResourceType.TOPIC, "t"));
        assertFalse(of("alice").allowsAny(AclOperation.READ, ResourceType.TOPIC));
        acls.loaded();
        assertTrue(mayRead("alice", "t"));
    }

    @Test
    void aConnectionKeepsNoRightBeyondItsAcl() {
        acls.loaded();
        add("alice", "t", ALLOW);
        var alice = of("alice");
        assertTrue(alice.allows(AclOperation.READ, ResourceType.TOPIC, "t"));
        assertFalse(alice.allows(AclOperation.WRITE, ResourceType.TOPIC, "t"));
        assertFalse(alice.allows(AclOperation.READ, ResourceType.GROUP, "t"));
        for (char other = 'A'; other <= 'Z'; other++) {
            assertFalse(alice.allows(AclOperation.READ, ResourceType.TOPIC, String.valueOf(other)));
        }
        alice.connection().authenticatedAs(ClientPrincipal.ANONYMOUS);
        assertFalse(alice.allows(AclOperation.READ, ResourceType.TOPIC, "t"));

        var again = of("alice");
        assertTrue(again.allows(AclOperation.READ, ResourceType.TOPIC, "t"));
        add("alice", "t", DENY);
        assertFalse(again.allows(AclOperation.READ, ResourceType.TOPIC, "t"));
    }

    @Test
    void aSnapshotReplacesTheAcls() {
        acls.loaded();
        var empty = image;
        add("alice", "t", ALLOW);
        var other = MetadataChange.of(
                empty,
                List.of(image.acls()
                        .all()
                        .iterator()
                        .next()
                        .toRecord(Uuid.random())
                        .principal("User:bob")),
                9);
        acls.apply(MetadataChange.between(image, other.after()));
        assertEquals(List.of(false, true), List.of(mayRead("alice", "t"), mayRead("bob", "t")));
    }

    @Test
    void aRefusalIsLoggedAsInKafkaAndCounted() {
        acls.loaded();
        add("alice", "t", DENY);
        try (var log = CapturedLog.of(AuditLog.NAME)) {
            assertFalse(mayRead("alice", "t"));
            assertFalse(mayRead("b\nob", "\u001b[2J"));
            assertFalse(of("alice").allowsQuietly(AclOperation.READ, ResourceType.TOPIC, "t"));
            assertTrue(mayRead("root", "t"));
            var middle = " is Denied operation = READ from host = 127.0.0.1 on resource = Topic:LITERAL:";
            var end = " for request = Metadata with resourceRefCount = 1 based on rule ";
            assertEquals(
                    List.of(
                            "INFO Principal = User:alice" + middle + "t" + end
                                    + "MatchingAcl(acl=StandardAcl[resourceType=TOPIC, resourceName=t, patternType=LITERAL,"
                                    + " principal=User:alice, host=*, operation=READ, permissionType=DENY])",
                            "INFO Principal = User:b\\u000aob" + middle + "\\u001b[2J" + end + "DefaultDeny"),
                    log.lines());
        }
        assertEquals(2, refusals());
    }

    private long refusals() {
        return telemetry
                .counter(
                        "barnabas_authorization_refusals_total",
                        "How often a client lacked a permission that its request needed")
                .sum();
    }

    @Test
    void aFloodIsCountedButNeitherFillsTheLogNorHidesOthers() {
        acls.loaded();
        var name = "x".repeat(30_000);
        try (var log = CapturedLog.of(AuditLog.NAME)) {
            IntStream.range(0, 5_000).forEach(i -> assertFalse(mayRead("mallory", name)));
            assertFalse(mayRead("alice", "t"));
            assertTrue(log.lines().size() < AuditLog.OF_ALL.lines());
            assertTrue(log.lines().stream().allMatch(line -> line.length() < 1_000));
            assertEquals(1, log.lines("User:alice").size());
        }
        assertEquals(5_001, refusals());
    }

    @Test
    void theBudgetGrowsBackAndTellsWhatWasLeftOut() {
        var nanos = new AtomicLong(-5);
        var budget = new LogRateLimit(AuditLog.OF_ONE_PRINCIPAL, AuditLog.OF_ALL, nanos::get);
        assertEquals(
                AuditLog.OF_ONE_PRINCIPAL.lines(),
                IntStream.range(0, 150).filter(i -> budget.take("a") == 0).count());
        nanos.addAndGet(TimeUnit.SECONDS.toNanos(1));
        assertEquals(List.of(50L, LogRateLimit.USED_UP), List.of(budget.take("a"), budget.take("a")));
        nanos.addAndGet(TimeUnit.DAYS.toNanos(1));
        assertEquals(
                AuditLog.OF_ALL.lines(),
                IntStream.range(0, 5_000).filter(i -> budget.take("u" + i) == 0).count());
    }

    /** Asks for no right, and responds when the test completes its future. */
    private record Forgetful(ApiKey api, CompletableFuture<ApiMessage> response, List<ApiMessage> discarded)
            implements Handler<MetadataRequest> {
        Forgetful(ApiKey api) {
            this(api, new CompletableFuture<>(), new ArrayList<>());
        }

        @Override
        public Declaration declaration() {
            return new Declaration(Access.PER_RESOURCE, Cost.HIGH, Ordering.ONE_AT_A_TIME);
        }

        @Override
        public CompletionStage<ApiMessage> handle(RequestContext context, MetadataRequest request) {
            return response;
        }

        @Override
        public void discard(ApiMessage unsent) {
            discarded.add(unsent);
        }

        CompletableFuture<? extends ApiMessage> call(RequestContext context) {
            return declaration()
                    .access()
                    .call(this, context, new MetadataRequest())
                    .toCompletableFuture();
        }
    }

    private static MetadataResponse describing(String... topics) {
        var response = new MetadataResponse();
        for (var topic : topics) {
            response.topics().add(new MetadataResponse.MetadataResponseTopic().name(topic));
        }
        return response;
    }

    @Test
    void aHandlerThatForgetsItsCheckCannotAnswer() {
        acls.loaded();
        add("alice", "t", ALLOW);
        var handler = new Forgetful(ApiKey.METADATA);
        var leak = describing("t", "hidden");
        handler.response.complete(leak);
        var failure = assertThrows(CompletionException.class, handler.call(of("alice"))::join);
        assertInstanceOf(IllegalStateException.class, failure.getCause());
        assertEquals(List.of(leak), handler.discarded);
    }

    @Test
    void norCanOneWhoseResponsesNobodyChecks() {
        var handler = new Forgetful(ApiKey.SHARE_FETCH);
        handler.response.complete(describing());
        assertThrows(CompletionException.class, handler.call(of("root"))::join);
    }

    @Test
    void rightsMayChangeWhileARequestIsHandled() {
        acls.loaded();
        var withdrawn = add("alice", "old", ALLOW);
        var handler = new Forgetful(ApiKey.METADATA);
        var answer = handler.call(of("alice"));
        apply(new RemoveAccessControlEntryRecord().id(withdrawn));
        add("alice", "new", ALLOW);
        handler.response.complete(describing("old", "new"));
        assertEquals(describing("old", "new"), answer.join());
    }
}
