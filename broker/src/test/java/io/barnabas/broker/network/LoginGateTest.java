package io.barnabas.broker.network;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

import io.barnabas.broker.client.security.ScramAlgorithm;
import io.barnabas.broker.request.ClientPrincipal;
import io.barnabas.broker.security.token.TokenSecret;
import io.barnabas.broker.testing.CapturedLog;
import io.barnabas.broker.testing.ScramLogin;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.ApiVersionsRequest;
import io.barnabas.protocol.message.ApiVersionsResponse;
import io.barnabas.protocol.message.HeartbeatRequest;
import io.barnabas.protocol.message.HeartbeatResponse;
import io.barnabas.protocol.message.SaslAuthenticateRequest;
import io.barnabas.protocol.message.SaslAuthenticateResponse;
import io.barnabas.protocol.message.SaslHandshakeResponse;
import io.barnabas.protocol.metadata.DelegationTokenRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static io.barnabas.broker.network.GuardedListener.PASSWORD;
import static io.barnabas.broker.network.GuardedListener.framed;
import static io.barnabas.broker.network.GuardedListener.handshake;
import static io.barnabas.broker.network.GuardedListener.plain;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Nothing passes the gate without a session. */
class LoginGateTest {
    private static final long SESSION_MS = 60_000;
    private static final long DELAY_MS = 100;
    private static final HeartbeatRequest REQUEST = new HeartbeatRequest();

    private final GuardedListener listener = new GuardedListener(
            Map.of("listener.name.sasl.plain.connections.max.reauth.ms", "" + SESSION_MS, TokenSecret.KEY, "key"));
    private final GuardedListener.Client client = listener.connect();

    @AfterEach
    void close() {
        listener.close();
    }

    @Test
    void requestsGetThePrincipalOfTheLogin() {
        client.call(new ApiVersionsRequest().clientSoftwareName("app").clientSoftwareVersion("1"), 3);
        assertEquals(new SaslAuthenticateResponse().sessionLifetimeMs(SESSION_MS), client.logIn("alice"));
        assertNotNull(client.call(REQUEST, 0));
        var context = listener.handled().get(0);
        assertEquals(ClientPrincipal.user("alice", ClientPrincipal.Proof.CREDENTIALS), context.principal());
        assertEquals("app", context.connection().softwareName());
        assertEquals(1, listener.counts().successful().sum());
    }

    @Test
    void aRequestBeforeTheHandshakeClosesTheConnection() {
        try (var log = CapturedLog.of(ClosingLog.class.getName())) {
            assertNull(client.call(REQUEST, 0));
            assertEquals(1, log.lines("security.protocol=SASL_PLAINTEXT").size());
        }
        assertFalse(client.isOpen());
        assertEquals(List.of(), listener.handled());
    }

    @Test
    void aRequestDuringTheLoginGetsAnError() {
        client.call(handshake("PLAIN"), 1);
        client.send(framed(REQUEST, 0));
        listener.pass(DELAY_MS);
        assertEquals(
                new HeartbeatResponse().errorCode(ErrorCode.ILLEGAL_SASL_STATE.code()),
                client.response(ApiKey.HEARTBEAT, 0));
        assertFalse(client.isOpen());
        assertEquals(List.of(), listener.handled());
    }

    @Test
    void theRefusalWaitsAndAllowsNoSecondAttempt() {
        client.call(handshake("PLAIN"), 1);
        try (var log = CapturedLog.of(ClosingLog.class.getName())) {
            client.send(framed(plain("alice", "guess"), 2), framed(plain("alice", PASSWORD), 2), framed(REQUEST, 0));
            assertEquals(
                    List.of("INFO Failed authentication with embedded (PLAIN: wrong password for the user alice)"),
                    log.lines());
        }
        listener.pass(DELAY_MS - 1);
        assertNull(client.frame());
        listener.pass(1);
        var response = (SaslAuthenticateResponse) client.response(ApiKey.SASL_AUTHENTICATE, 2);
        assertEquals(ErrorCode.SASL_AUTHENTICATION_FAILED.code(), response.errorCode());
        assertNull(client.frame());
        assertFalse(client.isOpen());
        assertEquals(List.of(), listener.handled());
        assertEquals(1, listener.counts().failed().sum());
    }

    @Test
    void requestsBehindALoginWaitForIt() {
        client.deliver(framed(handshake("PLAIN"), 1), framed(plain("alice", PASSWORD), 2), framed(REQUEST, 0));
        assertEquals(List.of(), listener.handled());
        client.send();
        assertEquals("User:alice", listener.handled().get(0).principal().text());
    }

    /** Appends of a client that has disconnected are still executed. */
    @Test
    void requestsBehindALoginDoNotSlipThroughWhenTheClientDisconnects() {
        client.call(handshake("PLAIN"), 1);
        client.deliver(framed(plain("alice", "guess"), 2), framed(REQUEST, 0), framed(REQUEST, 0));
        client.disconnect();
        assertEquals(List.of(), listener.handled());
    }

    @Test
    void theOldHandshakeHasBareTokens() {
        client.call(handshake("PLAIN"), 0);
        assertEquals(
                0,
                client.send(framed(plain("bob", PASSWORD).authBytes())).frame().remaining());
        assertNotNull(client.call(REQUEST, 0));

        var refused = listener.connect();
        refused.call(handshake("PLAIN"), 0);
        refused.send(framed(plain("bob", "guess").authBytes()));
        listener.pass(DELAY_MS);
        assertNull(refused.frame());
        assertFalse(refused.isOpen());
    }

    @Test
    void refusedApiVersionsMayBeRepeatedButNotForEver() {
        int answered = 0;
        while (client.call(new ApiVersionsRequest(), 3) instanceof ApiVersionsResponse response) {
            assertEquals(ErrorCode.INVALID_REQUEST.code(), response.errorCode());
            assertTrue(++answered <= 20);
        }
        assertEquals(20, answered);
        assertFalse(client.isOpen());
    }

    @Test
    void aSessionEndsAtTheFirstRequestAfterItsTime() {
        client.logIn("alice");
        listener.heartbeat = new CompletableFuture<>();
        listener.pass(SESSION_MS - 1);
        client.send(framed(REQUEST, 0));
        listener.pass(1);
        client.send(framed(REQUEST, 0));
        assertTrue(client.isOpen(), "the earlier request still gets its response");

        listener.heartbeat.complete(new HeartbeatResponse());
        assertNotNull(client.send().response(ApiKey.HEARTBEAT, 0));
        assertFalse(client.isOpen());
        assertEquals(1, listener.handled().size());
        assertEquals(1, listener.counts().expired().sum());
    }

    @Test
    void anIdleClientMayLogInAgainAfterTheEnd() {
        client.logIn("alice");
        listener.pass(2 * SESSION_MS);
        assertEquals(new SaslAuthenticateResponse().sessionLifetimeMs(SESSION_MS), client.logIn("alice"));
        assertNotNull(client.call(REQUEST, 0));
        assertEquals(1, listener.counts().successfulAgain().sum());
    }

    @Test
    void aSecondLoginKeepsItsPlaceAmongTheRequests() {
        client.logIn("alice");
        listener.heartbeat = new CompletableFuture<>();
        client.send(
                framed(REQUEST, 0),
                framed(REQUEST, 0),
                framed(handshake("PLAIN"), 1),
                framed(plain("alice", PASSWORD), 2),
                framed(REQUEST, 0));
        assertNull(client.frame());
        assertEquals(2, listener.handled().size());

        listener.heartbeat.complete(new HeartbeatResponse());
        client.send();
        assertEquals(new HeartbeatResponse(), client.response(ApiKey.HEARTBEAT, 0));
        assertEquals(new HeartbeatResponse(), client.response(ApiKey.HEARTBEAT, 0));
        assertEquals(
                2,
                ((SaslHandshakeResponse) client.response(ApiKey.SASL_HANDSHAKE, 1))
                        .mechanisms()
                        .size());
        assertEquals(
                new SaslAuthenticateResponse().sessionLifetimeMs(SESSION_MS),
                client.response(ApiKey.SASL_AUTHENTICATE, 2));
        assertEquals(new HeartbeatResponse(), client.response(ApiKey.HEARTBEAT, 0));
    }

    @Test
    void aClientCannotBecomeSomebodyElse() {
        client.logIn("alice");
        client.send(framed(handshake("PLAIN"), 1), framed(plain("node", PASSWORD), 2), framed(REQUEST, 0))
                .frame();
        listener.pass(DELAY_MS);
        assertEquals(
                "Cannot change principals during re-authentication from User.alice: User.node",
                ((SaslAuthenticateResponse) client.response(ApiKey.SASL_AUTHENTICATE, 2)).errorMessage());
        assertFalse(client.isOpen());
        assertEquals(List.of(), listener.handled());
        assertEquals(1, listener.counts().failedAgain().sum());
    }

    @Test
    void aClientLogsInAgainAtMostOnceASecond() {
        client.logIn("alice");
        client.logIn("alice");
        assertEquals(
                new SaslHandshakeResponse().errorCode(ErrorCode.ILLEGAL_SASL_STATE.code()),
                client.call(handshake("PLAIN"), 1));
        listener.pass(1_000);
        assertEquals(new SaslAuthenticateResponse().sessionLifetimeMs(SESSION_MS), client.logIn("alice"));
    }

    @Test
    void aSessionEndsWithItsDelegationToken() {
        listener.metadata(new DelegationTokenRecord()
                .tokenId("id")
                .owner("User:alice")
                .expirationTimestamp(listener.nowMs + 5_000));
        var scram =
                new ScramLogin(ScramAlgorithm.SHA_256, "id", new TokenSecret("key").password("id"), ",tokenauth=true");
        client.call(handshake("SCRAM-SHA-256"), 1);
        assertEquals(5_000, say(scram.last(say(scram.first()).authBytes())).sessionLifetimeMs());
        assertNotNull(client.call(REQUEST, 0));
        listener.pass(5_000);
        assertNull(client.call(REQUEST, 0));
        assertFalse(client.isOpen());
    }

    private SaslAuthenticateResponse say(byte[] token) {
        return (SaslAuthenticateResponse) client.call(new SaslAuthenticateRequest().authBytes(token), 2);
    }
}
