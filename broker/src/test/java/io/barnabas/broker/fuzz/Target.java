package io.barnabas.broker.fuzz;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.barnabas.broker.client.security.ScramAlgorithm;
import io.barnabas.broker.network.GuardedListener;
import io.barnabas.broker.network.http.HttpRequestReader;
import io.barnabas.broker.request.ClientPrincipal;
import io.barnabas.broker.security.sasl.mechanism.PlainServer;
import io.barnabas.broker.security.sasl.mechanism.ScramServer;
import io.barnabas.broker.security.sasl.mechanism.ServerMechanism;
import io.barnabas.broker.security.sasl.mechanism.ServerMechanism.Challenge;
import io.barnabas.broker.security.sasl.mechanism.ServerMechanism.Step;
import io.barnabas.broker.security.sasl.mechanism.ServerMechanism.Success;
import io.barnabas.broker.security.sasl.oauth.OAuthServer;
import io.barnabas.broker.security.token.TokenSecret;
import io.barnabas.broker.testing.RawClient;
import io.barnabas.broker.testing.ScramLogin;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.ApiVersionsRequest;
import io.barnabas.protocol.message.HeartbeatRequest;
import io.barnabas.protocol.message.MetadataRequest;
import io.barnabas.protocol.message.RequestHeader;
import io.barnabas.protocol.message.SaslAuthenticateRequest;
import io.barnabas.protocol.metadata.DelegationTokenRecord;
import io.barnabas.protocol.metadata.UserScramCredentialRecord;
import io.barnabas.protocol.wire.ApiMessage;
import io.barnabas.protocol.wire.MalformedMessageException;
import io.barnabas.protocol.wire.WireReader;
import io.netty.buffer.Unpooled;

import static io.barnabas.broker.network.GuardedListener.PASSWORD;
import static io.barnabas.broker.network.GuardedListener.framed;
import static io.barnabas.broker.network.GuardedListener.handshake;
import static io.barnabas.broker.network.GuardedListener.joined;
import static io.barnabas.broker.network.GuardedListener.plain;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * The code that reads bytes of clients that have not logged in. No input may make it throw, keep memory, or let a client
 * in without a password.
 */
enum Target {
    /** The bytes of a connection in pieces, whose size the first byte chooses. */
    FRAMES {
        @Override
        void run(byte[] input) {
            connect(input, input.length == 0 ? 1 : 1 + (input[0] & 0x3f));
        }

        @Override
        List<byte[]> seeds() {
            return GATE.seeds();
        }
    },

    /** The header with its tagged fields, and the body of any API: a misplaced request is read for its error response. */
    REQUESTS {
        @Override
        void run(byte[] input) {
            try {
                var start = new WireReader(ByteBuffer.wrap(input));
                var api = ApiKey.of(start.int16()).orElse(ApiKey.API_VERSIONS);
                short version = start.int16();
                var reader = new WireReader(ByteBuffer.wrap(input), 64 << 10);
                RequestHeader.read(reader, api.requestHeaderVersion(version));
                if (version >= api.lowestVersion() && version <= api.highestVersion()) {
                    api.readRequest(reader, version);
                }
            } catch (MalformedMessageException e) {
                assertNotNull(e.getMessage());
            }
        }

        @Override
        List<byte[]> seeds() {
            return List.of(request(new MetadataRequest(), 12), request(VERSIONS, 3), request(HEARTBEAT, 4));
        }
    },

    /** What follows the API key in a first request. */
    API_VERSIONS {
        @Override
        void run(byte[] input) {
            connectWith(new byte[0], ApiKey.API_VERSIONS, input);
        }

        @Override
        List<byte[]> seeds() {
            return List.of(afterKey(VERSIONS, 0), afterKey(VERSIONS, 3), afterKey(VERSIONS, 5));
        }
    },

    SASL_HANDSHAKE {
        @Override
        void run(byte[] input) {
            connectWith(new byte[0], ApiKey.SASL_HANDSHAKE, input);
        }

        @Override
        List<byte[]> seeds() {
            return List.of(afterKey(handshake("PLAIN"), 0), afterKey(handshake("SCRAM-SHA-256"), 1));
        }
    },

    SASL_AUTHENTICATE {
        @Override
        void run(byte[] input) {
            connectWith(framed(handshake("PLAIN"), 1), ApiKey.SASL_AUTHENTICATE, input);
        }

        @Override
        List<byte[]> seeds() {
            return List.of(afterKey(plain("alice", PASSWORD), 0), afterKey(plain("bob", "guess"), 2));
        }
    },

    PLAIN {
        @Override
        void run(byte[] input) {
            var step = PLAIN_SERVER.begin().accept(input);
            assertEquals(text(input).matches("(alice)?\0alice\0" + PASSWORD), step instanceof Success);
            assertFalse(step.toString().contains(PASSWORD));
        }

        @Override
        List<byte[]> seeds() {
            return List.of(plain("alice", PASSWORD).authBytes());
        }
    },

    /** The broker's nonce is fixed, so that a recorded login succeeds, and its variants get far. */
    SCRAM {
        @Override
        void run(byte[] input) {
            if (talk(SCRAM_SERVER, input) instanceof Success success) {
                assertEquals("User:alice", success.principal().text());
                assertTrue(text(input).contains(ScramLogin.NONCE));
            }
        }

        @Override
        List<byte[]> seeds() {
            var token = new ScramLogin(ScramAlgorithm.SHA_256, "id", SECRET.password("id"), ",tokenauth=true");
            return List.of(recorded(ALICE), recorded(token), "n,a=a=2Cb,n=a=2Cb,r=x,k=v".getBytes(UTF_8));
        }

        private byte[] recorded(ScramLogin client) {
            var challenge = ((Challenge) SCRAM_SERVER.begin().accept(client.first())).bytes();
            var last = client.last(UTF_8.decode(challenge).toString().getBytes(UTF_8));
            return joined(client.first(), NEXT_MESSAGE.getBytes(ISO_8859_1), last);
        }
    },

    /** The message of the mechanism, and also the input as the claims of a token, which Base64 would hide. */
    OAUTHBEARER {
        @Override
        void run(byte[] input) {
            talk(OAUTH_SERVER, input);
            talk(OAUTH_SERVER, bearer(input));
        }

        @Override
        List<byte[]> seeds() {
            var claims = "{\"sub\":\"alice\",\"iat\":0,\"exp\":99,\"scope\":[\"a\"]}".getBytes(UTF_8);
            return List.of(claims, bearer(claims));
        }

        private byte[] bearer(byte[] claims) {
            var base64 = Base64.getUrlEncoder().withoutPadding();
            var token = base64.encodeToString("{\"alg\":\"none\"}".getBytes(UTF_8)) + "."
                    + base64.encodeToString(claims) + ".";
            return ("n,a=alice,\1auth=Bearer " + token + "\1key=value\1\1").getBytes(UTF_8);
        }
    },

    /** The request line and the headers of a request to the admin port. */
    HTTP {
        @Override
        void run(byte[] input) {
            try {
                new HttpRequestReader()
                        .readHead(Unpooled.wrappedBuffer(input, "\r\n\r\n".getBytes(UTF_8)), null, Optional.empty())
                        .ifPresent(call -> assertNotNull(call.uri().getPath()));
            } catch (IllegalArgumentException e) {
                assertTrue(e.getMessage().endsWith("."), e.getMessage());
            }
        }

        @Override
        List<byte[]> seeds() {
            return List.of(
                    "POST /api/a%20b?c=d HTTP/1.1\r\nHost: [::1]:80\r\nContent-Length: 0\r\n\r\n".getBytes(UTF_8));
        }
    },

    /** All bytes of a connection at once, through the real pipeline. */
    GATE {
        @Override
        void run(byte[] input) {
            connect(input, Math.max(1, input.length));
        }

        @Override
        List<byte[]> seeds() {
            var heartbeat = framed(HEARTBEAT, 0);
            var login = joined(framed(handshake("PLAIN"), 1), framed(plain("alice", PASSWORD), 2));
            return List.of(
                    joined(framed(VERSIONS, 3), login, heartbeat, login, heartbeat),
                    joined(
                            framed(handshake("PLAIN"), 0),
                            framed(plain("bob", PASSWORD).authBytes()),
                            heartbeat),
                    joined(framed(handshake("PLAIN"), 1), framed(plain("bob", "guess"), 1), heartbeat),
                    joined(
                            framed(handshake("SCRAM-SHA-256"), 1),
                            framed(new SaslAuthenticateRequest().authBytes(ALICE.first()), 2),
                            heartbeat));
        }
    };

    /** Separates the messages of a mechanism in an input. */
    private static final String NEXT_MESSAGE = "\u00ff";

    private static final ApiMessage VERSIONS =
            new ApiVersionsRequest().clientSoftwareName("app").clientSoftwareVersion("1.0");
    private static final ApiMessage HEARTBEAT = new HeartbeatRequest();
    private static final TokenSecret SECRET = new TokenSecret("key");
    private static final ScramLogin ALICE = new ScramLogin(ScramAlgorithm.SHA_256, "alice", PASSWORD);
    private static final UserScramCredentialRecord OF_ALICE =
            ALICE.record(new byte[] {1}, ScramAlgorithm.MIN_ITERATIONS);
    private static final MetadataImage IMAGE = MetadataImage.EMPTY
            .apply(OF_ALICE)
            .apply(new DelegationTokenRecord().tokenId("id").owner("User:alice").expirationTimestamp(1));
    private static final ServerMechanism PLAIN_SERVER = new PlainServer(Map.of("alice", PASSWORD));
    private static final ServerMechanism SCRAM_SERVER =
            new ScramServer(ScramAlgorithm.SHA_256, () -> IMAGE, SECRET, () -> 0, () -> new byte[] {42});
    private static final ServerMechanism OAUTH_SERVER = unsignedTokens();
    private static final GuardedListener LISTENER = new GuardedListener(Map.of("connections.max.reauth.ms", "1000"));

    static {
        LISTENER.metadata(OF_ALICE);
    }

    /** Throws if the product does wrong. */
    abstract void run(byte[] input);

    /** Valid inputs, from which the fuzzer starts. */
    abstract List<byte[]> seeds();

    private static ServerMechanism unsignedTokens() {
        var config = GuardedListener.config(Map.of());
        return OAuthServer.of(config.securityOf("SASL"), config.listeners().get(1), () -> 1_000);
    }

    private static void connectWith(byte[] before, ApiKey api, byte[] afterKey) {
        var key = ByteBuffer.allocate(Short.BYTES).putShort(api.id()).array();
        GATE.run(joined(before, framed(joined(key, afterKey)), framed(HEARTBEAT, 0)));
    }

    private static void connect(byte[] input, int pieceBytes) {
        var client = LISTENER.connect();
        for (int at = 0; at < input.length; at += pieceBytes) {
            client.send(Arrays.copyOfRange(input, at, Math.min(input.length, at + pieceBytes)));
        }
        LISTENER.pass(100);
        LISTENER.disconnectAll();
        for (var request : LISTENER.handled()) {
            assertNotEquals(ClientPrincipal.ANONYMOUS, request.principal());
            assertTrue(text(input).contains("\0" + request.principal().name() + "\0" + PASSWORD));
        }
        LISTENER.forget();
    }

    /** Returns the step with which the login has ended, or the last challenge. */
    private static Step talk(ServerMechanism server, byte[] input) {
        Step step = null;
        try (var dialog = server.begin()) {
            for (var message : text(input).split(NEXT_MESSAGE, -1)) {
                step = dialog.accept(message.getBytes(ISO_8859_1));
                if (!(step instanceof Challenge)) {
                    break;
                }
            }
        }
        return step;
    }

    private static byte[] request(ApiMessage request, int version) {
        return RawClient.frame(request, version, 1);
    }

    private static byte[] afterKey(ApiMessage request, int version) {
        var frame = request(request, version);
        return Arrays.copyOfRange(frame, Short.BYTES, frame.length);
    }

    private static String text(byte[] input) {
        return new String(input, ISO_8859_1);
    }
}
