package io.barnabas.compat.differential;

import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

import io.barnabas.broker.client.security.JaasLookup;
import io.barnabas.broker.client.security.ScramAlgorithm;
import io.barnabas.broker.testing.RawClient;
import io.barnabas.broker.testing.ScramLogin;
import io.barnabas.compat.cluster.BrokerPair;
import io.barnabas.compat.cluster.Extras;
import io.barnabas.compat.cluster.KafkaAnswers;
import io.barnabas.compat.cluster.SetUp;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.ApiVersionsRequest;
import io.barnabas.protocol.message.ApiVersionsResponse;
import io.barnabas.protocol.message.HeartbeatRequest;
import io.barnabas.protocol.message.ListGroupsRequest;
import io.barnabas.protocol.message.MetadataRequest;
import io.barnabas.protocol.message.MetadataRequest.MetadataRequestTopic;
import io.barnabas.protocol.message.ResponseHeader;
import io.barnabas.protocol.message.SaslAuthenticateRequest;
import io.barnabas.protocol.message.SaslAuthenticateResponse;
import io.barnabas.protocol.message.SaslHandshakeRequest;
import io.barnabas.protocol.wire.ApiMessage;
import io.barnabas.protocol.wire.WireReader;
import io.barnabas.storage.testing.Wait;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

/** Each way through a SASL login, and each way off it, gets the same responses as from Kafka, and the same close. */
@Tag("slow")
class SaslStatesIT {
    private static final String PLAIN = "PLAIN";
    private static final String SCRAM = "SCRAM-SHA-256";
    private static final String BEARER = "OAUTHBEARER";
    private static final String CLOSED = "closed";
    private static final String GOOD = "|alice|secret";
    private static final ScramLogin ALICE = new ScramLogin(ScramAlgorithm.SHA_256, "alice", "secret");
    /** Sessions of this listener end: after an hour for PLAIN and SCRAM-SHA-256, and at once for SCRAM-SHA-512. */
    private static final String RENEWING = "RENEWING";

    private static final String LASTING = "LASTING";

    private static BrokerPair pair;

    @BeforeAll
    static void start(@TempDir Path home) {
        var users = JaasLookup.PLAIN_MODULE + " required user_alice=\"secret\" user_bob=\"secret\";";
        var settings = new LinkedHashMap<String, String>();
        settings.put("sasl.enabled.mechanisms", "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512,OAUTHBEARER");
        for (var listener : List.of("listener.name.lasting.", "listener.name.renewing.")) {
            settings.put(listener + "plain.sasl.jaas.config", users);
            settings.put(listener + "scram-sha-256.sasl.jaas.config", JaasLookup.SCRAM_MODULE + " required;");
            settings.put(listener + "scram-sha-512.sasl.jaas.config", JaasLookup.SCRAM_MODULE + " required;");
            settings.put(
                    listener + "oauthbearer.sasl.jaas.config",
                    JaasLookup.OAUTH_MODULE + " required unsecuredLoginStringClaim_sub=\"broker\";");
        }
        settings.put("listener.name.renewing.connections.max.reauth.ms", "3600000");
        settings.put("listener.name.renewing.scram-sha-512.connections.max.reauth.ms", "1");
        settings.put("connection.failed.authentication.delay.ms", "1");
        var extras = Extras.NONE
                .withListener(LASTING, "SASL_PLAINTEXT")
                .withListener(RENEWING, "SASL_PLAINTEXT")
                .withScramUser(SCRAM, "alice", "secret")
                .withScramUser("SCRAM-SHA-512", "alice", "secret");
        pair = BrokerPair.started(KafkaAnswers.of(SaslStatesIT.class), home, SetUp.ONE_NODE, settings, extras);
    }

    @AfterAll
    static void stop() {
        pair.close();
    }

    @TestFactory
    Stream<DynamicTest> beforeTheHandshake() {
        var cases = new LinkedHashMap<String, Script>();
        cases.put("another API", c -> c.call(new MetadataRequest(), 12));
        cases.put("SaslAuthenticate", c -> c.token(GOOD));
        cases.put("a bare token", c -> c.bare(GOOD));
        cases.put("an empty frame", c -> c.bare(""));
        cases.put("a frame above the limit", c -> c.announce(524_289));
        cases.put("a negative size", c -> c.announce(-1));
        cases.put(
                "ApiVersions, then a login",
                c -> c.versions("app", 3).logIn(GOOD).work());
        cases.put("ApiVersions twice", c -> c.versions("app", 0).versions("app", 3));
        cases.put(
                "invalid ApiVersions, then valid",
                c -> c.versions("?", 3).versions("?", 4).versions("app", 3));
        cases.put("ApiVersions of the future", c -> c.inVersion(versions("app"), 3, 99)
                .versions("app", 3));
        cases.put(
                "ApiVersions with half an address",
                c -> c.call(versions("app").nodeId(1), 5).versions("app", 3));
        cases.put("a handshake of the future", c -> c.inVersion(new SaslHandshakeRequest().mechanism(PLAIN), 1, 2));
        cases.put("an unknown mechanism", c -> c.handshake("GSSAPI", 1).handshake(PLAIN, 1));
        cases.put("a mechanism in lower case", c -> c.handshake("plain", 0).handshake(PLAIN, 0));
        return compare("beforeTheHandshake", LASTING, cases);
    }

    @TestFactory
    Stream<DynamicTest> duringTheLogin() {
        var cases = new LinkedHashMap<String, Script>();
        var topic = new MetadataRequest().topics(List.of(new MetadataRequestTopic().name("t")));
        cases.put("Metadata", c -> c.handshake(PLAIN, 1).call(topic, 12).token(GOOD));
        cases.put("Heartbeat", c -> c.handshake(PLAIN, 1).call(new HeartbeatRequest(), 4));
        cases.put("ApiVersions", c -> c.handshake(PLAIN, 1).versions("app", 3));
        cases.put("a second handshake", c -> c.handshake(PLAIN, 1).handshake(PLAIN, 1));
        cases.put("a bare token after v1", c -> c.handshake(PLAIN, 1).bare(GOOD));
        cases.put("SaslAuthenticate after v0", c -> c.handshake(PLAIN, 0).token(GOOD));
        cases.put("SaslAuthenticate of the future", c -> c.handshake(PLAIN, 1).inVersion(authenticate(GOOD), 2, 3));
        cases.put(
                "SaslAuthenticate v0",
                c -> c.handshake(PLAIN, 1).call(authenticate(GOOD), 0).work());
        cases.put("bare tokens", c -> c.handshake(PLAIN, 0).bare(GOOD).work());
        cases.put("a wrong bare token", c -> c.handshake(PLAIN, 0).bare("|alice|guess"));
        for (var token : List.of("", "|", "||", "|alice|", "||secret", "|alice|guess", "|nobody|secret")) {
            cases.put("PLAIN '" + token + "'", c -> c.logIn(token).token(GOOD));
        }
        for (var token : List.of("alice" + GOOD, "bob" + GOOD, "bob|alice|guess", GOOD + "|", GOOD + "|a|b|c")) {
            cases.put("PLAIN '" + token + "'", c -> c.logIn(token).work());
        }
        for (var token : List.of("", "y,,n=alice,r=x", "n,,n=al=ice,r=x", "n,a=bob,n=alice,r=x")) {
            cases.put("SCRAM '" + token + "'", c -> c.handshake(SCRAM, 1).token(token));
        }
        cases.put("SCRAM", c -> c.scram(ALICE, nonce -> nonce).work());
        cases.put("SCRAM with another nonce", c -> c.scram(ALICE, nonce -> "x" + nonce));
        cases.put("SCRAM with a wrong password", c -> c.scram(named("alice"), nonce -> nonce)
                .work());
        cases.put("a malformed bearer token", c -> c.handshake(BEARER, 1).token("n,,"));
        return compare("duringTheLogin", LASTING, cases);
    }

    @TestFactory
    Stream<DynamicTest> afterTheLogin() {
        var cases = new LinkedHashMap<String, Script>();
        cases.put("a handshake", c -> c.logIn(GOOD).handshake(PLAIN, 1).work());
        cases.put("SaslAuthenticate", c -> c.logIn(GOOD).token(GOOD).work());
        cases.put("ApiVersions", c -> c.logIn(GOOD).versions("app", 3).versions("app", 3));
        return compare("afterTheLogin", LASTING, cases);
    }

    @TestFactory
    Stream<DynamicTest> loggingInAgain() {
        var cases = new LinkedHashMap<String, Script>();
        cases.put("as the same user", c -> c.logIn(GOOD).work().logIn(GOOD).work());
        cases.put(
                "with bare tokens",
                c -> c.logIn(GOOD).handshake(PLAIN, 0).bare(GOOD).work());
        cases.put("as another user", c -> c.logIn(GOOD).logIn("|bob|secret").work());
        cases.put(
                "with a wrong password",
                c -> c.logIn(GOOD).logIn("|alice|guess").work());
        cases.put("with wrong SCRAM", c -> c.scram(ALICE, nonce -> nonce).scram(named("alice"), nonce -> nonce));
        cases.put("with another mechanism", c -> c.logIn(GOOD).scram(ALICE, nonce -> nonce));
        cases.put(
                "with an unknown mechanism",
                c -> c.logIn(GOOD).handshake("GSSAPI", 1).work());
        cases.put("and giving up", c -> c.logIn(GOOD).handshake(PLAIN, 1).work().work());
        cases.put("not at all", c -> c.scram(new ScramLogin(ScramAlgorithm.SHA_512, "alice", "secret"), nonce -> nonce)
                .workUntilClosed());
        return compare("loggingInAgain", RENEWING, cases);
    }

    @Test
    void unlikeKafkaTheBrokerAcceptsOldLibrdkafkaAndHidesWhichUsersExist() {
        var ofOldClient = both("old client", LASTING, c -> c.scram(ALICE, nonce -> ScramLogin.NONCE + nonce)
                .work());
        assertEquals(
                both("new client", LASTING, c -> c.scram(ALICE, nonce -> nonce).work())
                        .get(0),
                ofOldClient.get(1));
        assertNotEquals(ofOldClient.get(0), ofOldClient.get(1));

        var ofUnknownUser = both("unknown user", LASTING, c -> c.scram(named("nobody"), nonce -> nonce));
        assertEquals(
                both("known user", LASTING, c -> c.scram(named("alice"), nonce -> nonce))
                        .get(0),
                ofUnknownUser.get(1));
        assertNotEquals(ofUnknownUser.get(0), ofUnknownUser.get(1));
    }

    private static ScramLogin named(String user) {
        return new ScramLogin(ScramAlgorithm.SHA_256, user, "guess");
    }

    private static ApiVersionsRequest versions(String software) {
        return new ApiVersionsRequest().clientSoftwareName(software).clientSoftwareVersion("1");
    }

    private static SaslAuthenticateRequest authenticate(String token) {
        return new SaslAuthenticateRequest().authBytes(bytes(token));
    }

    /** In a token, | stands for the zero byte. */
    private static byte[] bytes(String token) {
        return token.replace('|', '\0').getBytes(UTF_8);
    }

    private static Stream<DynamicTest> compare(String state, String listener, Map<String, Script> cases) {
        return cases.entrySet().stream()
                .map(entry -> dynamicTest(entry.getKey(), () -> {
                    var seen = both(state + " " + entry.getKey(), listener, entry.getValue());
                    assertEquals(seen.get(0), seen.get(1));
                }));
    }

    private static List<List<String>> both(String name, String listener, Script script) {
        var results = pair.play(name, broker -> {
            var seen = new ArrayList<String>();
            try (var client = new RawClient(broker.port(listener))) {
                script.play(new Talk(client, seen));
            } catch (EOFException | SocketException e) {
                seen.add(CLOSED);
            } catch (IOException e) {
                throw new UncheckedIOException(seen.toString(), e);
            }
            return seen;
        });
        return List.of(results.kafka(), results.peer());
    }

    private interface Script {
        void play(Talk client) throws IOException;
    }

    /** Sends one frame at a time, and notes each response without what is random in it. */
    private record Talk(RawClient client, List<String> seen) {
        Talk versions(String software, int version) throws IOException {
            return call(SaslStatesIT.versions(software), version);
        }

        Talk handshake(String mechanism, int version) throws IOException {
            return call(new SaslHandshakeRequest().mechanism(mechanism), version);
        }

        Talk token(String token) throws IOException {
            return call(authenticate(token), 2);
        }

        Talk logIn(String token) throws IOException {
            return handshake(PLAIN, 1).token(token);
        }

        Talk scram(ScramLogin login, UnaryOperator<String> changeNonce) throws IOException {
            handshake(login.scram().mechanism(), 1);
            var first = (SaslAuthenticateResponse) ask(new SaslAuthenticateRequest().authBytes(login.first()), 2);
            return first.errorCode() != 0
                    ? this
                    : call(new SaslAuthenticateRequest().authBytes(login.last(first.authBytes(), changeNonce)), 2);
        }

        Talk work() throws IOException {
            return call(new ListGroupsRequest(), 0);
        }

        void workUntilClosed() {
            Wait.until(() -> {
                try {
                    new Talk(client, new ArrayList<>()).work();
                    return false;
                } catch (EOFException | SocketException e) {
                    return seen.add(CLOSED);
                }
            });
        }

        Talk bare(String token) throws IOException {
            client.sendFrame(bytes(token));
            seen.add(client.receiveFrame().remaining() + " bytes");
            return this;
        }

        void announce(int sizeBytes) throws IOException {
            client.sendRaw(ByteBuffer.allocate(Integer.BYTES).putInt(sizeBytes).array());
            seen.add(client.receiveFrame().remaining() + " bytes");
        }

        /** Sends a request whose header claims another version. */
        Talk inVersion(ApiMessage request, int version, int claimed) throws IOException {
            var frame = RawClient.frame(request, version, 1);
            client.sendFrame(ByteBuffer.wrap(frame)
                    .putShort(Short.BYTES, (short) claimed)
                    .array());
            receive(request, 0);
            return this;
        }

        Talk call(ApiMessage request, int version) throws IOException {
            ask(request, version);
            return this;
        }

        private ApiMessage ask(ApiMessage request, int version) throws IOException {
            client.send(request, version);
            return receive(request, version);
        }

        private ApiMessage receive(ApiMessage request, int version) throws IOException {
            var api = ApiKey.of(request.apiKey()).orElseThrow();
            var reader = new WireReader(client.receiveFrame());
            ResponseHeader.read(reader, api.responseHeaderVersion((short) version));
            var response = api.readResponse(reader, (short) version);
            seen.add(describe(response));
            return response;
        }

        private static String describe(ApiMessage response) {
            if (response instanceof ApiVersionsResponse versions && versions.errorCode() == 0) {
                return "the versions";
            }
            if (response instanceof SaslAuthenticateResponse step) {
                var bytes = new String(step.authBytes(), UTF_8).replaceAll("\\b([rsv])=[^,]+", "$1=*");
                return List.of(step.errorCode(), bytes, step.sessionLifetimeMs()) + " " + step.errorMessage();
            }
            return response.toString();
        }
    }
}
