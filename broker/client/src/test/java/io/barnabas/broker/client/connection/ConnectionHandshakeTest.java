package io.barnabas.broker.client.connection;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.barnabas.broker.client.security.ClientMechanism;
import io.barnabas.broker.client.security.ClientSecurity;
import io.barnabas.broker.client.security.RefusalException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.ApiVersionsRequest;
import io.barnabas.protocol.message.ApiVersionsResponse;
import io.barnabas.protocol.message.SaslAuthenticateResponse;
import io.barnabas.protocol.message.SaslHandshakeResponse;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class ConnectionHandshakeTest {
    private static final ClientMechanism PLAIN = ClientSecurity.NONE
            .withPassword("PLAIN", "user", "secret")
            .mechanism()
            .orElseThrow();

    private static ConnectionHandshake awaitingLogin(ClientMechanism mechanism) throws IOException {
        var handshake = new ConnectionHandshake(new ApiVersionsRequest(), (short) 3, "host", mechanism);
        var versions = new ApiVersionsResponse();
        for (var api : List.of(ApiKey.SASL_HANDSHAKE, ApiKey.SASL_AUTHENTICATE)) {
            versions.apiKeys()
                    .add(new ApiVersionsResponse.ApiVersion().apiKey(api.id()).maxVersion(api.highestVersion()));
        }
        assertEquals(ApiKey.API_VERSIONS, handshake.first().api());
        assertEquals(ApiKey.SASL_HANDSHAKE, handshake.after(versions, 0).api());
        assertEquals(
                ApiKey.SASL_AUTHENTICATE,
                handshake.after(new SaslHandshakeResponse(), 0).api());
        return handshake;
    }

    private static long seconds(long count) {
        return TimeUnit.SECONDS.toNanos(count);
    }

    @Test
    void aSessionIsRenewedWellBeforeItsEnd() throws IOException {
        var handshake = awaitingLogin(PLAIN);
        assertNull(handshake.after(new SaslAuthenticateResponse().sessionLifetimeMs(100_000), seconds(10)));
        assertFalse(handshake.isLoginDue(seconds(84)));
        assertTrue(handshake.isLoginDue(seconds(85)));

        assertEquals(ApiKey.SASL_HANDSHAKE, handshake.login().api());
        assertEquals(
                ApiKey.SASL_AUTHENTICATE,
                handshake.after(new SaslHandshakeResponse(), seconds(85)).api());
        assertNull(handshake.after(new SaslAuthenticateResponse(), seconds(86)));
        assertFalse(handshake.isLoginDue(seconds(1_000_000)));
    }

    @Test
    void aRenewalThatComesTooSoonIsNoRefusal() throws IOException {
        var handshake = awaitingLogin(PLAIN);
        handshake.after(new SaslAuthenticateResponse().sessionLifetimeMs(500), 0);
        handshake.login();
        var tooSoon = new SaslHandshakeResponse().errorCode(ErrorCode.ILLEGAL_SASL_STATE.code());
        assertFalse(assertThrows(IOException.class, () -> handshake.after(tooSoon, 0)) instanceof RefusalException);
    }

    @Test
    void theTextOfARefusalIsEscapedAndCut() throws IOException {
        var handshake = awaitingLogin(PLAIN);
        var refusal = new SaslAuthenticateResponse()
                .errorCode(ErrorCode.SASL_AUTHENTICATION_FAILED.code())
                .errorMessage("no\n" + "x".repeat(10_000));
        var message = assertThrows(RefusalException.class, () -> handshake.after(refusal, 0))
                .getMessage();
        assertTrue(message.startsWith("it refuses the login with PLAIN (no\\u000axx"), message);
        assertTrue(message.length() < 600, message);
    }

    @Test
    void aLoginHasALimitedNumberOfRounds() throws IOException {
        var handshake = awaitingLogin(new ClientMechanism() {
            @Override
            public String name() {
                return "ENDLESS";
            }

            @Override
            public Dialog begin(String host) {
                return challenge -> challenge;
            }
        });
        assertThrows(RefusalException.class, () -> {
            for (int round = 0; round < 100; round++) {
                handshake.after(new SaslAuthenticateResponse(), 0);
            }
        });
    }
}
