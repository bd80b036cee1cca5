package io.barnabas.broker.client.connection;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

import io.barnabas.broker.client.security.ClientMechanism;
import io.barnabas.broker.client.security.RefusalException;
import io.barnabas.broker.client.security.RefusalException.Kind;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.ApiVersionsRequest;
import io.barnabas.protocol.message.ApiVersionsResponse;
import io.barnabas.protocol.message.ApiVersionsResponse.ApiVersion;
import io.barnabas.protocol.message.ResponseHeader;
import io.barnabas.protocol.message.SaslAuthenticateRequest;
import io.barnabas.protocol.message.SaslAuthenticateResponse;
import io.barnabas.protocol.message.SaslHandshakeRequest;
import io.barnabas.protocol.message.SaslHandshakeResponse;
import io.barnabas.protocol.wire.ApiMessage;
import io.barnabas.protocol.wire.MalformedMessageException;
import io.barnabas.protocol.wire.WireReader;

/**
 * The requests with which a connection of a tool or of a node begins: ApiVersions, and then the SASL login, which is
 * repeated before its session ends. It does no I/O. The connection sends each {@link Step}, and passes its response to
 * {@link #after}. One thread at a time.
 */
public final class ConnectionHandshake {
    /** The limit for the responses of a side that nobody has checked yet. */
    public static final int MAX_RESPONSE_BYTES = 1 << 20;

    public static final short NO_VERSION = -1;
    /** Kerberos needs the most, which is three. */
    private static final int MAX_ROUNDS = 10;
    /** The rest of a session is for requests that wait at the broker behind others. */
    private static final double USED_PART_OF_SESSION = 0.75;

    private static final short FIRST_WITH_NODE_ID = 5;
    /** In version 0 the login goes on without requests, and a refusal has no text. */
    private static final short SASL_HANDSHAKE_VERSION = 1;

    private final ApiVersionsRequest greeting;
    private final String host;
    private final ClientMechanism mechanism;
    private short greetingVersion;
    private boolean asksForLogin;
    private ApiVersionsResponse supported;
    private ClientMechanism.Dialog dialog;
    private int rounds;
    private boolean hasLoggedIn;
    private long loginNanos;
    /** 0 if the session does not end. */
    private long sessionNanos;

    /** A request of the handshake. */
    public record Step(ApiMessage request, short version) {
        public ApiKey api() {
            return ApiKey.of(request.apiKey()).orElseThrow();
        }

        /**
         * Reads the response, from its header on.
         *
         * @throws MalformedMessageException if the bytes are not the response to this request
         */
        public ApiMessage read(ByteBuffer frame, int correlationId) {
            // A broker that does not know the version of ApiVersions answers in version 0 (KIP-511).
            boolean isUnknown = api() == ApiKey.API_VERSIONS
                    && frame.remaining() >= Integer.BYTES + Short.BYTES
                    && frame.getShort(frame.position() + Integer.BYTES) == ErrorCode.UNSUPPORTED_VERSION.code();
            var reader = new WireReader(frame);
            int answered = ResponseHeader.read(reader, api().responseHeaderVersion(version))
                    .correlationId();
            if (answered != correlationId) {
                throw new MalformedMessageException(
                        "it has the correlation id " + answered + " instead of " + correlationId);
            }
            return api().readResponse(reader, isUnknown ? 0 : version);
        }
    }

    /**
     * Prepares the handshake of one connection.
     *
     * @param version of ApiVersions to try first
     * @param host the name by which this side knows the other
     * @param mechanism null for no login
     */
    public ConnectionHandshake(ApiVersionsRequest greeting, short version, String host, ClientMechanism mechanism) {
        this.greeting = greeting;
        this.greetingVersion = version;
        this.host = host;
        this.mechanism = mechanism;
    }

    /**
     * Lets a side without a mechanism ask whether it needs one. A listener with SASL says so in no other way: it only
     * closes the connection at the first request.
     */
    public void askForLogin() {
        asksForLogin = true;
    }

    public Step first() {
        if (greetingVersion < FIRST_WITH_NODE_ID) {
            var older = new ApiVersionsRequest()
                    .clientSoftwareName(greeting.clientSoftwareName())
                    .clientSoftwareVersion(greeting.clientSoftwareVersion());
            return new Step(older, greetingVersion);
        }
        return new Step(greeting, greetingVersion);
    }

    /**
     * Whether {@link #after} may compute for long with this response, or wait for a token endpoint or a KDC. With a
     * refusal it does not, so its reason is known before the end of the connection.
     */
    public boolean mayBlock(ApiMessage response) {
        return mechanism != null
                && ((response instanceof SaslHandshakeResponse offer && offer.errorCode() == ErrorCode.NONE.code())
                        || (response instanceof SaslAuthenticateResponse answer
                                && answer.errorCode() == ErrorCode.NONE.code()));
    }

    /**
     * Takes the response to the last step.
     *
     * @param sentNanos when that step was sent
     * @return the next step; null if the connection is ready for other requests
     * @throws IOException with a part of a sentence in which "it" is the other side; a {@link RefusalException} if
     *     another attempt would end alike
     */
    public Step after(ApiMessage response, long sentNanos) throws IOException {
        if (response instanceof ApiVersionsResponse versions) {
            return afterVersions(versions);
        }
        if (response instanceof SaslHandshakeResponse offer) {
            return afterOffer(offer);
        }
        var answer = (SaslAuthenticateResponse) response;
        if (answer.errorCode() != ErrorCode.NONE.code()) {
            var detail = answer.errorMessage() == null
                    ? ErrorCode.of(answer.errorCode()).name()
                    : answer.errorMessage();
            throw new RefusalException(Kind.LOGIN, "it refuses the login with " + mechanism.name(), detail);
        }
        loginNanos = sentNanos;
        sessionNanos = TimeUnit.MILLISECONDS.toNanos(Math.max(0, answer.sessionLifetimeMs()));
        return respond(answer.authBytes());
    }

    private Step afterVersions(ApiVersionsResponse response) throws IOException {
        var error = ErrorCode.of(response.errorCode());
        if (error == ErrorCode.UNSUPPORTED_VERSION && greetingVersion > 0) {
            int highest = find(response, ApiKey.API_VERSIONS)
                    .map(known -> (int) known.maxVersion())
                    .orElse(0);
            greetingVersion = (short) Math.max(0, Math.min(greetingVersion - 1, highest));
            return first();
        }
        if (error != ErrorCode.NONE) {
            throw new IOException("it refuses ApiVersions requests with " + error);
        }
        supported = response;
        boolean knowsSasl = versionOf(ApiKey.SASL_HANDSHAKE) >= SASL_HANDSHAKE_VERSION
                && versionOf(ApiKey.SASL_AUTHENTICATE) != NO_VERSION;
        if (mechanism != null && !knowsSasl) {
            throw withoutSasl();
        }
        return mechanism != null || (asksForLogin && knowsSasl) ? login() : null;
    }

    /** Begins the login, also on a connection that has logged in before. No other request may be under way. */
    public Step login() {
        dialog = null;
        rounds = 0;
        return new Step(
                new SaslHandshakeRequest().mechanism(mechanism == null ? "" : mechanism.name()),
                SASL_HANDSHAKE_VERSION);
    }

    private Step afterOffer(SaslHandshakeResponse offer) throws IOException {
        var error = ErrorCode.of(offer.errorCode());
        if (error == ErrorCode.UNSUPPORTED_SASL_MECHANISM) {
            var enabled = "it offers " + String.join(", ", offer.mechanisms());
            throw mechanism == null
                    ? new RefusalException(Kind.PROTOCOL, "it requires a login with SASL", enabled)
                    : new RefusalException(Kind.MECHANISM, "it has not enabled " + mechanism.name(), enabled);
        }
        if (mechanism == null) {
            return null;
        }
        if (error == ErrorCode.ILLEGAL_SASL_STATE && !hasLoggedIn) {
            throw withoutSasl();
        }
        if (error != ErrorCode.NONE) {
            // Brokers allow one further login a second on a connection. A new connection is not bound by that.
            throw new IOException("it refuses SaslHandshake requests with " + error);
        }
        return respond(new byte[0]);
    }

    private static RefusalException withoutSasl() {
        return new RefusalException(Kind.PROTOCOL, "this listener has no SASL");
    }

    private Step respond(byte[] challenge) throws RefusalException {
        var failed = "the login with " + mechanism.name() + " failed";
        byte[] next;
        try {
            if (dialog == null) {
                dialog = mechanism.begin(host);
            }
            next = dialog.respond(challenge);
        } catch (IOException e) {
            throw new RefusalException(Kind.LOGIN, failed, e.getMessage());
        }
        if (next == null) {
            hasLoggedIn = true;
            return null;
        }
        if (++rounds > MAX_ROUNDS) {
            throw new RefusalException(Kind.LOGIN, failed, "it does not come to an end");
        }
        return new Step(new SaslAuthenticateRequest().authBytes(next), versionOf(ApiKey.SASL_AUTHENTICATE));
    }

    /** Whether the session is so old that the connection must {@link #login} again before its next request. */
    public boolean isLoginDue(long nowNanos) {
        return sessionNanos > 0 && nowNanos - loginNanos >= sessionNanos * USED_PART_OF_SESSION;
    }

    /** The other side's response to ApiVersions; null until it has come. */
    public ApiVersionsResponse supported() {
        return supported;
    }

    /** The highest version of an API that both sides know, or {@link #NO_VERSION}. */
    public short versionOf(ApiKey api) {
        return find(supported, api)
                .filter(known ->
                        known.minVersion() <= api.highestVersion() && known.maxVersion() >= api.lowestVersion())
                .map(known -> (short) Math.min(known.maxVersion(), api.highestVersion()))
                .orElse(NO_VERSION);
    }

    private static Optional<ApiVersion> find(ApiVersionsResponse response, ApiKey api) {
        return response.apiKeys().stream()
                .filter(known -> known.apiKey() == api.id())
                .findFirst();
    }
}
